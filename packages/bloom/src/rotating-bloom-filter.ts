/**
 * Rotating Bloom filters. Keys are added to the newest of several equal generations and looked up in all of them. `rotate` clears the oldest generation and makes it the newest. Chang, Feng and Li ("Approximate caches for packet classification", 2004) describe this with two generations.
 *
 *     add ─▸ ▓▓░░ │ ▓▓▓▓ │ ▓▓▓▓ ─▸ emptied by the next rotate()
 *            newest        oldest
 *
 * The filter has no clock. Call `rotate` by your own clock, or after a number of keys.
 */
import { type BytesJson, fromBytesJson, outOfRange, readU8, resolveOptions, toBytesJson, writeU8 } from '@dsys/codec';
import { type HashedKey, hashedLanes, type Key } from '@dsys/hash';
import { hashBatches, type KeyBatch } from '@dsys/hash/batch';
import { answersOf } from './answers.js';
import { insert, insertAll, isIn } from './bits.js';
import { BloomFilter, filterBytes, readFilter, writeFilter } from './bloom-filter.js';
import type { BloomFilterParts } from './core-bloom-filter.js';
import { checkAlike } from './errors.js';
import { MAX_PAYLOAD_BYTES, openSketch, sealSketch } from './format.js';
import { checkRate, resizeRemedy } from './rate-check.js';
import { computePlan, type ItemOptions, SIZING_POLICY } from './sizing.js';

const KIND = 'bloom-r';
const MAX_GENERATIONS = 255;

/** Options for {@link RotatingBloomFilter.forItems}. */
export interface RotatingOptions extends ItemOptions {
  /** Number of distinct items added between two rotations, at least 1. */
  readonly expected: number;
  /** Target false positive rate when every generation has `expected` items. */
  readonly falsePositiveRate: number;
  /**
   * Number of generations, 2 to 255. More generations make expiry more precise, but each adds a lookup.
   *
   * @defaultValue 2
   */
  readonly generations?: number;
}

/** A rotating filter as plain data, the newest generation first. */
export interface RotatingParts {
  /** The generations, newest first. */
  readonly generations: readonly BloomFilterParts[];
}

const pair = /* @__PURE__ */ new Uint32Array(2);

/**
 * A Bloom filter in which old keys expire. A key survives `generations − 1` rotations and is dropped by the next. The
 * filter has no clock: call `rotate` from a timer, or after a number of keys.
 *
 * @example
 * ```ts
 * import { RotatingBloomFilter } from '@dsys/bloom';
 *
 * const recent = RotatingBloomFilter.forItems({ expected: 100_000, falsePositiveRate: 0.01 });
 * recent.add('event:1');
 * recent.rotate();
 * console.log(recent.has('event:1')); // true
 * recent.rotate();
 * console.log(recent.has('event:1')); // false
 * ```
 */
export class RotatingBloomFilter {
  /** The generations, the newest first. All have the same parameters. */
  readonly #generations: BloomFilter[];

  /** Creates an empty filter sized for `expected` items per generation. Throws `RangeError` for an invalid option. */
  static forItems(options: RotatingOptions): RotatingBloomFilter {
    const {
      generations = 2,
      falsePositiveRate: wanted,
      ...items
    } = resolveOptions(
      'RotatingBloomFilter.forItems',
      options,
      { expected: true, falsePositiveRate: true, layout: true, generations: true },
      SIZING_POLICY,
    );
    checkGenerations(generations);
    // With a false positive rate of p in each of g generations, the overall rate is 1 − (1 − p)^g. Solve for p.
    const falsePositiveRate = wanted > 0 && wanted < 1 ? -Math.expm1(Math.log1p(-wanted) / generations) : wanted;
    const plan = computePlan({ ...items, falsePositiveRate });
    checkRate(plan, { ...items, falsePositiveRate }, () => resizeRemedy(plan, 'expected'));
    const empty = (): BloomFilterParts => ({ ...plan, words: new Uint32Array(plan.bitCount / 32) });
    return new RotatingBloomFilter({ generations: Array.from({ length: generations }, empty) });
  }

