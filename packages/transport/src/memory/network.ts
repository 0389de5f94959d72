import { assert, type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import type { DropReason, WatchedTransport } from '../events.ts';
import type { Flushable } from '../flush.ts';
import { checkedLimits, type Limits, optionsOrIndex, type TransportLimits } from '../limits.ts';
import { checkNodeId } from '../node-id.ts';
import { checkOptionNames, LIMIT_NAMES } from '../options.ts';
import type { Lane, NodeId } from '../transport.ts';
import { Fifo } from './queue.ts';
import { type Host, type Link, MemoryTransport } from './transport.ts';

/** Options of {@link memoryNetwork}. The limits are the defaults for all nodes. */
export interface MemoryNetworkOptions extends TransportLimits {
  /**
   * When frames are delivered: in microtasks, only on calls to `deliver` (`'manual'`), or through a scheduler function.
   * Each callback passed to the scheduler delivers as many frames as are queued when it starts.
   *
   * Microtasks run before timers, so two nodes that reply to each other endlessly starve the event loop. Pass
   * `setImmediate` if that can happen.
   *
   * @defaultValue `'microtask'`
   */
  readonly delivery?: 'microtask' | 'manual' | ((turn: () => void) => void);
}

/** A frame that has been sent but not yet delivered. */
export interface WaitingFrame {
  /** The sender. */
  readonly from: NodeId;
  /** The recipient. */
  readonly to: NodeId;
  /** The lane on which the frame was sent. */
  readonly lane: Lane;
  /** The payload. */
  readonly frame: Uint8Array;
}

/** Filter for queued frames. An omitted property matches every frame. */
export interface FrameFilter {
  /** Selects frames from this node. */
  readonly from?: NodeId;
  /** Selects frames to this node. */
  readonly to?: NodeId;
  /** Selects frames on this lane. */
  readonly lane?: Lane;
  /**
   * Maximum number of frames to select.
   *
   * @defaultValue the number of frames queued at the time of the call
   */
  readonly limit?: number;
}

/**
 * Creates an in-process network for tests, demos and single-process clusters.
 *
 * @example
 * ```ts
 * import { memoryNetwork } from '@dsys/transport';
 *
 * const network = memoryNetwork();
 * const [n1, n2] = [network.join('n1'), network.join('n2')];
 * n2.receive((from, frame) => console.log(from, frame));
 * n1.send('n2', Uint8Array.of(1, 2, 3));
 * ```
 */
export function memoryNetwork(options: MemoryNetworkOptions = {}): MemoryNetwork {
  return new MemoryNetwork(options);
}

/**
 * An in-process network with fault injection. Delivery order depends only on the sequence of calls, so runs are
 * reproducible. Links are served round-robin, one frame at a time, with the control lane first. Frames are not copied.
 *
 * @example
 * ```ts
 * import { MemoryNetwork } from '@dsys/transport';
 *
 * const network = new MemoryNetwork({ delivery: 'manual' });
 * const n1 = network.join('n1');
 * network.join('n2').receive((from) => console.log(from));
 * n1.send('n2', Uint8Array.of(1));
 * network.deliver();
 * network.cut('n1', 'n2'); // Partitions the two nodes until heal() is called.
 * ```
 */
export class MemoryNetwork {
  private readonly limits: Limits;
  private readonly host: Host = {
    loses: (link, lane, frame) => this.loses(link, lane, frame),
    sent: (link) => this.sent(link),
    peersChanged: (node) => this.peersChanged(node),
    left: (node) => this.left(node),
  };
  private readonly begin: ((turn: () => void) => void) | null;
  private readonly nodes = new Map<NodeId, MemoryTransport>();
  private readonly cuts = new Set<string>();
  /** Round-robin queue of links with pending frames. Some links may have been emptied since they were added. */
  private readonly row = new Fifo<Link>();
  private waitingCount = 0;
  private isTurnDue = false;
  private isLost: ((frame: WaitingFrame) => boolean) | null = null;

  constructor(options: MemoryNetworkOptions = {}) {
    const names: OptionNames<MemoryNetworkOptions> = { ...LIMIT_NAMES, delivery: true };
    const { delivery = 'microtask', ...limits } = resolveOptions('memoryNetwork', options, names);
    if (typeof delivery !== 'function' && delivery !== 'microtask' && delivery !== 'manual') {
      throw outOfRange('delivery', "'microtask', 'manual' or a function", delivery);
    }
    this.limits = checkedLimits(limits);
    this.begin = delivery === 'microtask' ? queueMicrotask : delivery === 'manual' ? null : delivery;
  }

  /** Number of undelivered frames. */
  get pending(): number {
    return this.waitingCount;
  }

  /** IDs of the open nodes, in the order in which they joined. */
  get ids(): NodeId[] {
    return [...this.nodes.keys()];
  }

  /**
   * Adds a node and returns its transport. All other nodes are its peers until it calls `setPeers`.
   *
   * @throws RangeError if the ID is invalid or already in use.
   */
  join(id: NodeId, limits: TransportLimits = {}): WatchedTransport & Flushable {
    checkNodeId('id', id);
    if (this.nodes.has(id)) throw outOfRange('id', 'an ID that is not already in use in this network', id);
    checkOptionNames('MemoryNetwork.join', limits, LIMIT_NAMES);
    const node = new MemoryTransport(this.host, id, checkedLimits(optionsOrIndex(limits), this.limits));
    this.nodes.set(id, node);
    for (const other of this.nodes.values()) this.refresh(node, other.self, 'removed');
    for (const other of this.nodes.values()) this.refresh(other, id, 'removed');
    return node;
  }

  /** Returns the undelivered frames, grouped by link in round-robin order. */
  waiting(which: Omit<FrameFilter, 'limit'> = {}): WaitingFrame[] {
    checkWhich(which);
    const found: WaitingFrame[] = [];
    for (const link of this.row) {
      const { from, to } = link;
      for (const lane of LANES) {
        if (matchesFilter(link, lane, which)) {
          for (const frame of link.queue(lane).list()) found.push({ from: from.self, to, lane, frame });
        }
      }
    }
    return found;
  }

  /**
   * Delivers queued frames and returns their number. If a receiver throws, `deliver` rethrows the error. That frame is
   * consumed, and the rest stay queued.
   */
  deliver(which: FrameFilter = {}): number {
    checkWhich(which);
    return this.forEach(which, (link, lane) => {
      const frame = this.take(link, lane);
      link.target!.arrive(link.from.self, frame, lane);
    });
  }

  /** Drops queued frames and returns their number. The sender counts them with the reason `lost`. */
  drop(which: FrameFilter = {}): number {
    checkWhich(which);
    return this.forEach(which, (link, lane) => {
      this.take(link, lane);
      link.from.stats.dropped(link.to, lane, 1, 'lost');
    });
  }

  /**
   * Injects message loss: from now on, a frame is dropped when it is sent if `isLost` returns `true`. Use it to lose a
   * fraction of all frames, one direction of a link, or one lane. Pass `null` to stop.
   */
  lose(isLost: ((frame: WaitingFrame) => boolean) | null): void {
    if ((isLost ?? null) !== null && typeof isLost !== 'function') {
      throw wrongType('isLost', 'a function or null', isLost);
    }
    this.isLost = isLost;
  }

  /**
   * Partitions two nodes from each other until `heal` is called. Frames between them are dropped, including queued
   * ones, and both nodes emit `down`.
   */
  cut(a: NodeId, b: NodeId): void {
    checkPair(a, b);
    this.cuts.add(pair(a, b));
    this.refreshBoth(a, b);
  }

  /** Removes all partitions. */
  heal(): void;
  /** Removes the partition between two nodes. */
  heal(a: NodeId, b: NodeId): void;
  heal(a?: NodeId, b?: NodeId): void {
    if (a !== undefined && b !== undefined) {
      checkPair(a, b);
      this.cuts.delete(pair(a, b));
      this.refreshBoth(a, b);
      return;
    }
    this.cuts.clear();
    for (const node of this.nodes.values()) for (const id of node.links.keys()) this.refresh(node, id, 'down');
  }

  private loses({ from, to }: Link, lane: Lane, frame: Uint8Array): boolean {
    return this.isLost?.({ from: from.self, to, lane, frame }) ?? false;
  }

  private sent(link: Link): void {
    this.waitingCount++;
    if (!link.isQueued) this.row.push(link);
    link.isQueued = true;
    this.maybeBeginTurn();
  }

  private peersChanged(node: MemoryTransport): void {
    for (const id of [...node.links.keys(), ...node.peers!.keys()]) {
      this.refresh(node, id, 'removed');
      const other = this.nodes.get(id);
      if (other !== undefined) this.refresh(other, node.self, 'down');
    }
  }

  private left(node: MemoryTransport): void {
    this.nodes.delete(node.self);
    for (const id of [...node.links.keys()]) this.refresh(node, id, 'closed');
    for (const other of this.nodes.values()) this.refresh(other, node.self, 'down');
  }

  private refreshBoth(a: NodeId, b: NodeId): void {
    const [one, other] = [this.nodes.get(a), this.nodes.get(b)];
    if (one !== undefined) this.refresh(one, b, 'down');
    if (other !== undefined) this.refresh(other, a, 'down');
  }

  /** Updates the link from `node` to `id` to match the current members, peer lists and partitions. */
  private refresh(node: MemoryTransport, id: NodeId, reason: DropReason): void {
    if (id === node.self) return;

    const other = this.nodes.get(id);
    const isRegistered = this.nodes.get(node.self) === node;
    const isPeer = isRegistered && (node.peers === null ? other !== undefined : node.peers.has(id));
    const isConnected =
      isPeer && other !== undefined && (other.peers?.has(node.self) ?? true) && !this.cuts.has(pair(node.self, id));
    if (!isPeer && !node.links.has(id)) return;

    const link = node.link(id);
    const target = isConnected ? other : null;
    if (target !== link.target) {
      this.disconnect(link, reason);
      if (target !== null) this.connect(link, target);
    }

    if (!isPeer) node.links.delete(id);
  }

  private connect(link: Link, target: MemoryTransport): void {
    link.target = target;
    link.hasDropped = false;
    // Deferred, because a node that has just joined has no listeners yet.
    queueMicrotask(() => {
      if (link.target !== target || link.isAnnounced) return;
      link.isAnnounced = true;
      link.from.stats.up(link.to);
    });
  }

  private disconnect(link: Link, reason: DropReason): void {
    link.target = null;
    if (link.isQueued) this.row.leave(this.row.indexOf(link));
    link.isQueued = false;

    for (const lane of LANES) {
      const queue = link.queue(lane);
      this.waitingCount -= queue.waiting;
      const frames = queue.clear();
      link.hasDropped ||= frames > 0;
      link.from.stats.dropped(link.to, lane, frames, reason);
    }

    const wasAnnounced = link.isAnnounced;
    link.isAnnounced = false;
    if (wasAnnounced) link.from.stats.down(link.to, reason === 'down' ? 'broken' : reason);
  }

  private maybeBeginTurn(): void {
    const { begin } = this; // Browsers throw if queueMicrotask is called as a method.
    if (begin === null || this.isTurnDue || this.waitingCount === 0) return;

    this.isTurnDue = true;
    begin(() => {
      this.isTurnDue = false;
      try {
        this.deliver();
      } finally {
        // The error of one receiver must not keep the other frames from being delivered.
        this.maybeBeginTurn();
      }
    });
  }

  /** Calls `use` for each matching frame in round-robin order. Each call must dequeue exactly one frame. */
  private forEach(which: FrameFilter, use: (link: Link, lane: Lane) => void): number {
    const limit = which.limit ?? this.waitingCount;
    let count = 0;
    for (; count < limit; count++) {
      const turn = this.nextTurn(which);
      if (turn === null) break;
      use(turn.link, turn.lane);
    }
    return count;
  }

  /** Finds the next link with a matching frame and moves it to the back of the queue. Removes empty links. */
  private nextTurn(which: FrameFilter): { link: Link; lane: Lane } | null {
    for (let at = 0; at < this.row.length; at++) {
      const link = this.row.at(at);
      const lane = which.lane !== undefined && link.queue(which.lane).waiting > 0 ? which.lane : link.nextLane();
      if (lane !== null && !matchesFilter(link, lane, which)) continue;
      this.row.leave(at);
      if (lane !== null) {
        this.row.push(link);
        return { link, lane };
      }
      link.isQueued = false;
      at--;
    }
    return null;
  }

  private take(link: Link, lane: Lane): Uint8Array {
    const queue = link.queue(lane);
    const frame = queue.take();
    assert(frame !== undefined, 'a scheduled lane has a frame');
    queue.settle(1, frame.length);
    this.waitingCount--;
    return frame;
  }
}

const LANES = ['control', 'bulk'] as const;

const pair = (a: NodeId, b: NodeId): string => JSON.stringify(a < b ? [a, b] : [b, a]);

function matchesFilter({ from, to }: Link, lane: Lane, which: FrameFilter): boolean {
  return (which.from ?? from.self) === from.self && (which.to ?? to) === to && (which.lane ?? lane) === lane;
}

/** `frame` is allowed because a `WaitingFrame` is a valid filter. */
const FILTER_NAMES = { from: true, to: true, lane: true, limit: true, frame: true } as const;

/** Rejects a bare node ID, which would otherwise select every frame. */
function checkWhich(which: FrameFilter): void {
  checkOptionNames('MemoryNetwork', which, FILTER_NAMES);
  if (typeof which !== 'object' || which === null || Array.isArray(which)) {
    throw wrongType('which', 'an object such as { from, to }', which);
  }
}

function checkPair(a: NodeId, b: NodeId): void {
  if (typeof a !== 'string') throw wrongType('a', 'a node ID', a);
  if (typeof b !== 'string') throw wrongType('b', 'a node ID', b);
}
