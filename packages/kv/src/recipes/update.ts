/**
 * Atomic read-modify-write of one key.
 *
 * With a compare-and-set loop per call, n concurrent calls take about n²/2 attempts. Here, the calls of one process form
 * a batch: their functions run in order on one read, and one transaction writes the result if the key is unchanged. All
 * calls of the batch take effect at that transaction, so they are linearizable.
 *
 * A batch is sent again only after the store has reported a conflict. Any error rejects its calls, so a call with an
 * unknown outcome takes effect at most once.
 */
import { outOfRange, wrongType } from '@dsys/codec';
import { OutcomeUnknown } from '@dsys/core/service';
import * as shared from '@dsys/core/service/internal';
import { callOptionsOf, checkFunction, flagOf } from '../api/arguments.ts';
import { type Bytes, bytesOf, keyOf, losslessTextOf, textOf } from '../api/bytes.ts';
import { type Context, isFull, remainingMs } from '../api/context.ts';
import { jsonOf } from '../api/json.ts';
import { wakeAt } from '../api/scope.ts';
import type { UpdateOptions } from '../api/types.ts';
import { inSteps, sendWithTtl, ttlOf } from '../api/write.ts';
import type { CallOptions } from '../backend.ts';
import { CALL_NAMES } from '../backend-options.ts';
import type { KeyValue, KvRequest, RangeResponse } from '../model.ts';

/** A key's value, or `null` if it does not exist. */
type Value = Uint8Array | null;

interface Call extends Pick<UpdateOptions, 'ttlSeconds' | 'keepTtl'> {
  readonly deadlineMs: number;
  change(current: Value): Value;
  resolve(value: Value): void;
  reject(error: unknown): void;
}

/** Runs the functions of a batch. Their results, including errors, are valid only once the transaction has succeeded. */
function evaluate(
  key: Uint8Array,
  stored: KeyValue | undefined,
  batch: ReadonlySet<Call>,
): { readonly writes: KvRequest[]; readonly ttlSeconds: number | undefined; readonly settlements: (() => void)[] } {
  let value = stored?.value ?? null;
  let keepLease = stored !== undefined && stored.lease !== 0n;
  let ttlSeconds: number | undefined;
  let writes: KvRequest[] = [];
  const settlements: (() => void)[] = [];

  for (const call of batch) {
    try {
      const next = call.change(value);
      const keepsExpiry = call.ttlSeconds === undefined || (call.keepTtl && (keepLease || ttlSeconds !== undefined));
      if (next === null || !keepsExpiry) {
        keepLease = false;
        ttlSeconds = next === null ? undefined : call.ttlSeconds;
      }
      writes = [next === null ? { type: 'delete', key } : { type: 'put', key, value: next, keepLease }];
      value = next;
      settlements.push(() => call.resolve(next));
    } catch (error) {
      settlements.push(() => call.reject(error));
    }
  }

  return { writes, ttlSeconds, settlements };
}

/** The unfinished updates of one key. */
export class UpdateQueue {
  readonly #context: Context;
  readonly #key: Uint8Array;
  readonly #calls = new Set<Call>();
  /** The calls whose transaction is in flight. */
  #sent: ReadonlySet<Call> = new Set();

  constructor(context: Context, key: Uint8Array) {
    this.#context = context;
    this.#key = key;
  }

