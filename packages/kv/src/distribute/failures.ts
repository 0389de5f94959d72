/**
 * Decides when an instance restarts failed work, and when it releases the item so that another instance can try.
 *
 * Restarts follow a schedule whose delay doubles. An instance that has released an item avoids it until one TTL after the
 * next scheduled restart. That leaves the others time to adopt it, and costs at most a TTL if it fails there too.
 */
import type { Clock } from '@dsys/core/driver';
import type { Alarm } from './alarm.ts';
import type { GroupView } from './layout.ts';

const FIRST_RESTART_MS = 250;
/** Maximum delay of a restart. The backoff ends once the work has run for `STABLE_MS`. */
const MAX_RESTART_MS = 30_000;
/** Work that has run for this long may have been useful, so its failure does not count toward a release. */
const STABLE_MS = 30_000;
/** An attempt up to this length may have been only a wait for a timeout, so `status()` still reports its failure. */
const MAX_SLOW_FAILURE_MS = 600_000;
/** The number of failures in a row after which an item is released. */
const MAX_FAILURES = 3;
/** The time for which those failures must also have lasted. A release costs a TTL, which a short fault is not worth. */
const MIN_FAILING_MS = 5000;
/** The longest restart delay that starts within `MIN_FAILING_MS`. */
const LAST_DELAY_MS = 4000;
/** Covers the restart delays between `MAX_FAILURES` failures. */
const MARGIN_MS = 1000;
/** Longer than a hold (see `holds.ts`), so that a streak lasts until the item is handed back. */
const FORGET_MS = 3_600_000;

/** The longest time for which an instance keeps a claim, if its attempts keep failing after `attemptMs`. */
export function failingClaimMs(attemptMs: number = STABLE_MS): number {
  const untilEnoughFailuresMs = MAX_FAILURES * attemptMs + MARGIN_MS;
  const untilLongEnoughMs = attemptMs + MIN_FAILING_MS + LAST_DELAY_MS + attemptMs;
  return Math.max(untilEnoughFailuresMs, untilLongEnoughMs);
}

/** The age at which a running attempt has clearly outlasted a failed one. */
const outlastingMs = (failedAttemptMs: number): number => 2 * failedAttemptMs + MARGIN_MS;

/**
 * Consecutive failures of one item. A streak ends when the work succeeds here, when the item is removed, when it runs
 * elsewhere and is not placed here, `FORGET_MS` after the last failure, or with the lease.
 */
interface Streak {
  count: number;
  /** The time of the first failure. Until the item is released, a healthy attempt makes the next failure the first. */
  failingSinceMs: number;
  lastFailureMs: number;
  longestAttemptMs: number;
  /** The length of the stable attempt that started this streak, if it came after another failure. */
  slowAttemptMs?: number;
  /** The time of the next scheduled restart, and the delay of the one after it. */
  restartMs: number;
  delayMs: number;
  isReleased: boolean;
  /** Whether the item has run on another instance since its last failure here. */
  hasRunElsewhere: boolean;
  failsOnlyHere: boolean;
}

export class Failures {
  private readonly clock: Clock;
  private readonly ttlMs: number;
  private readonly streaks = new Map<string, Streak>();
  /** The time at which a healthy attempt of any item last ended. */
  private lastHealthyMs = Number.NEGATIVE_INFINITY;
  /** Whether another instance is registered. Otherwise, releasing an item would only delay its restart. */
  hasPeers = false;

  constructor(clock: Clock, ttlMs: number) {
    this.clock = clock;
    this.ttlMs = ttlMs;
  }

  items(): Iterable<string> {
    return this.streaks.keys();
  }

  has(item: string): boolean {
    return this.streaks.has(item);
  }

