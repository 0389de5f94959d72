/**
 * Decides which items an instance wants: those placed on it, except the ones that keep failing here, and those that it
 * adopts because they have no claim.
 *
 * The placement is only a preference, and the claims exclude (see `session.ts`). No decision here can therefore give an
 * item two workers. A planner lasts for one lease, so it uses nothing that it measured across a long pause or outage.
 */
import type { Rendezvous } from '@dsys/hashring';
import type { Entry } from '../api/entry.ts';
import type { Alarm } from './alarm.ts';
import { DistributeError, namesOf } from './distribute-error.ts';
import { Holds } from './holds.ts';
import type { Members } from './layout.ts';
import { place, rankingOf } from './placement.ts';
import type { Session } from './session.ts';
import type { Settings } from './settings.ts';

/**
 * Adopters take turns in rendezvous order, which spreads the items. All turns come within a second, and so before an
 * instance that has just released the item tries again.
 */
const TURN_MS = 200;
const LAST_TURN = 4;
/** The longest wait before an instance takes back an item whose handover has failed before. */
const MAX_TAKE_BACK_MS = 2000;

/** A period in which an item has no claim. It ends when the item is claimed, reserved or removed. */
interface Vacancy {
  readonly sinceMs: number;
  turn?: number;
  isAdopting?: boolean;
}

interface Placement {
  readonly items: readonly string[];
  readonly ids: readonly string[];
  readonly ranking: Rendezvous<{ readonly id: string }>;
  readonly owners: ReadonlyMap<string, string>;
  /** The same, with the key of each claim, because building the keys would dominate every pass. */
  readonly rows: readonly (readonly [item: string, owner: string, key: string])[];
}

export class Planner {
  private readonly settings: Settings;
  private readonly session: Session;
  private readonly alarm: Alarm;
  private readonly ttlMs: number;
  private readonly holds: Holds;
  private placement: Placement | undefined;
  private vacancies = new Map<string, Vacancy>();
  private reportedMs = Number.NEGATIVE_INFINITY;

  constructor(settings: Settings, session: Session, alarm: Alarm) {
    this.settings = settings;
    this.session = session;
    this.alarm = alarm;
    this.ttlMs = session.lease.ttlSeconds * 1000;
    this.holds = new Holds(session.view, alarm, this.ttlMs);
  }

  isPlacedHere(item: string): boolean {
    return this.placement?.owners.get(item) === this.settings.id;
  }

  /** Returns the items to keep or claim, with this instance's own share first. */
  plan(items: readonly string[], members: Members): Set<string> {
    const { id } = this.settings;
    const { view, lease, failures, joinedRevision } = this.session;
    const { owners, rows } = this.placementOf(items, members);
    const crashedRevision = this.holds.detectCrash(members.values(), joinedRevision);
    failures.hasPeers = [...members].some(([other, registration]) => other !== id && registration !== undefined);
    failures.review(view, owners, id, this.alarm);

    const previous = this.vacancies;
    this.vacancies = new Map();
    const share: string[] = [];
    const adopted: string[] = [];
    for (const [item, owner, key] of rows) {
      const claim = view.get(key);
      const placed = members.get(owner);
      if (claim === undefined && placed !== undefined) {
        this.vacancies.set(item, previous.get(item) ?? { sinceMs: this.alarm.nowMs });
        if (crashedRevision !== undefined) this.onCrash(item, placed, crashedRevision);
      }

      if (failures.isAvoided(item, this.alarm)) {
        // The item fails here too, so the placed instance is not to blame.
        this.holds.forget(item);
      } else if (owner === id) {
        share.push(item);
      } else if (claim?.lease === lease.id) {
        if (previous.get(item)?.isAdopting) this.holds.onFailedHandover(item);
        if (this.holds.keeps(item, placed)) adopted.push(item);
      } else if (this.adopts(item, owner)) {
        adopted.push(item);
      }
    }

    this.holds.forgetSettled();
    return new Set(share.concat(adopted));
  }

  /** Reports the items that have had no claim for a TTL, at most once per TTL. Failing items have their own reports. */
  reportUnclaimed(): void {
    const overdue: string[] = [];
    for (const [item, { sinceMs }] of this.vacancies) {
      if (this.session.failures.has(item)) continue;
      if (this.alarm.hasPassed(Math.max(sinceMs, this.reportedMs) + this.ttlMs)) overdue.push(item);
    }
    if (overdue.length === 0) return;

    this.reportedMs = this.alarm.nowMs;
    this.alarm.wakeBy(this.reportedMs + this.ttlMs);
    const problem = `${overdue.length} of ${this.placement!.items.length} items have had no owner for a TTL, including ${namesOf(overdue)}, so any instance may adopt them.`;
    const remedy =
      'Look for failing work on the other instances, and pass the same items and epsilon to all. Otherwise, check whether the store is slow or full.';
    this.settings.report(new DistributeError('unclaimed', overdue, `${problem} ${remedy}`), 'items have no owner');
  }

  private placementOf(items: readonly string[], members: Members): Placement {
    const { keys, epsilon } = this.settings;
    const ids = [...members.keys()].sort();
    if (this.placement?.items !== items || this.placement.ids.join('/') !== ids.join('/')) {
      const owners = place(items, ids, epsilon);
      const rows = Array.from(owners, ([item, owner]) => [item, owner, keys.claim(item)] as const);
      this.placement = { items, ids, ranking: rankingOf(ids), owners, rows };
    }
    return this.placement;
  }

  /** Handles an item that has no claim at the moment when a crashed instance's lease expires. */
  private onCrash(item: string, placed: Entry, crashedRevision: number): void {
    if (placed.createRevision > crashedRevision) {
      // A crash loop that restarts within a TTL never leaves its items unclaimed for that long.
      this.vacancies.get(item)!.isAdopting = true;
    } else {
      this.holds.onFailedHandover(item);
    }
  }

  /** Starts adopting an item once it has been vacant for long enough, and returns whether that has happened. */
  private adopts(item: string, owner: string): boolean {
    const vacancy = this.vacancies.get(item);
    if (vacancy === undefined) return false;

    if (this.holds.has(item)) {
      vacancy.isAdopting ||= this.alarm.hasPassed(vacancy.sinceMs + Math.min(this.ttlMs / 2, MAX_TAKE_BACK_MS));
    } else if (this.alarm.hasPassed(vacancy.sinceMs + this.ttlMs)) {
      vacancy.turn ??= this.turnFor(item, owner);
      vacancy.isAdopting ||= this.alarm.hasPassed(vacancy.sinceMs + this.ttlMs + vacancy.turn * TURN_MS);
    }
    return vacancy.isAdopting === true;
  }

  /** An instance on which the item has failed goes last, or several broken ones could keep it from a healthy one. */
  private turnFor(item: string, owner: string): number {
    if (this.session.failures.has(item)) return LAST_TURN;
    const { ranking, ids } = this.placement!;
    const candidates = ranking
      .owners(item, { n: ids.length })
      .map(({ id }) => id)
      .filter((id) => id !== owner);
    return Math.min(candidates.indexOf(this.settings.id), LAST_TURN - 1);
  }
}
