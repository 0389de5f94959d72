import type { KeyValue } from '../model.ts';
import { textOf } from './bytes.ts';

/**
 * One version of a key. Every read and every watch receives its own copy of the bytes.
 *
 * @example
 * ```ts
 * import { openKv } from '@dsys/kv';
 *
 * const kv = await openKv();
 * await kv.put('limits/upload', '25');
 * const entry = await kv.get('limits/upload');
 * console.log(entry?.key, entry?.json<number>(), entry?.version); // → limits/upload 25 1
 * await kv.close();
 * ```
 */
export class Entry {
  /** The key, decoded as UTF-8. Use {@link keyBytes} if your keys are not text. */
  readonly key: string;
  /** The key. */
  readonly keyBytes: Uint8Array;
  /** The value. It is empty if only keys were requested. */
  readonly value: Uint8Array;
  /** The revision that created the key. */
  readonly createRevision: number;
  /** The revision that wrote this version. */
  readonly modRevision: number;
  /** Number of writes since the key was created, starting at 1. */
  readonly version: number;
  /** The ID of the key's lease, or `0n` if it has none. */
  readonly lease: bigint;

  /**
   * Wraps a result of the byte-level API.
   *
   * @param key - The decoded key, if the caller already has it.
   */
  constructor(stored: KeyValue, key: string = textOf(stored.key)) {
    this.key = key;
    this.keyBytes = stored.key;
    this.value = stored.value;
    this.createRevision = stored.createRevision;
    this.modRevision = stored.modRevision;
    this.version = stored.version;
    this.lease = stored.lease;
  }

  /** Returns the value, decoded as UTF-8. Invalid bytes become U+FFFD. */
  text(): string {
    return textOf(this.value);
  }

  /**
   * Returns the value, parsed as JSON. The type `T` is not checked.
   *
   * @throws SyntaxError if the value is not JSON.
   */
  json<T = unknown>(): T {
    try {
      return JSON.parse(this.text()) as T;
    } catch (cause) {
      throw new SyntaxError(`The value of ${JSON.stringify(this.key)} is not JSON. Read it with text().`, { cause });
    }
  }
}

export const entryOf = (stored: KeyValue | null | undefined): Entry | null => (stored ? new Entry(stored) : null);

export const entriesOf = (stored: readonly KeyValue[]): Entry[] => stored.map((each) => new Entry(each));
