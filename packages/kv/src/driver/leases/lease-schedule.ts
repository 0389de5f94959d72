/**
 * The times at which one leader must expire or checkpoint each lease. It follows the store's grants and removals, and
 * keeps the timers in a heap, so a lease costs nothing until it is due.
 */
import type { Clock } from '@dsys/core/driver';
import type { Lease, LeaseObserver, LeaseTable } from '../../store/leases.ts';
import { TimerHeap } from './timer-heap.ts';

export const MAX_CHECKPOINT_INTERVAL_MS = 60_000;
const MAX_GRACE_MS = 5_000;
const INHERITED_PER_SLICE = 16_384;

/** Holders renew after a third of the TTL, so a short lease that is renewed on time has no checkpoints. */
export const checkpointIntervalMs = ({ ttlSeconds }: Lease): number =>
  Math.min(ttlSeconds * 500, MAX_CHECKPOINT_INTERVAL_MS);

/** Whether the lease clock advances often enough to replace the lease's further checkpoints. */
export const followsClock = (lease: Lease): boolean =>
  lease.checkpointClockMs !== null && checkpointIntervalMs(lease) === MAX_CHECKPOINT_INTERVAL_MS;

/** Times on the leader's monotonic clock. */
interface Times {
  /** The start of the idle time, which includes the idle time under earlier leaders. */
  readonly idleSince: number;
  readonly expiresAt: number;
  readonly checkpointAt: number;
}

/**
 * A new leader leaves a holder at least the grace period to reach it. The idle time keeps counting past the TTL, and
 * shortens the next leader's grace period by as much, so that changes of leader cannot keep a lease alive.
 */
export function timesOf(lease: Lease, idleMs: number, now: number): Times {
  const ttlMs = lease.ttlSeconds * 1_000;
  const graceMs = Math.min(ttlMs, MAX_GRACE_MS) - Math.max(0, idleMs - ttlMs);
  return {
    idleSince: now - idleMs,
    expiresAt: now + Math.max(ttlMs - idleMs, graceMs),
    checkpointAt: now + checkpointIntervalMs(lease),
  };
}

export class Timer implements Times {
  readonly lease: Lease;
  readonly idleSince: number;
  readonly expiresAt: number;
  readonly checkpointAt: number;
  position = 0;

  constructor(lease: Lease, { idleSince, expiresAt, checkpointAt }: Times) {
    this.lease = lease;
    this.idleSince = idleSince;
    this.expiresAt = expiresAt;
    this.checkpointAt = followsClock(lease) ? Number.POSITIVE_INFINITY : checkpointAt;
  }

  get dueAt(): number {
    return Math.min(this.expiresAt, this.checkpointAt);
  }
}

export class LeaseSchedule implements LeaseObserver {
  readonly leases: LeaseTable;
  private readonly clock: Clock;
  private readonly timers = new Map<Lease, Timer>();
  private readonly heap = new TimerHeap<Timer>();
  private readonly startedAt: number;
  private readonly inheritedClockMs: number;
  /** The leases of earlier leaders that may have no timer yet. Their timers count from `startedAt`. */
  private readonly inherited: Iterator<Lease>;

  constructor(leases: LeaseTable, clock: Clock) {
    this.leases = leases;
    this.clock = clock;
    this.startedAt = clock.now();
    this.inheritedClockMs = leases.clockMs;
    this.inherited = leases.values();
    leases.observer = this;
  }

  onAdded(lease: Lease): void {
    this.start(lease, 0, this.clock.now());
  }

  onRemoved(lease: Lease): void {
    const timer = this.timers.get(lease);
    this.timers.delete(lease);
    if (timer !== undefined) this.heap.remove(timer);
  }

  /** Starts the timers of some inherited leases, and returns whether all leases now have one. */
  inheritSlice(): boolean {
    for (let i = 0; i < INHERITED_PER_SLICE; i++) {
      const { done, value } = this.inherited.next();
      if (done) return true;
      this.timerOf(value);
    }
    return false;
  }

  /** Returns the timer of a lease that is in the store. */
  timerOf(lease: Lease): Timer {
    return this.timers.get(lease) ?? this.start(lease, lease.idleMsAt(this.inheritedClockMs), this.startedAt);
  }

  /** Changes a timer, whose lease may have ended meanwhile. */
  set(timer: Timer, times: Partial<Times>): void {
    Object.assign(timer, times);
    if (this.timers.has(timer.lease)) this.heap.update(timer);
  }

  /** The time of the earliest timer, or infinity. */
  get dueAt(): number {
    return this.heap.dueAt;
  }

  due(now: number): Timer[] {
    return this.heap.due(now);
  }

  close(): void {
    this.leases.observer = null;
  }

  private start(lease: Lease, idleMs: number, now: number): Timer {
    const timer = new Timer(lease, timesOf(lease, idleMs, now));
    this.timers.set(lease, timer);
    this.heap.add(timer);
    return timer;
  }
}
