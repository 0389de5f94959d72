/** Watches as async iterators. */
import { outOfRange } from '@dsys/codec';
import * as shared from '@dsys/core/service/internal';
import type { CallOptions } from '../backend.ts';
import { CALL_NAMES } from '../backend-options.ts';
import type { Change, WatchRequest } from '../model.ts';
import { callOptionsOf, flagOf, positiveOf } from './arguments.ts';
import { textOf } from './bytes.ts';
import type { Context, Stream } from './context.ts';
import { Entry, entryOf } from './entry.ts';
import { rangeOf, SELECTOR_NAMES } from './requests.ts';
import { closingOnReturn, Deferred, Scope } from './scope.ts';
import type { KeySelector, WithPrevious } from './types.ts';

/** Options of {@link Kv.watch}. `timeoutMs` applies to opening the watch, and `signal` ends the iteration. */
export interface WatchOptions extends KeySelector, WithPrevious, CallOptions {
  /**
   * First revision to report. To follow a listing without a gap, pass its `revision` plus 1.
   *
   * @defaultValue the revision after the current one
   */
  readonly fromRevision?: number | undefined;
  /**
   * The only type of event to report.
   *
   * @defaultValue both types
   */
  readonly only?: 'put' | 'delete' | undefined;
}

/** A change of one key. Testing `type` narrows `entry`. */
export type WatchEvent = {
  /** The key, decoded as UTF-8. */
  readonly key: string;
  /** The key. */
  readonly keyBytes: Uint8Array;
  /** The revision of the change. The changes of one transaction share it. */
  readonly revision: number;
  /** The version before the change, if it was requested, existed and has not been compacted. */
  readonly previous: Entry | null;
} & ({ readonly type: 'put'; readonly entry: Entry } | { readonly type: 'delete'; readonly entry: null });

/**
 * The changes of some keys, in order, without gaps or duplicates. It can be iterated once. The loop ends when the
 * watcher or the store is closed, or the signal aborts, and leaving the loop closes the watcher.
 *
 * The iteration throws `Compacted` if it needs compacted history, and `WatchStalled` if it stops reading for too long.
 */
export interface Watcher extends AsyncIterable<WatchEvent> {
  /** Resolves once the watch is open. From then on, it reports every write by any client. */
  readonly ready: Promise<void>;
  /** Iterates over whole revisions instead of single events, so that you can apply each transaction atomically. */
  revisions(): AsyncIterableIterator<WatchEvent[]>;
  /** Iterates over the events. */
  [Symbol.asyncIterator](): AsyncIterableIterator<WatchEvent>;
  /** Ends the watch. */
  close(): void;
  /** Calls `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

function eventOf({ type, entry: stored, previous }: Change): WatchEvent {
  const key = textOf(stored.key);
  const entry = type === 'put' ? new Entry(stored, key) : null;
  const revision = stored.modRevision;
  return { type, key, keyBytes: stored.key, revision, entry, previous: entryOf(previous) } as WatchEvent;
}

/** Opens a stream that closes when the signal aborts. */
export async function openStream(
  { backend }: Context,
  request: WatchRequest,
  signal: AbortSignal,
  timeoutMs?: number,
): Promise<Stream> {
  const stream = await backend.watch(request, { signal, timeoutMs });
  shared.onAbort(signal, () => stream.close());
  return stream;
}

const WATCH_NAMES = { ...SELECTOR_NAMES, ...CALL_NAMES, previous: true, fromRevision: true, only: true } as const;
/** Distinguishes a watch that failed from one that the application ended, whose loop ends without an error. */
const OPEN_FAILED = 'open-failed';

export class OpenWatcher implements Watcher {
  readonly #scope: Scope;
  readonly #stream: Promise<Stream>;
  #isIterated = false;
  readonly ready: Promise<void>;

  constructor(context: Context, options: WatchOptions) {
    const range = rangeOf(options);
    callOptionsOf('watch', options, WATCH_NAMES);
    const { only, signal, timeoutMs } = options;
    if (only !== undefined && only !== 'put' && only !== 'delete') throw outOfRange('only', "'put' or 'delete'", only);

    const request: WatchRequest = {
      ...range,
      fromRevision: positiveOf('fromRevision', options.fromRevision),
      previous: flagOf('previous', options.previous),
      noPuts: only === 'delete',
      noDeletes: only === 'put',
    };

    context.closing.throwIfAborted();
    this.#scope = new Scope(context.closing, signal);
    this.#stream = openStream(context, request, this.#scope.signal, timeoutMs);

    const ready = new Deferred();
    this.ready = ready.promise;
    this.#stream.then(ready.resolve, (error: unknown) => {
      ready.reject(error);
      this.#scope.abort(OPEN_FAILED);
    });
  }

  revisions(): AsyncIterableIterator<WatchEvent[]> {
    return closingOnReturn(this.#revisions(), () => this.close());
  }

  [Symbol.asyncIterator](): AsyncIterableIterator<WatchEvent> {
    return closingOnReturn(this.#events(), () => this.close());
  }

  async *#revisions(): AsyncGenerator<WatchEvent[], void> {
    if (this.#isIterated) throw new TypeError('A watcher can be iterated only once. Call watch() again.');

    this.#isIterated = true;
    const { signal } = this.#scope;
    try {
      const stream = await this.#stream;
      for (let batch = await stream.next(); batch !== null; batch = await stream.next()) {
        let events: WatchEvent[] = [];
        for (const [i, change] of batch.changes.entries()) {
          events.push(eventOf(change));
          if (batch.changes[i + 1]?.entry.modRevision === change.entry.modRevision) continue;
          if (signal.aborted) return;
          yield events;
          events = [];
        }
      }
    } catch (error) {
      if (!signal.aborted || signal.reason === OPEN_FAILED) throw error;
    } finally {
      this.close();
    }
  }

  async *#events(): AsyncGenerator<WatchEvent, void> {
    for await (const events of this.#revisions()) {
      for (const event of events) {
        if (this.#scope.signal.aborted) return;
        yield event;
      }
    }
  }

  close(): void {
    this.#scope.abort();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
  }
}
