/**
 * The node's end of all its pipes: its links, the peers that they lead to, its events and counters. Each carrier dials
 * in its own way, and makes its own pipes of ports or sockets.
 */

import type { OptionNames } from '@dsys/codec';
import { Claimants, Sessions } from '../duplicate-id.js';
import { checkedLimits, integerWithin, type Limits, type TransportLimits } from '../limits.js';
import { checkNodeId } from '../node-id.js';
import { LIMIT_NAMES } from '../options.js';
import { Receiver } from '../receiver.js';
import { TransportStats } from '../stats.js';
import type { Lane, NodeId, SendResult } from '../transport.js';
import { Link, type LinkHost, type LinkOptions, type Pipe, type Refusal } from './link.js';
import type { Machine } from './machine.js';
import type { PipeReason } from './reason.js';
import { settleLinks } from './tie-break.js';
import type { PipeHello } from './wire.js';

/** Options that all piped carriers share. */
export interface PipedOptions extends TransportLimits {
  readonly self: NodeId;
  /** Only nodes of the same cluster talk. 1 to 255 bytes of UTF-8. Default `default`. */
  readonly clusterId?: string;
  /** Most bytes that one peer may have under way to this node. A single batch may exceed it. Default 1 MiB. */
  readonly windowBytes?: number;
}

export const PIPED_OPTION_NAMES: OptionNames<PipedOptions> = {
  ...LIMIT_NAMES,
  self: true,
  clusterId: true,
  windowBytes: true,
};

/** Options that a carrier adds. */
export interface HubOptions extends PipedOptions {
  readonly machine: Machine;
  readonly idleTimeoutMs: number;
  /** The largest frame that the carrier accepts now, for carriers where that may change. */
  mostFrameBytes?(): number;
  /** Most accepted connections that may be without a hello. One more ends the connection that has waited longest. */
  readonly maxWaiting?: number;
  /** Decides whether to let in a node that dialled us with this id and token. It is asked after all other checks. */
  authorize?(hello: PipeHello, address: string): boolean | Promise<boolean>;
  /** A link has ended. The carrier may dial again. */
  onEnded?(link: Link, refusal: Refusal): void;
  onUp?(link: Link): void;
}

/** State of one peer. */
interface Peer {
  link: Link | null;
  /** The peer's processes. */
  readonly sessions: Sessions;
  /** The session that this node tells this peer; `null` for the session that all peers are told. */
  ownSession: number | null;
}

const newPeer = (): Peer => ({ link: null, sessions: new Sessions(), ownSession: null });

export class Hub {
  readonly self: NodeId;
  readonly stats: TransportStats = new TransportStats();
  readonly receiver: Receiver = new Receiver();
  isClosed = false;
  private readonly options: HubOptions;
  private readonly clusterId: string;
  private readonly host: LinkHost;
  private readonly claimants: Claimants;
  private session = 0;
  /** Peers that are connected or were named. */
  private readonly peers = new Map<NodeId, Peer>();
  /** The peers that `setPeers` named. `null` until it is called, when every node that is let in is a peer. */
  private named: ReadonlySet<NodeId> | null = null;
  private readonly links = new Set<Link>();
  /** Links that others dialled and that were not let in yet, in the order in which they came. */
  private readonly waiting = new Set<Link>();

  constructor(options: HubOptions) {
    const { self, clusterId = 'default', machine, idleTimeoutMs } = options;
    checkNodeId('self', self);
    checkNodeId('clusterId', clusterId);
    const limits: Limits = checkedLimits(options);
    this.options = options;
    this.self = self;
    this.clusterId = clusterId;
    this.claimants = new Claimants(machine, this.stats);
    this.renewSession();
    this.host = {
      machine,
      limits,
      windowBytes: integerWithin('windowBytes', options.windowBytes ?? 1 << 20, 1, 2 ** 30),
      idleTimeoutMs,
      hello: (link) => this.hello(link),
      judge: (link, hello) => this.judge(link, hello),
      up: (link) => this.onUp(link),
      frame: (link, frame, lane) => this.onFrame(link, frame, lane),
      ended: (link, end) => this.onEnded(link, end),
    };
  }

  get maxFrameBytes(): number {
    return Math.min(this.host.limits.maxFrameBytes, this.options.mostFrameBytes?.() ?? Infinity);
  }