  /** Records an attempt that threw or returned early. Returns the delay of the restart, unless the item must move. */
  onFailed(item: string, startMs: number): number | 'release' {
    const nowMs = this.clock.now();
    const attemptMs = nowMs - startMs;
    const wasStable = attemptMs >= STABLE_MS;
    const wasHealthy = this.isHealthy(item, startMs);
    const previous = this.streaks.get(item);
    const streak = previous === undefined || wasStable ? newStreak() : previous;
    this.streaks.set(item, streak);

    if (wasHealthy) this.lastHealthyMs = nowMs;
    streak.failsOnlyHere = streak.hasRunElsewhere && this.lastHealthyMs <= streak.lastFailureMs;
    streak.hasRunElsewhere = false;

    if (wasHealthy && !streak.isReleased) streak.failingSinceMs = nowMs;
    streak.lastFailureMs = nowMs;
    if (!wasStable) {
      streak.count++;
      streak.longestAttemptMs = Math.max(streak.longestAttemptMs, attemptMs);
    } else if (previous !== undefined && attemptMs <= MAX_SLOW_FAILURE_MS) {
      streak.slowAttemptMs = attemptMs;
    }

    // The schedule continues while the item is released, so that the added waits do not accumulate.
    streak.restartMs = streak.isReleased ? streak.restartMs + attemptMs : nowMs;
    do {
      streak.restartMs += streak.delayMs;
      streak.delayMs = Math.min(2 * streak.delayMs, MAX_RESTART_MS);
    } while (streak.restartMs <= nowMs);

    const isLasting = streak.count >= MAX_FAILURES && nowMs - streak.failingSinceMs >= MIN_FAILING_MS;
    streak.isReleased = isLasting && this.hasPeers;
    return streak.isReleased ? 'release' : streak.restartMs - nowMs;
  }

  /** Records an attempt that ran until it was stopped. */
  onStopped(item: string, startMs: number): void {
    if (!this.isHealthy(item, startMs)) return;
    this.lastHealthyMs = this.clock.now();
    this.streaks.delete(item);
  }

  /** Whether a running attempt has clearly outlasted the failed ones, if there were any. */
  isHealthy(item: string, startMs: number): boolean {
    const streak = this.streaks.get(item);
    if (streak === undefined) return true;
    return this.clock.now() - startMs >= Math.min(outlastingMs(streak.longestAttemptMs), STABLE_MS);
  }

  /** Whether attempts keep failing too slowly for a release, and the running one has not clearly outlasted them. */
  failsSlowly(item: string, startMs: number): boolean {
    const slowAttemptMs = this.streaks.get(item)?.slowAttemptMs;
    return slowAttemptMs !== undefined && this.clock.now() - startMs < outlastingMs(slowAttemptMs);
  }

  isAvoided(item: string, alarm: Alarm): boolean {
    const streak = this.streaks.get(item);
    return streak?.isReleased === true && !alarm.hasPassed(streak.restartMs + this.ttlMs);
  }

  /**
   * Whether the item ran on another instance between its last two failures here, while no work ran here. A run after the
   * last failure proves nothing, because an outage of all instances may have ended meanwhile.
   */
  failsOnlyHere(item: string): boolean {
    return this.streaks.get(item)?.failsOnlyHere === true;
  }

  /** Notes which failed items run elsewhere, and ends the streaks that no longer matter. */
  review(view: GroupView, owners: ReadonlyMap<string, string>, id: string, alarm: Alarm): void {
    // An outage can fail some attempts at once and others at a timeout, so one item's attempts are too small a sample.
    let longestAttemptMs = 0;
    for (const streak of this.streaks.values()) longestAttemptMs = Math.max(longestAttemptMs, streak.longestAttemptMs);
    const provenMs = failingClaimMs(longestAttemptMs) + this.ttlMs;

    for (const [item, streak] of this.streaks) {
      const claimedMs = view.claimedByOtherSinceMs(item);
      const runsElsewhere = claimedMs !== undefined && alarm.hasPassed(claimedMs + provenMs);
      if (runsElsewhere) streak.hasRunElsewhere = true;

      const isObsolete = !owners.has(item) || (runsElsewhere && owners.get(item) !== id);
      if (isObsolete || alarm.hasPassed(streak.lastFailureMs + FORGET_MS)) this.streaks.delete(item);
    }
  }
}

const newStreak = (): Streak => ({
  count: 0,
  failingSinceMs: 0,
  lastFailureMs: 0,
  longestAttemptMs: 0,
  restartMs: 0,
  delayMs: FIRST_RESTART_MS,
  isReleased: false,
  hasRunElsewhere: false,
  failsOnlyHere: false,
});
