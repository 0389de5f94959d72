/** Leader election: a lock whose key holds a value that others can observe. */

import { callOptionsOf, checkNames } from '../api/arguments.ts';
import { type Bytes, bytesOf } from '../api/bytes.ts';
import type { Context } from '../api/context.ts';
import { type Entry, entryOf } from '../api/entry.ts';
import type { CallOptions, ReadOptions } from '../backend.ts';
import { CALL_NAMES, READ_NAMES } from '../backend-options.ts';
import { BACKGROUND_NAMES, type BackgroundOptions, reporterOf } from './background.ts';
import { checkName, isContender, rangeUnder } from './layout.ts';
import { type LiveView, RangeView } from './live-view.ts';
import { acquire, type LockOptions, type Ownership, ownershipOf } from './lock.ts';
import { isQueued } from './place.ts';
import { findContender, type Ticket } from './queue.ts';

/** A named election. Candidates become the leader in the order in which they began to campaign. */
export interface Election {
  /**
   * Waits until this candidate is the leader. To stay a candidate after the leadership ends, campaign again.
   *
   * @param value - Data for observers, such as the candidate's address.
   * @throws RangeError if the election's name is a key, or has data under `name/`.
   * @throws NotApplied if `timeoutMs` passes, the signal aborts or the store is closed.
   */
  campaign(value: Bytes, options?: LockOptions): Promise<Leadership>;
  /**
   * Returns the leader's entry, or `null` if there is no leader. Its `createRevision` is the leader's fencing token.
   */
  leader(options?: ReadOptions): Promise<Entry | null>;
  /** Follows the leader's entry, which is `null` while there is no leader. */
  observe(options?: BackgroundOptions): LiveView<Entry | null>;
}

/** A leadership that this process holds. */
export interface Leadership extends Ownership {
  /**
   * Replaces the value that observers see, without a new election.
   *
   * @throws LeaseEnded if this process is no longer the leader.
   */
  proclaim(value: Bytes, options?: CallOptions): Promise<void>;
  /** Aborts the signal and lets the next candidate lead. Like {@link Lock.release}, it never rejects. */
  resign(): Promise<void>;
  /** Calls `resign()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

function leadershipOf({ backend }: Context, ticket: Ticket): Leadership {
  const { key, lease } = ticket;
  const resign = async (): Promise<void> => void (await lease.revoke());
  return {
    ...ownershipOf(ticket),
    async proclaim(value, options) {
      const call = callOptionsOf('proclaim', options, CALL_NAMES);
      const put = { type: 'put', key, value: bytesOf('value', value), lease: lease.id } as const;
      if (lease.isAlive()) {
        const request = { type: 'txn', compare: isQueued(ticket), success: [put], failure: [] } as const;
        if ((await backend.execute(request, call)).succeeded) return;
        lease.end('key-deleted');
      }
      throw lease.signal.reason;
    },
    resign,
    [Symbol.asyncDispose]: resign,
  };
}

/**
 * Finds the leader in a view of the candidates, without a scan at each change. New candidates are younger than the known
 * ones, so it sorts again only when all those have left.
 */
class Succession {
  #entries: ReadonlyMap<string, Entry> | null = null;
  #newestFirst: Entry[] = [];

  leaderIn(entries: ReadonlyMap<string, Entry>): Entry | null {
    // A view that has listed its keys again has a new map.
    if (entries !== this.#entries) this.#newestFirst = [];
    this.#entries = entries;

    for (; this.#newestFirst.length > 0; this.#newestFirst.pop()) {
      const { key, createRevision } = this.#newestFirst.at(-1)!;
      const current = entries.get(key);
      if (current?.createRevision === createRevision) return current;
    }

    this.#newestFirst = [...entries.values()].sort((a, b) => b.createRevision - a.createRevision);
    return this.#newestFirst.at(-1) ?? null;
  }

  /** An old key becomes a candidate if it is written again with its lease. The leader's own writes change no order. */
  onEntry({ key, version }: Entry): void {
    if (version > 1 && key !== this.#newestFirst.at(-1)?.key) this.#newestFirst = [];
  }
}

export function electionOf(context: Context, name: string): Election {
  checkName('name', name);
  return {
    async campaign(value, options = {}) {
      const ticket = await acquire(context, { caller: 'campaign', name, value: bytesOf('value', value) }, options);
      return leadershipOf(context, ticket!);
    },
    async leader(options) {
      const call = callOptionsOf('leader', options, READ_NAMES);
      return entryOf((await findContender(name, (request) => context.backend.execute(request, call))).found);
    },
    observe(options = {}) {
      const succession = new Succession();
      return new RangeView(context, {
        range: rangeUnder(name),
        report: reporterOf(context, 'observe', name, checkNames('observe', options, BACKGROUND_NAMES)),
        signal: options.signal,
        includes: (entry) => isContender(name, entry),
        extend: (entry) => succession.onEntry(entry),
        summarize: (entries) => succession.leaderIn(entries),
        isEqual: (a, b) => a?.modRevision === b?.modRevision,
      });
    },
  };
}