  /** As `Transport.send`. */
  send(to: NodeId, frame: Uint8Array, lane: Lane = 'control'): SendResult {
    if (this.isClosed) return 'closed';
    const peer = this.peers.get(to);
    if (peer === undefined) return 'unknown-peer';
    if (frame.length > this.maxFrameBytes) return 'too-large';
    if (peer.link === null) {
      this.stats.dropped(to, lane, 1, 'down');
      return 'queued';
    }
    const result = peer.link.send(frame, lane);
    if (result === 'queued') this.stats.sent(frame.length);
    else if (result === 'full') this.stats.dropped(to, lane, 1, 'full');
    return result;
  }

  /** As `Transport.writable`. */
  async writable(to: NodeId, lane: Lane = 'control'): Promise<void> {
    await this.peers.get(to)?.link?.queue(lane).writable();
  }

  /**
   * Starts a new session. The next hello tells peers that their old connections are dead, which they may not have
   * noticed yet.
   */
  renewSession(): void {
    this.session = this.drawSession();
    for (const peer of this.peers.values()) peer.ownSession = null;
  }

  private drawSession(): number {
    return Math.floor(this.options.machine.random() * Number.MAX_SAFE_INTEGER);
  }

  /** Whether the peer is connected. */
  isUp(id: NodeId): boolean {
    return (this.peers.get(id)?.link ?? null) !== null;
  }

  /**
   * Makes a link of a pipe. The function `pipe` makes the pipe, and is handed a way to the link that gets its messages.
   * Throws when the hub is closed.
   */
  connect(options: LinkOptions, pipe: (link: () => Link) => Pipe): Link {
    if (this.isClosed) throw new TypeError('the transport is closed');
    // The pipe may speak before it is handed out, though none of ours does.
    let made: Link | null = null;
    const opened = pipe(() => made!);
    const link = new Link(this.host, opened, options);
    made = link;
    this.links.add(link);
    if (!options.isDialled) this.admit(link);
    return link;
  }

  /** Sets the peers, and forgets all others. */
  setNamed(ids: Iterable<NodeId>): void {
    const named = new Set(ids);
    named.delete(this.self);
    for (const id of named) checkNodeId('peers', id);
    if (this.isClosed) return;
    this.named = named;
    for (const [id, { link }] of [...this.peers]) {
      if (named.has(id)) continue;
      link?.end('removed', 'setPeers left the node out');
      this.peers.delete(id);
      this.claimants.forget(id);
    }
    for (const id of named) if (!this.peers.has(id)) this.peers.set(id, newPeer());
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.receiver.close();
    for (const link of [...this.links]) link.end('closed', 'the transport was closed');
    this.peers.clear();
    this.claimants.close();
  }

  /** A peer's hello arrives within a round trip. So silent connections, however many, can't keep a peer out. */
  private admit(link: Link): void {
    const { maxWaiting = Infinity } = this.options;
    const [longest] = this.waiting;
    if (this.waiting.size >= maxWaiting) longest?.end('too-many', 'this connection waited longest without a hello');
    this.waiting.add(link);
  }

  private hello({ options, peer }: Link): PipeHello {
    const { windowBytes, idleTimeoutMs } = this.host;
    return {
      clusterId: this.clusterId,
      from: this.self,
      to: options.expected,
      session: this.peers.get(peer?.from ?? options.expected)?.ownSession ?? this.session,
      maxFrameBytes: Math.min(this.maxFrameBytes, options.maxFrameBytes ?? Infinity),
      windowBytes,
      idleTimeoutMs,
      token: options.token,
    };
  }

  private judge(link: Link, hello: PipeHello): Refusal | null | Promise<Refusal | null> {
    const { from, to, clusterId } = hello;
    const { expected, isDialled, address } = link.options;
    if (clusterId !== this.clusterId)
      return {
        reason: 'other-cluster',
        detail: `the other side is of cluster ${clusterId}, this node of ${this.clusterId}`,
      };
    if (from === this.self)
      return { reason: 'own-id', detail: `the other side says that it is ${from}, which is this node's id` };
    if (expected !== '' && from !== expected)
      return { reason: 'wrong-node', detail: `${from} answered where ${expected} was dialled` };
    if (to !== '' && to !== this.self)
      return { reason: 'wrong-node', detail: `the other side looks for ${to}, but this node is ${this.self}` };
    if (this.named?.has(from) === false) return { reason: 'unknown-node', detail: `${from} is not among the peers` };
    const rival = this.peers.get(from)?.link ?? null;
    const refusal = rival === null ? null : this.dispute(link, hello, rival);
    if (refusal !== null || isDialled || this.options.authorize === undefined) return refusal;
    const verdict = this.options.authorize(hello, address);
    const refused = { reason: 'token', detail: `${from} was not authorized` } as const;
    if (typeof verdict === 'boolean') return verdict ? null : refused;
    return verdict.then((isWelcome) => {
      if (!isWelcome) return refused;
      // Others may have come while the token was looked at.
      if (this.named?.has(from) === false) return { reason: 'unknown-node', detail: `${from} is not among the peers` };
      const late = this.peers.get(from)?.link ?? null;
      return late === null ? null : this.dispute(link, hello, late);
    });
  }

