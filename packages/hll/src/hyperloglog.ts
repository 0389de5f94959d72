import type { HashedKey, Key } from '@dsys/hash';
import { deferKey, flushKeys, hashBatches, type KeyBatch } from '@dsys/hash/batch';
import {
  CoreHyperLogLog,
  checkPrecision,
  foreign,
  type HyperLogLogOptions,
  type MadeOfParts,
} from './core-hyperloglog.js';
import { outOfRange, resolveOptions } from './errors.js';
import { decodeParts, encodeParts } from './hll-bytes.js';
import { IMPROVED_ERROR } from './improved.js';
import { insertBatch } from './kernel.js';
import { copyParts, insert, lower, type Parts, registersOf } from './parts.js';
import { registerValues } from './registers.js';
import { LEAST_PRECISION, MOST_PRECISION } from './small.js';

/**
 * Counts distinct items in a few kilobytes, for any number of items. Up to 32 items, it keeps their hashes, and the
 * count is exact. For more it keeps 32 bits of each, with an error of at most one in 100,000. Then it has registers of
 * six bits, and its standard error is 0.83 / √(2^precision) for a stream, 1.04 / √(2^precision) once it has been
 * merged. Memory grows up to 0.75 · 2^precision bytes. The same items give the same state in any order.
 */
export class HyperLogLog extends CoreHyperLogLog {
  /** Creates an empty sketch. Throws `RangeError` for an invalid option value, and warns about unknown options. */
  static override create<S extends CoreHyperLogLog>(this: MadeOfParts<S>, options: HyperLogLogOptions = {}): S {
    resolveOptions(
      'HyperLogLog.create',
      options,
      { precision: true, hash: true },
      { suggestions: { p: 'precision', lgK: 'precision', log2m: 'precision' } },
    );
    // biome-ignore lint/complexity/noThisInStatic: `super` passes the subclass on as `this`.
    return super.create<S>(options);
  }

  /**
   * Makes the smallest sketch whose standard error is at most `error`, also after a merge. `error` is 0.0021..1; 0.01
   * is one per cent.
   */
  static forError(options: { error: number }): HyperLogLog {
    const { error } = resolveOptions('HyperLogLog.forError', options, { error: true });
    const precision = Math.max(LEAST_PRECISION, Math.ceil(2 * Math.log2(IMPROVED_ERROR / error)));
    if (!(error < 1) || precision > MOST_PRECISION) throw outOfRange('error', '0.00203..1', error);
    return HyperLogLog.create({ precision });
  }

  /**
   * Reads the output of `toBytes`. Throws `DecodeError` for other bytes. With `view`, dense registers are used in
   * place. The first change copies them, so your bytes are never changed.
   */
  static fromBytes(bytes: Uint8Array, options: { view?: boolean } = {}): HyperLogLog {
    const { view = false } = resolveOptions('HyperLogLog.fromBytes', options, { view: true });
    return new HyperLogLog(decodeParts(bytes, view));
  }

  /** Whether this sketch hashes keys itself. */
  readonly #hashes: boolean = super.parts.hash === 'xxh64';

  /** @internal The state, with all waiting keys in it. */
  override get parts(): Parts {
    flushKeys(this);
    return super.parts;
  }

  /**
   * Counts a key. A short string may wait, to be hashed together with those that follow, until the sketch is read in any
   * way. O(1).
   */
  override add(key: Key | HashedKey): void {
    if (typeof key === 'string' && this.#hashes && deferKey(this, key)) return;
    this.addIfNew(key);
  }

  /** @internal */
  takeHashes(lanes: Uint32Array, count: number): void {
    insertBatch(super.parts, lanes, count);
  }

  /**
   * Counts many keys: an iterable, a 64-bit column, or packed keys; up to four times as fast as one by one. Returns how many
   * keys there were, repeated ones included.
   */
  addMany(keys: KeyBatch): number {
    const { parts } = this;
    if (parts.hash !== 'xxh64') throw foreign('keys', 'addHash');
    return hashBatches(keys, (lanes, count) => insertBatch(parts, lanes, count));
  }

  /** Counts an item by your own 64-bit hash, given in two halves. The sketch must be made with `hash: 'other'`. */
  addHash(low: number, high: number): boolean {
    if (this.parts.hash !== 'other') throw foreign('hashes', 'add');
    return insert(this.parts, low, high);
  }

  /** The current size of the state in bytes. */
  get memoryBytes(): number {
    const { hashes, tokens, registers } = this.parts;
    return (hashes?.lanes ?? tokens?.table ?? registers!.bytes).byteLength;
  }

  /** Makes a smaller copy, as if it had been made with this precision, 4..precision. The copy has no martingale. */
  fold(precision: number): HyperLogLog {
    checkPrecision(precision);
    if (precision > this.precision) throw outOfRange('precision', `4..${this.precision} here`, precision);
    const copied = copyParts(this.parts);
    lower(copied, precision);
    return new HyperLogLog(copied);
  }

  /** Returns the 2^precision registers of a dense sketch of the same items, one byte each. */
  registers(): Uint8Array<ArrayBuffer> {
    return registerValues(registersOf(this.parts));
  }

  /** Returns the stored form, which is equal for equal states. The README has its layout, which never changes. */
  toBytes(): Uint8Array<ArrayBuffer> {
    return encodeParts(this.parts);
  }
}
