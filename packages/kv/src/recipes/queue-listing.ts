/** The contenders of a queue at one revision. A watch removes those that leave, and later ones are never added. */
import * as shared from '@dsys/core/service/internal';
import type { Bytes } from '../api/bytes.ts';
import { type Context, isOutage, retry } from '../api/context.ts';
import { DEFAULT_PAGE_SIZE, pagesOf } from '../api/scan.ts';
import { Scope } from '../api/scope.ts';
import { openStream } from '../api/watch.ts';
import { Compacted } from '../errors.ts';
import type { KeyValue } from '../model.ts';
import { isContender, isRecipeKey, rangeUnder } from './layout.ts';
import type { Place, Rival } from './place.ts';

/** Time after which a listing whose watch has failed is replaced. */
const RELIST_MS = 1000;

/** A name can be any bytes, so a key may have no text. */
const idOf = ({ key }: Pick<Rival, 'key'>): string => key.join();

export class QueueListing {
  /** Oldest first. */
  readonly #rivals: Rival[] = [];
  /** The contenders that are not known to have left. */
  readonly #queued = new Set<string>();
  /** All contenders before this position have left. */
  #start = 0;
  readonly #open = new Scope();
  readonly #listeners = new Set<() => void>();
  /** The oldest key that belongs to the application. */
  data: KeyValue | undefined;

  /** Lists a queue, also through outages, and follows it until `close` is called or the watch fails. */
  static read(context: Context, name: Bytes, signal: AbortSignal): Promise<QueueListing> {
    const request = { type: 'range', ...rangeUnder(name) } as const;
    const list = async (): Promise<QueueListing> => {
      const listing = new QueueListing();
      let revision = 0;
      for await (const page of pagesOf(context.backend, request, DEFAULT_PAGE_SIZE, { signal })) {
        revision = page.revision;
        for (const entry of page.entries) listing.#add(name, entry);
      }

      listing.#rivals.sort((a, b) => a.createRevision - b.createRevision);
      void listing.#follow(context, name, revision);
      return listing;
    };

    return retry(context, signal, list, (error) => {
      if (!isOutage(error) && !(error instanceof Compacted)) throw error;
    });
  }

  get isClosed(): boolean {
    return this.#open.signal.aborted;
  }

  /** Returns the oldest contender that has not left, if it is ahead of a place. */
  oldestAheadOf({ token }: Place): Rival | undefined {
    for (; this.#start < this.#rivals.length; this.#start++) {
      const rival = this.#rivals[this.#start]!;
      if (this.#queued.has(idOf(rival))) return rival.createRevision < token ? rival : undefined;
    }
    return undefined;
  }

  /** Resolves when no contender is ahead of a place, when the listing closes, or when the signal aborts. */
  async untilNoneAheadOf(place: Place, signal: AbortSignal): Promise<void> {
    const waiting = new Scope(signal, this.#open.signal);
    const check = (): void => {
      if (this.oldestAheadOf(place) === undefined) waiting.abort();
    };

    this.#listeners.add(check);
    await shared.whenAborted(waiting.signal);
    this.#listeners.delete(check);
  }

  close(): void {
    this.#open.abort();
  }

  #add(name: Bytes, entry: KeyValue): void {
    const { key, createRevision, lease } = entry;
    if (isContender(name, entry)) {
      // A copy of the key does not keep the page's values alive.
      this.#rivals.push({ key: new Uint8Array(key), createRevision, lease });
      this.#queued.add(idOf(entry));
    } else if (!isRecipeKey(entry) && createRevision < (this.data?.createRevision ?? Number.POSITIVE_INFINITY)) {
      this.data = entry;
    }
  }

  async #follow(context: Context, name: Bytes, revision: number): Promise<void> {
    const { signal } = this.#open;
    try {
      const stream = await openStream(context, { ...rangeUnder(name), fromRevision: revision + 1 }, signal);
      for (let batch = await stream.next(); batch !== null; batch = await stream.next()) {
        for (const { type, entry } of batch.changes) {
          if (type === 'delete' || !isContender(name, entry)) this.#queued.delete(idOf(entry));
        }
        for (const check of this.#listeners) check();
      }
    } catch {
      // A new listing repairs any gap. The pause bounds its cost while watches keep failing.
      await shared.pause(context.clock, RELIST_MS, signal);
    }
    this.close();
  }
}