  /** Whether another process says that it is this node. */
  get isClaimedTwice(): boolean {
    return this.stats.warnings().some(({ kind, peer }) => kind === 'claimed-twice' && peer === this.self);
  }

  /** Two processes say that they are this node. The carrier doesn't know their addresses. */
  claimedTwice(id: NodeId): void {
    const words = `Two processes say that they are ${id}. Stop the one that should not run`;
    this.claimants.refused(id, ['', ''], words);
  }

  private dispute(link: Link, hello: PipeHello, rival: Link): Refusal | null {
    const { from } = hello;
    const { sessions } = this.peers.get(from)!;
    const ruling = settleLinks({ self: this.self, link, hello, rival, sessions });
    if (ruling === 'take') return null;
    if (ruling === 'duplicate') return { reason: ruling, detail: 'another connection of this node stays' };
    const addresses = [rival.options.address, link.options.address] as const;
    const [stays, goes] = addresses.map((address) => address || 'an address that is not known');
    const words = `Two processes say that they are ${from}: one at ${stays}, which came later and stays connected, and one at ${goes}. Stop the one that should not run`;
    this.claimants.refused(from, addresses, words);
    return { reason: ruling, detail: `another process that says it is ${from} came later, and is connected` };
  }

  private onUp(link: Link): void {
    this.waiting.delete(link);
    const { from, session } = link.peer!;
    const peer = this.peers.get(from) ?? newPeer();
    const rival = peer.link;
    if (rival !== null) {
      const isSame = rival.peer!.session === session;
      rival.end(isSame ? 'duplicate' : 'superseded', 'a newer connection of the node took its place');
      // A listener of that event may have removed the node or closed the transport.
      if (!link.isUp) return;
      if (this.named?.has(from) === false) return link.end('removed', 'setPeers left the node out');
    }
    peer.link = link;
    peer.sessions.letIn(session);
    this.peers.set(from, peer);
    this.options.onUp?.(link);
    this.stats.up(from);
  }

  private onFrame(link: Link, frame: Uint8Array, lane: Lane): void {
    const { from } = link.peer!;
    const { current } = this.receiver;
    if (current === null) return this.stats.dropped(from, lane, 1, 'no-receiver');
    this.stats.received(frame.length);
    try {
      current(from, frame);
    } catch (error) {
      // The receiver's error must not keep the rest of the batch from being delivered.
      queueMicrotask(() => {
        throw error;
      });
    }
  }

  private onEnded(link: Link, end: Parameters<LinkHost['ended']>[1]): void {
    this.links.delete(link);
    this.waiting.delete(link);
    const { reason, detail, isOurs, control, bulk } = end;
    const id = link.peer?.from ?? null;
    if (isOurs && !QUIET.has(reason))
      this.stats.rejected({ peer: link.claimed, address: link.options.address, reason, detail });
    if (!isOurs && id === null && !QUIET.has(reason)) {
      const { expected, address } = link.options;
      const words = `the other side said: ${detail}`;
      this.stats.rejected({ peer: expected || null, address, reason, detail: words });
      if (reason === 'claimed-twice') this.claimants.refused(this.self, ['', ''], words);
    }
    if (id !== null) {
      const dropped = reason === 'removed' || (reason === 'closed' && isOurs) ? reason : 'down';
      this.stats.dropped(id, 'control', control, dropped);
      this.stats.dropped(id, 'bulk', bulk, dropped);
      const peer = this.peers.get(id);
      if (peer?.link === link) {
        peer.link = null;
        // The other side may not have noticed. A new session in the next hello tells it that the old link is dead.
        if (reason !== 'duplicate' && reason !== 'superseded') peer.ownSession = this.drawSession();
        if (this.named?.has(id) !== true) this.peers.delete(id);
        this.stats.down(id, reason);
      }
    }
    this.options.onEnded?.(link, { reason, detail });
  }
}

/** Reasons that are no rejection, since they happen every day. */
const QUIET: ReadonlySet<PipeReason> = /* @__PURE__ */ new Set<PipeReason>([
  'closed',
  'removed',
  'superseded',
  'duplicate',
  'broken',
]);
