/** A local copy of a range: it lists the keys, watches from that revision, and lists again if the watch fails. */
import { spacedHex } from '@dsys/codec';
import { NotApplied } from '@dsys/core/service';
import * as shared from '@dsys/core/service/internal';
import { losslessTextOf } from '../api/bytes.ts';
import { type Context, retry } from '../api/context.ts';
import { Entry } from '../api/entry.ts';
import { DEFAULT_PAGE_SIZE, pagesOf } from '../api/scan.ts';
import { closingOnReturn, Deferred, Scope } from '../api/scope.ts';
import { openStream } from '../api/watch.ts';
import { closeWhenCollected } from '../driver/finalizer.ts';
import { Compacted, WatchStalled } from '../errors.ts';
import type { KeyRange, KeyValue } from '../model.ts';

/**
 * A value that follows the store in the background, through outages and compactions. While the store is unreachable, it
 * keeps the last known value. All readers share that value, so it is frozen.
 *
 * A `for await` loop receives the current value, and then the latest one after each change. A slow loop skips values.
 * The loop ends when the view or the store is closed. Leaving a loop does not affect the view or its other loops. A view
 * that is never closed frees its watch when it is garbage-collected.
 */
export interface LiveView<T> extends AsyncIterable<T> {
  /** Resolves once the first value has been read. It rejects if the view is closed before that. */
  readonly ready: Promise<void>;
  /** The latest known value. Reading it throws until `ready` has resolved. */
  readonly current: T;
  /** Iterates over the values. */
  [Symbol.asyncIterator](): AsyncIterableIterator<T>;
  /** Stops following the store. */
  close(): void;
  /** Calls `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

export interface ViewDefinition<T> {
  readonly range: KeyRange;
  readonly signal: AbortSignal | undefined;
  /** Whether to list the keys again after a lost connection, instead of resuming the watch. */
  readonly listsOnReconnect?: boolean;
  report(error: unknown): void;
  includes(entry: KeyValue): boolean;
  /** Receives each new entry before it is frozen, and may add fields to it. */
  extend?(entry: Entry): void;
  /** Called before the view applies a deletion that is the only change of its revision. Loops can skip that revision. */
  onSingleDeletion?(key: string): void;
  summarize(entries: ReadonlyMap<string, Entry>): T;
  /** Without it, every change counts, and `summarize` runs only when the value is read. */
  isEqual?(a: T, b: T): boolean;
}

const MAX_REPORTED_KEY_BYTES = 64;

interface ViewState<T> {
  /** It is updated in place. */
  readonly entries: ReadonlyMap<string, Entry>;
  readonly revision: number;
  summary?: { readonly value: T };
}

/** The object that the application holds. Only a waiting loop makes the background work refer to it. */
export class RangeView<T> implements LiveView<T> {
  readonly #follower: Follower<T>;
  readonly ready: Promise<void>;

  constructor(context: Context, definition: ViewDefinition<T>) {
    this.#follower = new Follower(context, definition);
    this.ready = this.#follower.ready;
    // Until then, the application may hold only the promise.
    this.ready.then(
      () => closeWhenCollected(this, this.#follower),
      () => undefined,
    );
  }

  protected get state(): ViewState<T> {
    return this.#follower.state;
  }

  get current(): T {
    return this.#follower.current;
  }

  [Symbol.asyncIterator](): AsyncIterableIterator<T> {
    const loop = { isLeft: false };
    return closingOnReturn(this.#values(loop), () => {
      loop.isLeft = true;
      this.#follower.wakeLoops();
    });
  }

  async *#values(loop: { readonly isLeft: boolean }): AsyncGenerator<T, void> {
    for (let seen: unknown; !loop.isLeft && !this.#follower.isClosed;) {
      const { latest, changed } = this.#follower;
      if (latest === seen) {
        await changed.promise;
      } else {
        seen = latest;
        yield this.current;
      }
    }
  }

  close(): void {
    this.#follower.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
  }
}

/** The background work of a view. */
class Follower<T> {
  readonly #context: Context;
  readonly #definition: ViewDefinition<T>;
  readonly #scope: Scope;
  readonly #loaded = new Deferred();
  changed = new Deferred();
  latest: ViewState<T> | undefined;
  readonly ready: Promise<void> = this.#loaded.promise;

