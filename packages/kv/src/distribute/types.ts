import type { LeaseTiming } from '../api/lease.ts';
import type { CallOptions } from '../backend.ts';
import type { BackgroundOptions } from '../recipes/background.ts';
import type { Ownership } from '../recipes/lock.ts';

/** Options of {@link distribute}. IDs, addresses and items have at most 1,024 bytes, and times at most 900 s. */
export interface DistributeOptions extends LeaseTiming, BackgroundOptions {
  /** The instance's ID, without `/`. It determines the instance's share, so keep it across restarts if you can. */
  readonly id: string;
  /** All items of the group, in any order. Every instance should pass the same ones. */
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
  /**
   * Fraction by which an instance's share may exceed the mean before rounding up, from 0 to 1,000. With 0, 16 items on 16
   * instances give each one item, but more items move when an instance joins or leaves. Use one value on all instances.
   *
   * @defaultValue 0.125
   */
  readonly epsilon?: number | undefined;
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

/** The result of {@link Group.status}. Its lists are sorted. */
export interface GroupStatus {
  /**
   * Whether this instance can do work. It is `false` without a lease, after `close()`, and while a newer instance has
   * its ID. It is also `false` if nothing runs here, and an item has failed here again after it ran on another
   * instance. An outage that all instances share does not affect it.
   */
  readonly ready: boolean;
  /** The items whose work runs here. Restarted work counts once it has clearly outlasted its failed attempts. */
  readonly running: readonly string[];
  /**
   * The items whose work last failed here, even if they have been adopted, or has ignored its signal for a TTL. Work that
   * keeps failing after 30 s to ten minutes is both `running` and `failing`.
   */
  readonly failing: readonly string[];
  /** The running items that are placed on another instance, which did not take or keep them. */
  readonly adopted: readonly string[];
  /** The items on this instance's list that no instance has claimed, including those that are moving or reserved. */
  readonly unclaimed: readonly string[];
}

/** This instance's membership in a group. */
export interface Group {
  /**
   * Returns the address of an item's owner from a local copy of the claims. It is `undefined` between two owners, for an
   * unknown item, and once the group is closed. It can be out of date, and the owner's work may be starting or stopping.
   */
  addressOf(item: string): string | undefined;
  /**
   * Returns the address of an item's owner like {@link Group.addressOf}, but waits while the item has no owner, or while
   * this instance is handing it over. Another instance's address can still be out of date.
   *
   * @param options - `signal` and `timeoutMs` end the wait. The timeout defaults to the store's.
   * @throws NotApplied with the code `timeout`, `aborted` or `closed`.
   */
  waitForOwner(item: string, options?: CallOptions): Promise<string>;
  /** Returns this instance's state, for a readiness check and for metrics. It sends no request. */
  status(): GroupStatus;
  /**
   * Replaces the items. Call it on every instance: while their lists differ, some items wait a TTL for a worker. Pass a
   * list that you do not control through {@link validItems}.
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
