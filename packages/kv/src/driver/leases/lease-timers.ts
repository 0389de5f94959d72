/**
 * The leader's timers for leases. Renewals normally bypass the log, so the timers exist only in its memory, and only for
 * its term. Checkpoints carry the time without renewal to the next leader; see `lease-checkpoints.ts`.
 *
 * **No lease expires early.** A holder counts its time to live (TTL) from the moment it *sent* a renewal:
 *
 * - The leader renews only after a majority has confirmed its leadership since the request arrived. Any later leader is
 *   therefore elected after the request was sent.
 * - It acknowledges the renewal only when no older checkpoint can be in effect. A later leader deducts only time that
 *   its predecessors have measured since then, and starts no timer until its store is up to date.
 * - Once the leader has proposed an expiry, it no longer renews that lease.
 * - An expiry names its term, and has no effect if it reaches the log under another leader.
 *
 * **No lease lives on indefinitely.** A lease outlives its TTL by at most the time without a working leader,
 * one grace period in total, and one checkpoint interval for each leader that ends without a handover.
 */
import { assert } from '@dsys/codec';
import { MAX_CHECKPOINTED_LEASES, MAX_EXPIRED_LEASES } from '../../store/commands.ts';
import { type CheckpointContext, LeaseCheckpoints } from './lease-checkpoints.ts';
import {
  checkpointIntervalMs,
  followsClock,
  LeaseSchedule,
  MAX_CHECKPOINT_INTERVAL_MS,
  type Timer,
  timesOf,
} from './lease-schedule.ts';

/** The parts of a member that the timers use. */
export interface LeaseContext extends CheckpointContext {
  /** Returns the current term if this member leads, and 0 otherwise. */
  leadingTerm(): number;
  /** Resolves with true once a majority has confirmed the leader and the store is up to date, or with false. */
  sync(): Promise<boolean>;
}

export type LeaseAnswer =
  | { readonly type: 'alive'; readonly ttlSeconds: number; readonly remainingSeconds: number }
  | { readonly type: 'missing' }
  /** This member is not the confirmed leader, the lease's expiry is in flight, or its checkpoint was not cleared. */
  | { readonly type: 'retry' };

/** The state of one term. It is created after the term's first read barrier. */
interface Leadership {
  readonly term: number;
  readonly schedule: LeaseSchedule;
  readonly checkpoints: LeaseCheckpoints;
}

const EXPIRING = Number.NEGATIVE_INFINITY;

export class LeaseTimers {
  private readonly context: LeaseContext;
  private leadership: Leadership | null = null;

  constructor(context: LeaseContext) {
    this.context = context;
  }

  /** Returns the state of a lease, after renewing it if `renews` is set. */
  async answer(id: bigint, renews: boolean): Promise<LeaseAnswer> {
    const { clock, store } = this.context;
    const leadership = await this.confirm();
    if (leadership === null) return { type: 'retry' };

    const lease = store().leases.get(id);
    if (lease === undefined) return { type: 'missing' };

    const { schedule, checkpoints } = leadership;
    const timer = schedule.timerOf(lease);
    if (timer.expiresAt === EXPIRING) return { type: 'retry' };

    const { ttlSeconds } = lease;
    if (!renews) {
      const remainingSeconds = Math.max(0, Math.floor((timer.expiresAt - clock.now()) / 1_000));
      return { type: 'alive', ttlSeconds, remainingSeconds };
    }

    schedule.set(timer, timesOf(lease, 0, clock.now()));
    if (checkpoints.mayHaveCheckpoint(lease)) await checkpoints.clear(lease);
    if (checkpoints.mayHaveCheckpoint(lease) || timer.expiresAt === EXPIRING) return { type: 'retry' };

    // A lease also loses its checkpoint when it ends, for example under a later leader.
    if (store().leases.get(id) !== lease) return { type: 'retry' };
    return { type: 'alive', ttlSeconds, remainingSeconds: ttlSeconds };
  }

  /** Expires the leases whose time has run out, and logs the checkpoints that are due. */
  async tick(): Promise<void> {
    const { clock, store } = this.context;
    const leadership = this.current() ?? (store().leases.size === 0 ? null : await this.confirm());
    if (leadership === null) return;

    const { schedule, checkpoints } = leadership;
    while (!schedule.inheritSlice()) await new Promise<void>((resolve) => clock.nextTurn(resolve));
    const now = clock.now();
    const due = schedule.due(now);
    const expired = due.filter(({ expiresAt }) => expiresAt <= now);
    const idle = due.filter(({ expiresAt }) => expiresAt > now);
    await Promise.all([this.expire(leadership, expired, now), this.checkpoint(leadership, idle, now)]);
    await checkpoints.advanceClock(MAX_CHECKPOINT_INTERVAL_MS);
  }

