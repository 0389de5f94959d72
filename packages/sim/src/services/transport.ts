import { isUint8Array, type OptionNames, resolveOptions, withoutUndefined, wrongType } from '@dsys/codec';
import {
  checkedLimits,
  checkNodeId,
  FrameQueue,
  type Lane,
  type Limits,
  type NodeId,
  type SendResult,
  sendOtherType,
  type Transport,
  type TransportLimits,
} from '@dsys/transport';

/** The parts of a `ServiceWorld` that a transport needs. */
export interface Carrier {
  readonly peers: readonly NodeId[];
  /** Sends a frame, and calls `onSettled` when it has been delivered or lost. */
  carry(to: NodeId, frame: Uint8Array, lane: Lane, onSettled: () => void): void;
}

/** Small limits, so that services encounter `full`. */
const LIMITS: TransportLimits = { maxFrameBytes: 1 << 20, maxQueueBytes: 4 << 20, maxQueueFrames: 256 };

const LIMIT_NAMES: OptionNames<TransportLimits> = { maxFrameBytes: true, maxQueueBytes: true, maxQueueFrames: true };

/** Fills in the defaults of a system's `limits`. Throws `RangeError` for an invalid or unknown one. */
export const limitsOf = (limits: TransportLimits = {}): Limits =>
  checkedLimits({ ...LIMITS, ...withoutUndefined(resolveOptions('system.limits', limits, LIMIT_NAMES)) });

/**
 * The weakest `Transport` that the contract allows: frames are dropped silently, arrive late, and wait in small queues.
 * Delivery is ordered per lane and at most once. All nodes of the system are peers.
 */
export class LifeTransport implements Transport {
  readonly self: NodeId;
  readonly maxFrameBytes: number;
  private readonly carrier: Carrier;
  private readonly limits: Limits;
  private readonly queues = new Map<string, FrameQueue>();
  private onFrame: ((from: NodeId, frame: Uint8Array) => void) | null = null;
  private isClosed = false;

  constructor(self: NodeId, carrier: Carrier, limits?: TransportLimits) {
    this.self = self;
    this.carrier = carrier;
    this.limits = limitsOf(limits);
    this.maxFrameBytes = this.limits.maxFrameBytes;
  }

  send(to: NodeId, frame: Uint8Array, lane: Lane = 'control'): SendResult {
    if (this.isClosed) return 'closed';
    if (!isUint8Array(frame)) return sendOtherType(this, to, frame, lane);
    if (to === this.self || !this.isPeer(to)) return 'unknown-peer';
    if (frame.length > this.maxFrameBytes) return 'too-large';
    const queue = this.queue(to, lane);
    if (!queue.push(frame)) return 'full';
    queue.take(); // The frame counts toward the limits until it is settled.
    // Copy the frame, so that a sender that modifies its buffer cannot change a frame in flight.
    this.carrier.carry(to, new Uint8Array(frame), lane, () => queue.settle(1, frame.length));
    return 'queued';
  }

  receive(onFrame: (from: NodeId, frame: Uint8Array) => void): () => void {
    if (typeof onFrame !== 'function') throw new TypeError('onFrame must be a function');
    if (this.isClosed) return () => undefined;
    if (this.onFrame !== null) throw new TypeError('a receiver is already registered: unregister it first');
    this.onFrame = onFrame;
    return () => {
      if (this.onFrame === onFrame) this.onFrame = null;
    };
  }

  async writable(to: NodeId, lane: Lane = 'control'): Promise<void> {
    if (this.isClosed || !this.isPeer(to)) return;
    await this.queue(to, lane).writable();
  }

  async close(): Promise<void> {
    this.end();
    for (const queue of this.queues.values()) queue.clear();
  }

  /** Delivers a frame, or drops it if its sender is not a peer or no receiver is registered. */
  arrive(from: NodeId, frame: Uint8Array): void {
    if (this.isPeer(from)) this.onFrame?.(from, frame);
  }

  /** Stops sending and receiving. */
  end(): void {
    this.isClosed = true;
    this.onFrame = null;
  }

  protected isPeer(id: NodeId): boolean {
    return this.carrier.peers.includes(id);
  }

  private queue(to: NodeId, lane: Lane): FrameQueue {
    const name = `${lane} ${to}`;
    let queue = this.queues.get(name);
    if (queue === undefined) {
      queue = new FrameQueue(this.limits);
      this.queues.set(name, queue);
    }
    return queue;
  }
}

/** The default transport, which enforces a peer list. It routes by ID, and only stores the addresses. */
export class PeerListTransport extends LifeTransport {
  /** Null until `setPeers` is called, in which case all nodes are peers. */
  private peers: ReadonlyMap<NodeId, string> | null = null;

  setPeers(peers: ReadonlyMap<NodeId, string>): void {
    if (typeof peers?.keys !== 'function') throw wrongType('peers', 'a Map from node IDs to addresses', peers);
    for (const id of peers.keys()) checkNodeId('peers', id);
    this.peers = new Map(peers);
  }

  peerAddresses(): ReadonlyMap<NodeId, string> {
    return new Map(this.peers);
  }

  protected override isPeer(id: NodeId): boolean {
    return super.isPeer(id) && (this.peers?.has(id) ?? true);
  }
}