  /**
   * Creates a filter that uses the given parts without copying their words. Throws `TypeError` or `RangeError` for
   * invalid parts.
   */
  constructor({ generations }: RotatingParts) {
    checkGenerations(generations.length);
    this.#generations = generations.map((parts) => new BloomFilter(parts));
    for (const other of this.#generations) checkAlike(this.#newest, other, ['layout', 'bitCount', 'hashCount']);
  }

  /** The number of generations. */
  get generations(): number {
    return this.#generations.length;
  }

  /** The total size of all generations in bits. */
  get bitCount(): number {
    return this.generations * this.#newest.bitCount;
  }

  /** Clears the oldest generation and makes it the newest. Keys that were only in that generation expire. */
  rotate(): void {
    const oldest = this.#generations.pop()!;
    oldest.clear();
    this.#generations.unshift(oldest);
  }

  /** Adds a key to the newest generation, even if an older one already contains it. */
  add(key: Key | HashedKey): void {
    this.#newest.add(key);
  }

  /** Adds a key. Returns true if it was definitely absent from all generations. */
  addIfNew(key: Key | HashedKey): boolean {
    hashedLanes(key, pair);
    const isNew = !this.#isIn(pair[0]! | 0, pair[1]! | 0);
    insert(this.#newest.words, this.#newest, pair[0]! | 0, pair[1]! | 0);
    return isNew;
  }

  /** Adds a batch of keys, and returns the batch size. */
  addMany(keys: KeyBatch): number {
    return hashBatches(keys, (lanes, count) => insertAll(this.#newest.words, this.#newest, lanes, count));
  }

  /** Returns false for a key that was definitely not added within the last `generations` rotations. */
  has(key: Key | HashedKey): boolean {
    hashedLanes(key, pair);
    return this.#isIn(pair[0]! | 0, pair[1]! | 0);
  }

  /** Returns one byte per key, in order: 1 if `has` is true, otherwise 0. */
  hasMany(keys: KeyBatch): Uint8Array<ArrayBuffer> {
    return answersOf(keys, (low, high) => this.#isIn(low, high));
  }

  /**
   * Merges another filter into this one, generation by generation. Both filters should be rotated on the same schedule.
   * Throws `BloomError` (`unlike-filters`) if the parameters differ.
   */
  merge(other: RotatingBloomFilter): this {
    checkAlike<RotatingBloomFilter>(this, other, ['generations']);
    checkAlike(this.#newest, other.#newest, ['layout', 'bitCount', 'hashCount']);
    for (const [i, generation] of this.#generations.entries()) generation.merge(other.#generations[i]!);
    return this;
  }

  /**
   * Estimates the number of distinct keys in each generation, the newest first. It helps to decide when to rotate.
   * O(bits).
   */
  estimateCounts(): number[] {
    return this.#generations.map((generation) => generation.estimateCount());
  }

  /** Estimates the current false positive rate. O(bits). */
  estimateFalsePositiveRate(): number {
    return 1 - this.#generations.reduce((no, generation) => no * (1 - generation.estimateFalsePositiveRate()), 1);
  }

  /** Removes all keys. */
  clear(): void {
    for (const generation of this.#generations) generation.clear();
  }

  /** Returns an independent copy. */
  clone(): RotatingBloomFilter {
    return RotatingBloomFilter.fromBytes(this.toBytes());
  }

  /** The filter as plain data that shares its words, for transfer to a worker. */
  toParts(): RotatingParts {
    return { generations: this.#generations.map((generation) => generation.toParts()) };
  }

  /** Serializes the filter for `fromBytes`. */
  toBytes(): Uint8Array<ArrayBuffer> {
    const { generations } = this.toParts();
    const byteCount = generations.reduce((sum, parts) => sum + filterBytes(parts), 1);
    return sealSketch(KIND, byteCount, (writer) => {
      writeU8(writer, generations.length);
      for (const parts of generations) writeFilter(writer, parts);
    });
  }

  /** Restores a filter from the output of `toBytes`. Throws `DecodeError` for invalid bytes. */
  static fromBytes(bytes: Uint8Array): RotatingBloomFilter {
    const reader = openSketch(bytes, KIND, MAX_PAYLOAD_BYTES);
    const count = readU8(reader, 'generations');
    if (count < 2) throw reader.invalid('generations', `2..${MAX_GENERATIONS}`, count);
    const generations: BloomFilterParts[] = [];
    for (let i = 0; i < count; i++) generations.push(readFilter(reader));
    reader.end();
    try {
      return new RotatingBloomFilter({ generations });
    } catch (error) {
      throw reader.invalid('generations', 'filters with the same parameters', (error as Error).message);
    }
  }

  get #newest(): BloomFilter {
    return this.#generations[0]!;
  }

  #isIn(low: number, high: number): boolean {
    for (const generation of this.#generations) if (isIn(generation.words, generation, low, high)) return true;
    return false;
  }

  /** Returns plain data for `JSON.stringify`, which `fromJSON` restores without loss. */
  toJSON(): BytesJson {
    return toBytesJson('dsys-rotating-bloom', this.toBytes());
  }

  /** Restores the parsed output of `toJSON`. Throws `TypeError` for other JSON, and `DecodeError` for invalid contents. */
  static fromJSON(json: BytesJson): RotatingBloomFilter {
    return RotatingBloomFilter.fromBytes(fromBytesJson('dsys-rotating-bloom', json));
  }
}

function checkGenerations(generations: number): void {
  if (!(Number.isInteger(generations) && generations >= 2 && generations <= MAX_GENERATIONS))
    throw outOfRange('generations', `an integer from 2 to ${MAX_GENERATIONS}`, generations);
}
