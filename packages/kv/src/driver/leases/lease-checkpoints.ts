/**
 * Writes one leader's lease checkpoints. A checkpoint logs a lease's *idle time*, the time for which it has gone without
 * renewal, so that the next leader continues its timer. An idle time of 0 clears the checkpoint.
 *
 * A checkpoint must not survive an acknowledged renewal, or the next leader would expire the lease while its holder
 * still relies on it. So the leader acknowledges a renewal only if `mayHaveCheckpoint` is false. That is sufficient:
 *
 * - An entry has no effect outside the term that it names. The leader has passed a read barrier in its own term, so its
 *   store already shows every checkpoint of an earlier leader that will ever take effect.
 * - The leader's own checkpoint counts from the moment it is proposed, even if the proposal times out, until an entry
 *   that clears it has been applied.
 * - The leader proposes one entry at a time. Each has the next sequence number, and has no effect once another entry has
 *   taken that number. A delayed checkpoint therefore cannot take effect after the entry that cleared it.
 * - Idle times are read when their entry is proposed, so a later checkpoint counts from the renewal.
 *
 * A lease whose checkpoint is still in effect has therefore not been renewed since. Each entry also
 * advances the store's *lease clock*, which adds to the idle time of all such leases without listing them. A leader
 * continues that clock from the value that it found, so the clock never runs faster than the leaders' own clocks.
 *
 * `docs/decisions/0087-lease-checkpoints.md` has the reasons.
 */
import { assert } from '@dsys/codec';
import type { Clock } from '@dsys/core/driver';
import { type Command, MAX_CHECKPOINTED_LEASES } from '../../store/commands.ts';
import type { Lease } from '../../store/leases.ts';
import type { Store } from '../../store/store.ts';

/** The parts of a member that checkpoints use. */
export interface CheckpointContext {
  readonly clock: Clock;
  store(): Store;
  /** Applies a command. Resolves with false if the store refuses it, or after a short timeout. */
  tryCommand(command: Command): Promise<boolean>;
}

interface IdleLease {
  readonly lease: Lease;
  /** The start of its idle time on this leader's clock, or null to clear its checkpoint. */
  readonly idleSince: number | null;
}

export class LeaseCheckpoints {
  private readonly context: CheckpointContext;
  private readonly term: number;
  /** The time on this leader's clock at which the lease clock would have been 0. */
  private readonly clockOrigin: number;
  /** The leases with a proposed checkpoint that the store may not show yet. */
  private readonly proposed = new WeakSet<Lease>();
  private isProposing = false;
  private lastEntry: Promise<unknown> = Promise.resolve();
  /** The clearing entry that waits for its turn. Concurrent renewals share it. */
  private nextClearing: { readonly leases: Set<Lease>; readonly done: Promise<void> } | null = null;

  constructor(context: CheckpointContext, term: number) {
    this.context = context;
    this.term = term;
    this.clockOrigin = context.clock.now() - context.store().leases.clockMs;
  }

  /** Whether a checkpoint of the lease is in effect, or could still take effect. */
  mayHaveCheckpoint(lease: Lease): boolean {
    return lease.idleMs > 0 || this.proposed.has(lease);
  }

  /** Logs the idle times of leases in one entry, and resolves with whether it took effect. */
  save(idle: readonly IdleLease[]): Promise<boolean> {
    return this.serialized(() => {
      for (const { lease } of idle) this.proposed.add(lease);
      return this.propose(idle);
    });
  }

  /** Makes one attempt to advance the lease clock, if a lease follows it and it is at least this far behind. */
  async advanceClock(minLagMs: number): Promise<void> {
    const { clockMs, clockedCount } = this.context.store().leases;
    if (clockedCount > 0 && this.readClock() - clockMs >= minLagMs) await this.save([]);
  }

  /** Returns the time from which `advanceClock` has work, or infinity. */
  clockDueAt(minLagMs: number): number {
    const { clockMs, clockedCount } = this.context.store().leases;
    return clockedCount > 0 ? this.clockOrigin + clockMs + minLagMs : Number.POSITIVE_INFINITY;
  }

  /** Makes one attempt to clear a lease's checkpoint. `mayHaveCheckpoint` shows the result. */
  clear(lease: Lease): Promise<void> {
    if (this.nextClearing === null) {
      const leases = new Set<Lease>();
      const done = this.serialized(async () => {
        this.nextClearing = null;
        await this.propose(Array.from(leases, (each) => ({ lease: each, idleSince: null })));
      });
      this.nextClearing = { leases, done };
    }

    const { leases, done } = this.nextClearing;
    leases.add(lease);
    if (leases.size === MAX_CHECKPOINTED_LEASES) this.nextClearing = null;
    return done;
  }

  private serialized<T>(write: () => Promise<T>): Promise<T> {
    const written = this.lastEntry.then(write);
    this.lastEntry = written;
    return written;
  }

  private readClock(): number {
    return Math.floor(this.context.clock.now() - this.clockOrigin);
  }

  private async propose(idle: readonly IdleLease[]): Promise<boolean> {
    const { store, tryCommand } = this.context;
    assert(!this.isProposing, 'a leader proposes one checkpoint entry at a time');
    const clockMs = this.readClock();
    const now = this.clockOrigin + clockMs;
    const leases = idle.map(({ lease: { id, grantIndex }, idleSince }) => ({
      id,
      grantIndex,
      idleMs: idleSince === null ? 0 : Math.max(0, Math.floor(now - idleSince)),
    }));
    const sequence = store().checkpointSequence + 1;

    this.isProposing = true;
    const isApplied = await tryCommand({ type: 'clocked-checkpoint', clockMs, term: this.term, sequence, leases });
    this.isProposing = false;

    // No earlier entry can take effect any more, so the store shows whether these leases have a checkpoint.
    if (isApplied) for (const { lease } of idle) this.proposed.delete(lease);
    return isApplied;
  }
}
