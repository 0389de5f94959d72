/**
 * After a failed handover, an item's holder keeps it for a while, although it is placed on another instance. A handover
 * has failed if the item had to be adopted, or if an instance crashed soon after it had joined.
 *
 * A hold ends once the placed instance has stayed registered for its duration, which doubles after a failure, up to
 * `MAX_HOLD_MS`. Registering again restarts the wait and keeps the duration, so a crash loop gets no items.
 */
import type { Entry } from '../api/entry.ts';
import type { Alarm } from './alarm.ts';
import { failingClaimMs } from './failures.ts';
import type { GroupView } from './layout.ts';

const FIRST_HOLD_TTLS = 3;
/** With a very long TTL, the first hold is the bound instead. */
const MAX_HOLD_MS = 600_000;
/** A crashed instance stays registered for at least a TTL. This fraction of it allows for a lagging watch. */
const MIN_CRASHED_TTLS = 0.75;

/**
 * It is forgotten when another instance's claim has lasted for `settleMs`, when it has kept no item for twice the longest
 * hold, or with the lease.
 */
interface Hold {
  readonly durationMs: number;
  readonly startMs: number;
  lastUsedMs: number;
}

export class Holds {
  private readonly view: GroupView;
  private readonly alarm: Alarm;
  private readonly ttlMs: number;
  private readonly maxHoldMs: number;
  /** The age from which a claim or a registration counts as a success. */
  private readonly settleMs: number;
  private readonly holds = new Map<string, Hold>();
  /** The registrations by key, with the time at which each was first seen. */
  private readonly registrations = new Map<string, { entry: Entry; readonly sinceMs: number }>();

  constructor(view: GroupView, alarm: Alarm, ttlMs: number) {
    this.view = view;
    this.alarm = alarm;
    this.ttlMs = ttlMs;
    this.maxHoldMs = Math.max(MAX_HOLD_MS, FIRST_HOLD_TTLS * ttlMs);
    this.settleMs = failingClaimMs() + ttlMs;
  }

  has(item: string): boolean {
    return this.holds.has(item);
  }

  onFailedHandover(item: string): void {
    const { nowMs } = this.alarm;
    const last = this.holds.get(item);
    let durationMs = last?.durationMs ?? FIRST_HOLD_TTLS * this.ttlMs;
    // Only a hold that has run out was too short. Otherwise, a brief burst of faults would cause a long hold.
    if (last !== undefined && nowMs >= last.startMs + durationMs) durationMs = Math.min(2 * durationMs, this.maxHoldMs);
    this.holds.set(item, { durationMs, startMs: nowMs, lastUsedMs: nowMs });
  }

  forget(item: string): void {
    this.holds.delete(item);
  }

  /** @param placed - The registration of the item's placed instance, or `undefined` during its grace period. */
  keeps(item: string, placed: Entry | undefined): boolean {
    const hold = this.holds.get(item);
    if (hold === undefined) return false;

    hold.lastUsedMs = this.alarm.nowMs;
    if (placed === undefined) return true;
    const { sinceMs } = this.registrations.get(placed.key)!;
    return !this.alarm.hasPassed(Math.max(hold.startMs, sinceMs) + hold.durationMs);
  }

  /**
   * Follows the registrations. If one has just ended like an early crash, returns the revision that created it. Only
   * those after this instance's own count, because the age of the others is unknown.
   */
  detectCrash(members: Iterable<Entry | undefined>, joinedRevision: number): number | undefined {
    const { nowMs } = this.alarm;
    for (const entry of members) {
      if (entry === undefined || this.registrations.has(entry.key)) continue;
      this.registrations.set(entry.key, { entry, sinceMs: nowMs });
    }

    let crashedRevision: number | undefined;
    for (const [key, known] of this.registrations) {
      const current = this.view.get(key);
      if (current !== undefined) {
        // A new listing replaces the entries, and `wasClosed` compares them by identity.
        known.entry = current;
        continue;
      }

      this.registrations.delete(key);
      if (this.view.wasClosed(known.entry)) continue;

      const revision = known.entry.createRevision;
      const ageMs = nowMs - known.sinceMs;
      const isEarlyCrash = ageMs >= MIN_CRASHED_TTLS * this.ttlMs && ageMs < this.settleMs;
      if (isEarlyCrash && revision > joinedRevision) crashedRevision = revision;
    }
    return crashedRevision;
  }

  forgetSettled(): void {
    for (const [item, { lastUsedMs }] of this.holds) {
      const claimedMs = this.view.claimedByOtherSinceMs(item);
      const endMs = claimedMs === undefined ? lastUsedMs + 2 * this.maxHoldMs : claimedMs + this.settleMs;
      if (this.alarm.hasPassed(endMs)) this.holds.delete(item);
    }
  }
}
