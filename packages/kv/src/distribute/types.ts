import type { LeaseTiming } from '../api/lease.js';
import type { BackgroundOptions } from '../recipes/background.js';
import type { Ownership } from '../recipes/lock.js';

/** Options of {@link distribute}. IDs, addresses and items have at most 1,024 bytes, and times at most 900 s. */
export interface DistributeOptions extends LeaseTiming, BackgroundOptions {
  /** The instance's ID, without `/`. It determines the instance's share, so keep it across restarts if you can. */
  readonly id: string;
  /** All items of the group, in any order. Every instance must pass the same ones. */
  readonly items: Iterable<string>;
  /**
   * The text that {@link Group.addressOf} returns for this instance's items, such as its URL.
   *
   * @defaultValue the `id`
   */
  readonly address?: string | undefined;
  /**
   * Time for which a closed instance's share stays reserved for its ID, in whole seconds. Those items have no worker
   * until the instance has restarted or the time has passed.
   *
   * @defaultValue 0, which hands them over at once
   */
  readonly graceSeconds?: number | undefined;
}

/** The ownership of one item. Its `token` is higher for every later owner of that item. */
export interface Assignment extends Ownership {
  /** The item to work on. */
  readonly item: string;
  /**
   * Aborts when the work must stop. Its reason is a `LeaseEnded`. With the code `released` or `closed`, this is a
   * handover: the `guard` holds until the work returns, so it can still save its state.
   */
  readonly signal: AbortSignal;
  /** Resolves once the signal has aborted. Await it in work that has no loop of its own. */
  readonly stopped: Promise<void>;
}

/** This instance's membership in a group. */
export interface Group {
  /**
   * Returns the address of an item's owner from a local copy of the claims. It is `undefined` between two owners, for an
   * unknown item, and once the group is closed. It can be out of date, and the owner's work may be starting or stopping.
   */
  addressOf(item: string): string | undefined;
  /**
   * Replaces the items. Call it on every instance: while their lists differ, some items may have no worker.
   *
   * @throws TypeError or RangeError if an item is invalid. The previous list then stays in effect.
   */
  setItems(items: Iterable<string>): void;
  /**
   * Aborts all signals, hands each item over once its work has returned, and then resolves. It never rejects. The work
   * must not await it, because each would wait for the other.
   */
  close(): Promise<void>;
  /** Calls `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}
