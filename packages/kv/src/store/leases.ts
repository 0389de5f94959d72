/**
 * The store's leases.
 *
 * A write with a TTL creates an *implicit* lease, which is useless once its key is overwritten or deleted. Such leases
 * must not accumulate, but a program may read `entry.lease`, delete the key, and write another key with that lease. So
 * the most recently emptied ones stay, within a small share of the quota. No other lease ends early.
 *
 * `docs/decisions/0099-kv-limits.md` has the reasons.
 */
import { assert } from '@dsys/codec';
import { NO_SLOT } from './versions.ts';

/** The bytes that the quota counts for a lease. */
export const LEASE_BYTES = 256;

/** Emptied leases may take one part in this many of the quota. Both numbers are part of the log format. */
const EMPTIED_QUOTA_PARTS = 100;
/** They are removed in groups, because finding the first item of a `Set` gets slower with each deletion. */
const KEPT_SHARE = 0.875;

export class Lease {
  readonly id: bigint;
  readonly ttlSeconds: number;
  /** The log index that granted it. It distinguishes leases that reuse an ID. */
  readonly grantIndex: number;
  readonly isImplicit: boolean;
  /** Its checkpoint: a lower bound on the time since its last renewal, in milliseconds. It is 0 if there is none. */
  idleMs = 0;
  /** The lease clock at its checkpoint, if the idle time grows with that clock. */
  checkpointClockMs: number | null = null;
  /** The current versions of its keys. Most leases have one key, and a `Set` is larger than the rest of a lease. */
  private attached: number | Set<number> = NO_SLOT;

  constructor(id: bigint, ttlSeconds: number, grantIndex: number, isImplicit = false) {
    this.id = id;
    this.ttlSeconds = ttlSeconds;
    this.grantIndex = grantIndex;
    this.isImplicit = isImplicit;
  }

  get isEmpty(): boolean {
    return this.attached === NO_SLOT;
  }

  get slots(): number[] {
    if (typeof this.attached !== 'number') return [...this.attached];
    return this.isEmpty ? [] : [this.attached];
  }

  /** Returns the idle time that its checkpoint shows at a reading of the lease clock. */
  idleMsAt(clockMs: number): number {
    return this.idleMs + Math.max(0, clockMs - (this.checkpointClockMs ?? clockMs));
  }

  attach(slot: number): void {
    if (typeof this.attached !== 'number') {
      this.attached.add(slot);
    } else {
      this.attached = this.isEmpty ? slot : new Set([this.attached, slot]);
    }
  }

  detach(slot: number): void {
    if (typeof this.attached !== 'number' && this.attached.size > 1) {
      this.attached.delete(slot);
    } else {
      this.attached = NO_SLOT;
    }
  }
}

/** The leader's timers. Nothing that they do may affect the state. */
export interface LeaseObserver {
  onAdded(lease: Lease): void;
  onRemoved(lease: Lease): void;
}

export class LeaseTable {
  /** The *lease clock*: a lower bound on the time that has passed under leaders. Checkpoints advance it. */
  clockMs = 0;
  /** Number of leases whose idle time grows with the lease clock. */
  clockedCount = 0;
  observer: LeaseObserver | null = null;
  /** The implicit leases that have lost their last key, in that order. */
  readonly emptied: Set<Lease> = new Set();
  private readonly byId = new Map<bigint, Lease>();

  get size(): number {
    return this.byId.size;
  }

  get(id: bigint): Lease | undefined {
    return this.byId.get(id);
  }

  has(id: bigint): boolean {
    return this.byId.has(id);
  }

  keys(): IterableIterator<bigint> {
    return this.byId.keys();
  }

  /** Iterates in the order of the grants. */
  values(): IterableIterator<Lease> {
    return this.byId.values();
  }

  add(lease: Lease): void {
    this.byId.set(lease.id, lease);
    this.observer?.onAdded(lease);
  }

  remove(lease: Lease): void {
    assert(lease.isEmpty, 'no key outlives its lease');
    this.setCheckpoint(lease, 0, null);
    this.byId.delete(lease.id);
    this.emptied.delete(lease);
    this.observer?.onRemoved(lease);
  }

  attach(id: bigint, slot: number): void {
    const lease = this.byId.get(id);
    assert(lease !== undefined, "a key's lease exists");
    lease.attach(slot);
    this.emptied.delete(lease);
  }

  /** An idle time of 0 clears the checkpoint. */
  setCheckpoint(lease: Lease, idleMs: number, clockMs: number | null): void {
    if (lease.checkpointClockMs !== null) this.clockedCount--;
    lease.idleMs = idleMs;
    lease.checkpointClockMs = idleMs === 0 ? null : clockMs;
    if (lease.checkpointClockMs !== null) this.clockedCount++;
  }

  /** Records that a finished request has detached a key from a lease, and removes the oldest emptied leases. */
  noteDetached(id: bigint, quotaBytes: number): void {
    const lease = this.byId.get(id);
    if (lease === undefined || !lease.isImplicit || !lease.isEmpty) return;
    const { emptied } = this;
    const maxCount = Math.ceil(quotaBytes / (EMPTIED_QUOTA_PARTS * LEASE_BYTES));
    emptied.add(lease);
    if (emptied.size <= maxCount) return;
    for (const oldest of emptied) {
      if (emptied.size <= Math.ceil(maxCount * KEPT_SHARE)) return;
      this.remove(oldest);
    }
  }
}