  add(change: Call['change'], options: UpdateOptions): Promise<Value> {
    const { timeoutMs = this.#context.timeoutMs, signal, ttlSeconds, keepTtl } = options;
    const { clock } = this.#context;
    return new Promise((resolve, reject) => {
      const leavingWith =
        <T>(settle: (result: T) => void) =>
        (result: T): void => {
          this.#calls.delete(call);
          cancelTimeout();
          unsubscribe?.();
          settle(result);
        };

      const deadlineMs = clock.now() + timeoutMs;
      const call: Call = {
        deadlineMs,
        ttlSeconds,
        keepTtl,
        change,
        resolve: leavingWith(resolve),
        reject: leavingWith(reject),
      };

      const interrupt = (reason: 'timeout' | 'aborted'): void =>
        call.reject(shared.interrupted(reason, this.#sent.has(call)));
      const cancelTimeout = wakeAt(clock, deadlineMs, () => interrupt('timeout'));
      const unsubscribe = signal && shared.onAbort(signal, () => interrupt('aborted'));
      this.#calls.add(call);
    });
  }

  /** Sends batches until no call is left. `onEmpty` runs before any further call can be added. */
  async drain(onEmpty: () => void): Promise<void> {
    // Reading again after a success gives the processes that had a conflict time for their next attempt.
    let read: RangeResponse | null = null;
    while (this.#calls.size > 0) {
      const batch = new Set(this.#calls);
      const deadlineMs = [...batch].reduce((latest, call) => Math.max(latest, call.deadlineMs), 0);
      const options = { timeoutMs: remainingMs(this.#context, deadlineMs) };
      try {
        if (read === null) {
          read = await this.#context.backend.execute({ type: 'range', key: this.#key }, options);
        } else {
          read = await this.#commit(batch, read.entries[0], options);
        }
      } catch (error) {
        const failure = isFull(error) ? new OutcomeUnknown('quota-exceeded', FULL) : error;
        for (const call of batch) call.reject(failure);
        read = null;
      }
    }
    onEmpty();
  }

  /** Returns `null` on success, and the key's newer state after a conflict. */
  async #commit(batch: Set<Call>, stored: KeyValue | undefined, options: CallOptions): Promise<RangeResponse | null> {
    const key = this.#key;
    this.#sent = batch;
    const { writes, ttlSeconds, settlements } = evaluate(key, stored, batch);
    const isUnchanged = { key, field: 'modRevision', operator: '=', operand: stored?.modRevision ?? 0 } as const;
    const { succeeded, responses } = await sendWithTtl(
      this.#context,
      { type: 'txn', compare: [isUnchanged], success: writes, failure: [{ type: 'range', key }] },
      options,
      ttlSeconds,
    );
    if (!succeeded) return responses[0] as RangeResponse;

    for (const settle of settlements) settle();
    return null;
  }
}

const FULL = 'The store is full: delete keys, compact the history or raise the quota';

const nameOf = (key: Bytes): string => JSON.stringify(typeof key === 'string' ? key : textOf(key));

const UPDATE_NAMES = { ...CALL_NAMES, ttlSeconds: true, keepTtl: true } as const;

export const updateOptionsOf = (caller: string, options: UpdateOptions | undefined): UpdateOptions => ({
  ...callOptionsOf(caller, options, UPDATE_NAMES),
  ttlSeconds: ttlOf(caller, options),
  keepTtl: flagOf('keepTtl', options?.keepTtl),
});

export function update<T extends string | null>(
  context: Context,
  key: Bytes,
  change: (current: string | undefined) => T,
  options: UpdateOptions,
): Promise<T> {
  const keyBytes = keyOf('key', key);
  checkFunction('change', change);
  const ownKey = typeof key === 'string' ? key : keyBytes;
  // A batch runs the functions of many callers.
  const ownChange = shared.bindContext(change);
  const updated = inSteps(context, options, keyBytes.length, (timeoutMs) =>
    enqueue(context, ownKey, ownChange, { ...options, timeoutMs }),
  );
  return updated.then(textIn) as Promise<T>;
}

const textIn = (value: Value): string | null => value && textOf(value);

async function enqueue(
  context: Context,
  key: Bytes,
  change: (current: string | undefined) => string | null,
  options: UpdateOptions,
): Promise<Value> {
  const keyBytes = keyOf('key', key);
  if (options.signal?.aborted) throw shared.interrupted('aborted');

  const changeBytes = (current: Value): Value => {
    const next = synchronous(change(current === null ? undefined : storedTextOf(key, current)));
    if (next === null) return null;
    if (typeof next !== 'string') throw wrongType('the result of change', 'a string, or null to delete the key', next);
    return bytesOf('value', next);
  };

  const { updates, prefix } = context;
  const id = `${keyBytes.join()} ${prefix}`;
  const queue = updates.get(id) ?? new UpdateQueue(context, keyBytes);
  const written = queue.add(changeBytes, options);
  if (!updates.has(id)) {
    updates.set(id, queue);
    void queue.drain(() => updates.delete(id));
  }

  return written;
}

export function updateJson<T>(
  context: Context,
  key: Bytes,
  change: (current: T | undefined) => T,
  options: UpdateOptions,
): Promise<T> {
  checkFunction('change', change);
  const parse = (text: string): T => {
    try {
      return JSON.parse(text);
    } catch (cause) {
      throw new SyntaxError(`The value of ${nameOf(key)} is not JSON. Change it with update().`, { cause });
    }
  };
  const changeText = (text?: string): string => jsonOf(synchronous(change(text === undefined ? text : parse(text))));
  return update(context, key, changeText, options).then(parse);
}

export function increment(context: Context, key: Bytes, by: number, options: UpdateOptions): Promise<number> {
  if (typeof by !== 'number') throw wrongType('by', 'a number', by);
  if (!Number.isSafeInteger(by)) throw outOfRange('by', 'a safe integer', by);

  const add = (text = '0'): string => {
    const current = Number(text);
    if (!/^-?\d+$/.test(text.trim()) || !Number.isSafeInteger(current)) {
      throw new TypeError(`The value of ${nameOf(key)} is not a safe integer. Delete the key, or use another one.`);
    }
    if (!Number.isSafeInteger(current + by)) {
      throw outOfRange(`the counter ${nameOf(key)}`, 'a safe integer', current + by);
    }
    return String(current + by);
  };

  return update(context, key, add, options).then(Number);
}

/** Decoding replaces invalid bytes, so writing the text back would damage a binary value. */
function storedTextOf(key: Bytes, value: Uint8Array): string {
  const text = losslessTextOf(value);
  if (text === null) {
    throw new TypeError(`The value of ${nameOf(key)} is not UTF-8. Change it with compareAndSet().`);
  }
  return text;
}

/** `JSON.stringify` would store a promise as `{}`. */
function synchronous<T>(result: T): T {
  if (typeof (result as PromiseLike<unknown> | null)?.then !== 'function') return result;
  Promise.resolve(result).catch(() => undefined);
  throw new TypeError('change must be synchronous, but returned a promise. For asynchronous work, use withLock().');
}
