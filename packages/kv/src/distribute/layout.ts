/**
 * A group's keys, and their local copy. All are under `.dsys/groups/v1/NAME/`, where the name is percent-encoded.
 *
 * | Key                    | Lease            | Meaning                                                       |
 * | ---------------------- | ---------------- | ------------------------------------------------------------- |
 * | `members/ID/LEASE/`    | the instance's   | An instance. Among those with one ID, the newest has a share. |
 * | `members/ID/reserved/` | the grace period | A closed instance whose share is kept for it.                 |
 * | `claims/ITEM/`         | the owner's      | The ownership of an item. Its create revision is the token.   |
 *
 * Every value is `{"v":1,"id":…,"address":…}`. Ownership depends only on keys and leases, so a claim counts even if its
 * value has an unknown version. The final slash keeps `listServices` and `listJobs` from taking the keys for theirs.
 */
import type { Clock } from '@dsys/core/driver';
import { bytesOf } from '../api/bytes.ts';
import type { Context } from '../api/context.ts';
import type { Entry } from '../api/entry.ts';
import { prefixRange } from '../keys.ts';
import type { Reporter } from '../recipes/background.ts';
import { RangeView } from '../recipes/live-view.ts';

const VERSION = 1;
const RESERVED = 'reserved';

export const GROUPS_PREFIX = '.dsys/groups/';

/** Maps each ID to the key of its newest instance, or to `undefined` if it has only a reservation. */
export type Members = ReadonlyMap<string, Entry | undefined>;

export const recordOf = (id: string, address: string): string => JSON.stringify({ v: VERSION, id, address });

export function addressIn(claim: Entry | undefined): string | undefined {
  try {
    const { v, address } = claim?.json<Record<string, unknown>>() ?? {};
    return v === VERSION && typeof address === 'string' ? address : undefined;
  } catch {
    return undefined;
  }
}

export class GroupKeys {
  readonly prefix: string;
  readonly members: string;
  readonly claims: string;

  constructor(name: string) {
    this.prefix = `${GROUPS_PREFIX}v${VERSION}/${encodeURIComponent(name)}/`;
    this.members = `${this.prefix}members/`;
    this.claims = `${this.prefix}claims/`;
  }

  member(id: string, lease: bigint): string {
    return `${this.members}${id}/${lease.toString(16)}/`;
  }

  reservation(id: string): string {
    return `${this.members}${id}/${RESERVED}/`;
  }

  claim(item: string): string {
    return `${this.claims}${item}/`;
  }
}

/**
 * The members and claims at one revision, as seen by the holder of one lease. It lists them again after a lost connection,
 * so it follows a store that was restored meanwhile. Otherwise, it never goes back.
 */
export class GroupView extends RangeView<unknown> {
  private readonly keys: GroupKeys;
  private readonly clock: Clock;
  private readonly lease: bigint;
  private readonly noticedMs = new WeakMap<Entry, number>();
  private readonly closedRegistrations = new WeakSet<Entry>();

  constructor(context: Context, keys: GroupKeys, lease: bigint, report: Reporter) {
    const range = prefixRange(bytesOf('name', keys.prefix));
    super(context, {
      range,
      report,
      signal: undefined,
      listsOnReconnect: true,
      includes: () => true,
      onSingleDeletion: (key) => this.noteClosing(key),
      summarize: () => null,
    });
    this.keys = keys;
    this.clock = context.clock;
    this.lease = lease;
  }

  get revision(): number {
    return this.state.revision;
  }

  get(key: string): Entry | undefined {
    return this.state.entries.get(key);
  }

  claimOf(item: string): Entry | undefined {
    return this.get(this.keys.claim(item));
  }

  /** If an item is claimed with another lease, returns the time at which this method first found that claim. */
  claimedByOtherSinceMs(item: string): number | undefined {
    const claim = this.claimOf(item);
    if (claim === undefined || claim.lease === this.lease) return undefined;
    if (!this.noticedMs.has(claim)) this.noticedMs.set(claim, this.clock.now());
    return this.noticedMs.get(claim);
  }

  members(): Members {
    const members = new Map<string, Entry | undefined>();
    for (const [key, entry] of this.state.entries) {
      if (!key.startsWith(this.keys.members)) continue;
      const [id, instance] = key.slice(this.keys.members.length).split('/') as [string, string];
      const newest = members.get(id);
      const isNewer = instance !== RESERVED && entry.createRevision > (newest?.createRevision ?? 0);
      members.set(id, isNewer ? entry : newest);
    }
    return members;
  }

  /** Maps the items that are claimed with a lease, by default this one, to their tokens. */
  tokens(lease: Entry['lease'] = this.lease): Map<string, number> {
    const tokens = new Map<string, number>();
    for (const entry of this.state.entries.values()) {
      if (entry.lease === lease && entry.key.startsWith(this.keys.claims)) {
        tokens.set(entry.key.slice(this.keys.claims.length, -1), entry.createRevision);
      }
    }
    return tokens;
  }

  /** Returns whether a registration was deleted before its claims. An expiring lease deletes them in one revision. */
  wasClosed(registration: Entry): boolean {
    return this.closedRegistrations.has(registration);
  }

  private noteClosing(key: string): void {
    const entry = this.get(key);
    if (entry === undefined || !key.startsWith(this.keys.members)) return;
    if (this.tokens(entry.lease).size > 0) this.closedRegistrations.add(entry);
  }
}