  /** Whether this member leads, and has yet to start the timers of its term. */
  isPending(): boolean {
    const { store, leadingTerm } = this.context;
    return store().leases.size > 0 && this.current() === null && leadingTerm() !== 0;
  }

  /** Returns the time of the next expiry or checkpoint. Only a log entry can bring it forward, and that causes a tick. */
  dueAtMs(): number {
    if (this.leadership === null) return Number.POSITIVE_INFINITY;
    const { schedule, checkpoints } = this.leadership;
    return Math.min(schedule.dueAt, checkpoints.clockDueAt(MAX_CHECKPOINT_INTERVAL_MS));
  }

  /** Makes one attempt to checkpoint all leases, if this member leads. Call it before a handover. */
  async checkpointAll(): Promise<void> {
    const leadership = this.current();
    if (leadership === null) return;

    const { schedule, checkpoints } = leadership;
    const timers: Timer[] = [];
    for (const lease of schedule.leases.values()) if (!followsClock(lease)) timers.push(schedule.timerOf(lease));

    // Every checkpoint advances the lease clock.
    if (timers.length > 0) {
      await this.checkpoint(leadership, timers, this.context.clock.now());
    } else {
      await checkpoints.advanceClock(0);
    }
  }

  private async expire(leadership: Leadership, due: readonly Timer[], now: number): Promise<void> {
    const { term, schedule } = leadership;
    const isDue = ({ expiresAt }: Timer): boolean => expiresAt <= now;
    for (let at = 0; at < due.length; at += MAX_EXPIRED_LEASES) {
      // A leader that is cut off cannot receive renewals, so it must not conclude anything from their absence.
      if ((await this.confirm()) !== leadership) return;
      const expired = due.slice(at, at + MAX_EXPIRED_LEASES).filter(isDue);
      for (const timer of expired) {
        if (timer.expiresAt === EXPIRING) continue;
        assert(Math.ceil(now - timer.idleSince) >= timer.lease.ttlSeconds * 1_000, 'no lease expires early');
        schedule.set(timer, { expiresAt: EXPIRING });
      }
      const leases = expired.map(({ lease: { id, grantIndex } }) => ({ id, grantIndex }));
      if (leases.length > 0 && !(await this.context.tryCommand({ type: 'expire', term, leases }))) return;
    }
  }

  private async checkpoint({ schedule, checkpoints }: Leadership, due: readonly Timer[], now: number): Promise<void> {
    for (let at = 0; at < due.length; at += MAX_CHECKPOINTED_LEASES) {
      const timers = due.slice(at, at + MAX_CHECKPOINTED_LEASES);
      if (!(await checkpoints.save(timers))) return;
      for (const timer of timers) {
        // A renewal in the meantime clears this checkpoint, and has scheduled the next one.
        if (timer.idleSince >= now) continue;
        const intervalMs = checkpointIntervalMs(timer.lease);
        // Further checkpoints fall on multiples of the interval, so that leases share entries whenever they were granted.
        const nextAt = Math.max(timer.checkpointAt, (Math.floor(now / intervalMs) + 1) * intervalMs);
        schedule.set(timer, { checkpointAt: followsClock(timer.lease) ? Number.POSITIVE_INFINITY : nextAt });
      }
    }
  }

  private current(term = this.context.leadingTerm()): Leadership | null {
    if (this.leadership?.term !== term) this.endLeadership();
    // Installing a snapshot replaces the store.
    if (this.leadership?.schedule.leases !== this.context.store().leases) this.endLeadership();
    return this.leadership;
  }

  private endLeadership(): void {
    this.leadership?.schedule.close();
    this.leadership = null;
  }

  /** Resolves with the term's state once a majority has confirmed this member as the leader, or with null. */
  private async confirm(): Promise<Leadership | null> {
    const { clock, store, leadingTerm, sync } = this.context;
    const term = leadingTerm();
    if (term === 0 || !(await sync()) || leadingTerm() !== term) return null;
    this.leadership = this.current(term) ?? {
      term,
      schedule: new LeaseSchedule(store().leases, clock),
      checkpoints: new LeaseCheckpoints(this.context, term),
    };
    return this.leadership;
  }
}
