import { assert, type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import type { DropReason, WatchedTransport } from '../events.js';
import { checkedLimits, type Limits, optionsOrIndex, type TransportLimits } from '../limits.js';
import { checkNodeId } from '../node-id.js';
import { LIMIT_NAMES, warnIfUnknown } from '../options.js';
import type { Lane, NodeId } from '../transport.js';
import { Row } from './queue.js';
import { type Host, type Link, MemoryTransport } from './transport.js';

/** The limits given here are the defaults of all nodes. */
export interface MemoryNetworkOptions extends TransportLimits {
  /**
   * When frames are delivered: in microtasks (the default), by hand with `deliver`, or in turns. For turns, give a
   * function that is handed each turn and calls it later; a turn delivers the frames that waited when it began.
   * Microtasks run before any timer, so two nodes that answer each other for ever let nothing else run. Give
   * `setImmediate` where that can happen.
   */
  readonly delivery?: 'microtask' | 'manual' | ((turn: () => void) => void);
}

const OPTION_NAMES: OptionNames<MemoryNetworkOptions> = { ...LIMIT_NAMES, delivery: true };

/** A frame that was sent and has not arrived. */
export interface WaitingFrame {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly lane: Lane;
  readonly frame: Uint8Array;
}

/** Selects waiting frames. A property that is left out matches any frame. */
export interface WhichFrames {
  readonly from?: NodeId;
  readonly to?: NodeId;
  readonly lane?: Lane;
  /** Most frames to select. Default: as many as wait now, which leaves out the answers to them. */
  readonly limit?: number;
}

/** Makes a network whose nodes live in one process: for tests, demos, and programs that need no other. */
export function memoryNetwork(options: MemoryNetworkOptions = {}): MemoryNetwork {
  return new MemoryNetwork(options);
}

/**
 * Nodes of one process that send each other frames. The order of arrivals follows from the calls alone, so a run can be
 * repeated.
 *
 *     send ──► queue of link and lane ──► the link's turn, control first ──► receiver
 *                   └── cut: dropped
 *
 * Links take turns, a frame at a time. Frames are handed over, not copied.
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
  /** Links with waiting frames, in the order of their turns. Some may be empty by now. */
  private readonly row = new Row<Link>();
  private waitingCount = 0;
  private isTurnDue = false;
  private isLost: ((frame: WaitingFrame) => boolean) | null = null;

  constructor(options: MemoryNetworkOptions = {}) {
    const { delivery = 'microtask', ...limits } = resolveOptions('memoryNetwork', options, OPTION_NAMES);
    if (typeof delivery !== 'function' && delivery !== 'microtask' && delivery !== 'manual')
      throw outOfRange('delivery', "'microtask', 'manual' or a function", delivery);
    this.limits = checkedLimits(limits);
    this.begin = delivery === 'microtask' ? queueMicrotask : delivery === 'manual' ? null : delivery;
  }

  /** How many frames wait to be delivered. */
  get pending(): number {
    return this.waitingCount;
  }

  /** The nodes that have joined and not closed, in the order in which they joined. */
  get ids(): NodeId[] {
    return [...this.nodes.keys()];
  }

  /**
   * Opens the transport of a node. Until the node calls `setPeers`, all nodes are its peers. Throws when the id is in
   * use.
   */
  join(id: NodeId, limits: TransportLimits = {}): WatchedTransport {
    checkNodeId('id', id);
    if (this.nodes.has(id)) throw outOfRange('id', 'one that nobody in the network has', id);
    warnIfUnknown('MemoryNetwork.join', limits, LIMIT_NAMES);
    const node = new MemoryTransport(this.host, id, checkedLimits(optionsOrIndex(limits), this.limits));
    this.nodes.set(id, node);
    for (const other of this.nodes.values()) this.refresh(node, other.self, 'removed');
    for (const other of this.nodes.values()) this.refresh(other, id, 'removed');
    return node;
  }

  /** The frames that wait, link by link in the order of their turns. */
  waiting(which: Omit<WhichFrames, 'limit'> = {}): WaitingFrame[] {
    checkWhich(which);
    const found: WaitingFrame[] = [];
    for (const link of this.row) {
      const { from, to } = link;
      for (const lane of LANES)
        if (isMeant(link, lane, which))
          for (const frame of link.queue(lane).list()) found.push({ from: from.self, to, lane, frame });
    }
    return found;
  }

  /**
   * Delivers frames by hand and returns how many. If a receiver throws, `deliver` throws the same error: that frame is
   * gone, and the others still wait.
   */
  deliver(which: WhichFrames = {}): number {
    checkWhich(which);
    return this.forEach(which, (link, lane) => {
      const frame = this.take(link, lane);
      link.target!.arrive(link.from.self, frame, lane);
    });
  }

  /** Loses waiting frames, and returns how many. They are counted as `lost` at their sender. */
  drop(which: WhichFrames = {}): number {
    checkWhich(which);
    return this.forEach(which, (link, lane) => {
      this.take(link, lane);
      link.from.stats.dropped(link.to, lane, 1, 'lost');
    });
  }

  /**
   * Loses each frame for which the function returns true, from now on and as it is sent: for example a share of all
   * frames, one direction of a link, or one lane. `null` ends the loss.
   */
  lose(isLost: ((frame: WaitingFrame) => boolean) | null): void {
    if ((isLost ?? null) !== null && typeof isLost !== 'function')
      throw wrongType('isLost', 'a function or null', isLost);
    this.isLost = isLost;
  }

  /**
   * Breaks the connection of two nodes. Waiting frames are dropped, and so are frames sent until `heal`. Both nodes get
   * `down`.
   */
  cut(a: NodeId, b: NodeId): void {
    checkPair(a, b);
    this.cuts.add(pair(a, b));
    this.refreshBoth(a, b);
  }

  /** Connects two nodes again; without arguments, all. */
  heal(): void;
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
    if (!link.isInRow) this.row.push(link);
    link.isInRow = true;
    this.maybeBeginTurn();
  }

  private peersChanged(node: MemoryTransport): void {
    for (const id of [...node.links.keys(), ...node.peers!]) {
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

  /** Connects or disconnects a node's link to another, as the nodes present, their peers and the cuts demand. */
  private refresh(node: MemoryTransport, id: NodeId, reason: DropReason): void {
    if (id === node.self) return;
    const other = this.nodes.get(id);
    const isHere = this.nodes.get(node.self) === node;
    const isPeer = isHere && (node.peers === null ? other !== undefined : node.peers.has(id));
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
    // A node that has just joined can't have a listener yet.
    queueMicrotask(() => {
      if (link.target !== target || link.isAnnounced) return;
      link.isAnnounced = true;
      link.from.stats.up(link.to);
    });
  }

  private disconnect(link: Link, reason: DropReason): void {
    link.target = null;
    if (link.isInRow) this.row.leave(this.row.indexOf(link));
    link.isInRow = false;
    for (const lane of LANES) {
      const queue = link.queue(lane);
      this.waitingCount -= queue.waiting;
      link.from.stats.dropped(link.to, lane, queue.clear(), reason);
    }
    const wasAnnounced = link.isAnnounced;
    link.isAnnounced = false;
    if (wasAnnounced) link.from.stats.down(link.to, reason === 'down' ? 'broken' : reason);
  }

  private maybeBeginTurn(): void {
    const { begin } = this; // a browser's queueMicrotask refuses to be called as a method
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

  /** Calls `use` for each waiting frame in the order of turns. Each call must take exactly one frame. */
  private forEach(which: WhichFrames, use: (link: Link, lane: Lane) => void): number {
    const limit = which.limit ?? this.waitingCount;
    let count = 0;
    for (; count < limit; count++) {
      const turn = this.nextTurn(which);
      if (turn === null) break;
      use(turn.link, turn.lane);
    }
    return count;
  }

  /** Finds the next link with a matching frame, and moves it to the end of the row. Empty links leave the row. */
  private nextTurn(which: WhichFrames): { link: Link; lane: Lane } | null {
    for (let at = 0; at < this.row.length; at++) {
      const link = this.row.at(at);
      const lane = which.lane !== undefined && link.queue(which.lane).waiting > 0 ? which.lane : link.nextLane();
      if (lane !== null && !isMeant(link, lane, which)) continue;
      this.row.leave(at);
      if (lane !== null) {
        this.row.push(link);
        return { link, lane };
      }
      link.isInRow = false;
      at--;
    }
    return null;
  }

  private take(link: Link, lane: Lane): Uint8Array {
    const queue = link.queue(lane);
    const frame = queue.take();
    assert(frame !== undefined, 'a lane whose turn it is has a frame');
    queue.settle(1, frame.length);
    this.waitingCount--;
    return frame;
  }
}

const LANES = ['control', 'bulk'] as const;

const pair = (a: NodeId, b: NodeId): string => JSON.stringify(a < b ? [a, b] : [b, a]);

function isMeant({ from, to }: Link, lane: Lane, which: WhichFrames): boolean {
  return (which.from ?? from.self) === from.self && (which.to ?? to) === to && (which.lane ?? lane) === lane;
}

/** `frame` is allowed because a `WaitingFrame` is a valid filter. */
const FILTER_NAMES = { from: true, to: true, lane: true, limit: true, frame: true } as const;

/** Refuses a bare node id, which would otherwise select every frame. */
function checkWhich(which: WhichFrames): void {
  warnIfUnknown('MemoryNetwork', which, FILTER_NAMES);
  if (typeof which !== 'object' || which === null || Array.isArray(which))
    throw wrongType('which', 'an object such as { from, to }', which);
}

function checkPair(a: NodeId, b: NodeId): void {
  if (typeof a !== 'string') throw wrongType('a', 'the id of a node', a);
  if (typeof b !== 'string') throw wrongType('b', 'the id of a node', b);
}
