/**
 * Lets the waiters of one store share the reads of a long queue.
 *
 * The store has no index by create revision, so a search for a predecessor scans the whole queue. If every waiter did
 * that, the cost would be quadratic. Only a few waiters per name therefore search. The others form a *crowd*, in which
 * each waits in memory for those with lower tokens, and only the first one reads the store.
 *
 * That waiter lists the queue, unless a listing has started since it joined. The listing has every contender that can
 * still be ahead of it, because later keys have higher create revisions. So the waiter is first if all earlier contenders
 * of the listing have left, and a read after that still finds its own key. The next waiter continues with the same listing.
 */
import * as shared from '@dsys/core/service/internal';
import type { Bytes } from '../api/bytes.ts';
import type { Context } from '../api/context.ts';
import { Scope } from '../api/scope.ts';
import { confirmPlace, type Place, type Waiter, withinTtl } from './place.ts';
import { QueueListing } from './queue-listing.ts';

/** Number of waiters per store and name that search the queue themselves. For so few, a listing costs more. */
const MAX_SEARCHERS = 16;

/** A waiter in a crowd's list, which is sorted by token. */
interface Link {
  readonly token: number;
  /** Aborts when no waiter of the crowd is ahead, or when this one gives up. */
  readonly turn: Scope;
  previous: Link | null;
  next: Link | null;
}

export class Crowd {
  readonly #context: Context;
  readonly #name: Bytes;
  #last: Link | null = null;
  #arrivals = 0;
  #listing: QueueListing | null = null;
  /** The number of waiters that had arrived when the listing started. */
  #listedArrivals = 0;
  /** The number of this store's waiters for the name, including those that search. */
  waiters = 0;

  constructor(context: Context, name: Bytes) {
    this.#context = context;
    this.#name = name;
  }

  /** Resolves with a revision at which a linearizable read found that the place was the first. */
  async untilFirst(waiter: Waiter, place: Place): Promise<number> {
    const arrival = ++this.#arrivals;
    const link = this.#insert(place.token, waiter.signal);
    try {
      if (link.previous !== null) {
        waiter.onWait?.();
        await shared.whenAborted(link.turn.signal);
      }

      return await this.#outlastRivals(waiter, place, arrival);
    } finally {
      this.#remove(link);
    }
  }

  async #outlastRivals(waiter: Waiter, place: Place, arrival: number): Promise<number> {
    const context = this.#context;
    for (;;) {
      const listing = await this.#listingSince(arrival, waiter.signal);
      const { data } = listing;
      if (data !== undefined && data.createRevision < place.token) waiter.checkKeys?.([data]);

      if (listing.oldestAheadOf(place) !== undefined) {
        waiter.onWait?.();
        await withinTtl(context, place.lease, waiter.signal, (stop) => listing.untilNoneAheadOf(place, stop));
      }

      const rival = listing.oldestAheadOf(place);
      const { isRivalQueued, revision } = await confirmPlace(context, waiter, place, rival);
      if (rival === undefined) return revision;

      // The watch has not reported this departure, so it may have stalled.
      if (!isRivalQueued) listing.close();
    }
  }

  /** Returns an open listing that started after a waiter's arrival. */
  async #listingSince(arrival: number, signal: AbortSignal): Promise<QueueListing> {
    if (this.#listing?.isClosed === false && arrival <= this.#listedArrivals) return this.#listing;

    const arrivals = this.#arrivals;
    const listing = await QueueListing.read(this.#context, this.#name, signal);
    this.#listing?.close();
    this.#listing = listing;
    this.#listedArrivals = arrivals;
    return listing;
  }

  /** Responses can arrive out of order, and a waiter must never wait for one that is behind it in the queue. */
  #insert(token: number, signal: AbortSignal): Link {
    const link: Link = { token, turn: new Scope(signal), previous: this.#last, next: null };
    while (link.previous !== null && link.previous.token > token) {
      link.next = link.previous;
      link.previous = link.previous.previous;
    }
    this.#connect(link.previous, link);
    this.#connect(link, link.next);
    return link;
  }

  #remove({ turn, previous, next }: Link): void {
    turn.abort();
    this.#connect(previous, next);
    if (previous === null) next?.turn.abort();
    if (this.#last === null) this.#listing?.close();
  }

  #connect(previous: Link | null, next: Link | null): void {
    if (previous !== null) previous.next = next;
    if (next === null) {
      this.#last = previous;
    } else {
      next.previous = previous;
    }
  }
}

/** Counts a waiter while `wait` runs. `wait` receives the crowd if enough other waiters already search the queue. */
export async function asWaiter<T>(
  context: Context,
  name: Bytes,
  wait: (crowd: Crowd | undefined) => Promise<T>,
): Promise<T> {
  const { crowds, prefix } = context;
  // Namespaces have separate crowds, because a listing's keys are relative to its namespace.
  const id = JSON.stringify([prefix, name]);
  const crowd = crowds.get(id) ?? new Crowd(context, name);
  crowds.set(id, crowd);
  crowd.waiters++;
  try {
    return await wait(crowd.waiters > MAX_SEARCHERS ? crowd : undefined);
  } finally {
    crowd.waiters--;
    if (crowd.waiters === 0) crowds.delete(id);
  }
}