  constructor(context: Context, definition: ViewDefinition<T>) {
    context.closing.throwIfAborted();
    this.#context = context;
    this.#definition = definition;
    this.#scope = new Scope(context.closing, definition.signal);

    const { signal } = this.#scope;
    shared.onAbort(signal, () => {
      this.#loaded.reject(new NotApplied('closed', 'The view was closed before it had a value.'));
      this.changed.resolve();
    });

    const onFailure = (error: unknown): void => {
      if (!(error instanceof Compacted || error instanceof WatchStalled)) definition.report(error);
    };

    const follow = async (): Promise<void> => {
      do {
        await this.#follow();
      } while (definition.listsOnReconnect && !signal.aborted);
    };

    retry(context, signal, follow, onFailure).catch((error: unknown) => {
      if (!signal.aborted) definition.report(error);
      this.close();
    });
  }

  get isClosed(): boolean {
    return this.#scope.signal.aborted;
  }

  get state(): ViewState<T> {
    if (this.latest === undefined) throw new TypeError('The view has no value yet. Await its `ready` promise first.');
    return this.latest;
  }

  get current(): T {
    const { state } = this;
    state.summary ??= { value: this.#definition.summarize(state.entries) };
    return state.summary.value;
  }

  wakeLoops(): void {
    this.changed.resolve();
    this.changed = new Deferred();
  }

  close(): void {
    this.#scope.abort();
  }

  async #follow(): Promise<void> {
    const { range, includes, extend, listsOnReconnect, onSingleDeletion } = this.#definition;
    const scope = new Scope(this.#scope.signal);
    const { signal } = scope;
    const entries = new Map<string, Entry>();
    const binaryKeys: Uint8Array[] = [];

    const add = (stored: KeyValue, isNew: boolean): void => {
      const key = losslessTextOf(stored.key);
      if (key === null) {
        if (isNew) binaryKeys.push(stored.key);
        return;
      }
      const entry = new Entry(stored, key);
      extend?.(entry);
      entries.set(key, Object.freeze(entry));
    };

    try {
      let revision = 0;
      for await (const page of pagesOf(this.#context.backend, { type: 'range', ...range }, DEFAULT_PAGE_SIZE, {
        signal,
      })) {
        revision = page.revision;
        for (const entry of page.entries) if (includes(entry)) add(entry, true);
      }

      this.#publish({ entries, revision });
      this.#reportBinaryKeys(binaryKeys.splice(0));

      const request = { ...range, fromRevision: revision + 1, endsOnReconnect: listsOnReconnect };
      const stream = await openStream(this.#context, request, signal);
      for (let batch = await stream.next(); batch !== null; batch = await stream.next()) {
        const { changes } = batch;
        for (const [i, { type, entry }] of changes.entries()) {
          if (type === 'put' && includes(entry)) {
            add(entry, entry.version === 1);
          } else {
            const key = losslessTextOf(entry.key);
            if (key === null) continue;
            const isSingle = [i - 1, i + 1].every((other) => changes[other]?.entry.modRevision !== entry.modRevision);
            if (isSingle) onSingleDeletion?.(key);
            entries.delete(key);
          }
        }
        this.#publish({ entries, revision: batch.revision });
        this.#reportBinaryKeys(binaryKeys.splice(0));
      }
    } finally {
      scope.abort();
    }
  }

  #reportBinaryKeys(keys: readonly Uint8Array[]): void {
    if (keys.length === 0) return;
    const example = spacedHex(keys[0]!.subarray(0, MAX_REPORTED_KEY_BYTES));
    const problem = `The view leaves out keys that are not UTF-8 (${keys.length} found, the first with the bytes ${example}).`;
    this.#definition.report(new TypeError(`${problem} Read them with scan() and watch(), which have keyBytes.`));
  }

  #publish(state: ViewState<T>): void {
    const { summarize, isEqual } = this.#definition;
    if (isEqual !== undefined) {
      state.summary = { value: summarize(state.entries) };
      if (this.latest !== undefined && isEqual(this.current, state.summary.value)) return;
    }
    this.latest = state;
    this.#loaded.resolve();
    this.wakeLoops();
  }
}
