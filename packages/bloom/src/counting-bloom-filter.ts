/**
 * A Bloom filter from which keys can be taken out again: a counter in place of every bit (Fan, Cao, Almeida, Broder,
 * "Summary Cache", 2000, §5.2). `add` counts up where `classic.ts` sets bits, `remove` counts down.
 *
 *     counters of 4 bits      0 0 3 0 1 0 0 15 …         15 is full, and stays so, since its true count is unknown
 *
 * A full counter is never counted down. So the filter never denies a key that is in, but may keep some that were
 * removed. With 4 bits that is rare: at the planned fill one counter in 10^15 is (ibid.).
 */
import {
  outOfRange,
  readFixedBytes,
  readU8,
  readU32,
  resolveOptions,
  writeFixedBytes,
  writeU8,
  writeU32,
  wrongType,
} from '@dsys/codec';
import { type HashedKey, hashedLanes, type Key } from '@dsys/hash';
import { hashBatches, type KeyBatch } from '@dsys/hash/batch';
import { answersOf } from './answers.js';
import { BloomFilter } from './bloom-filter.js';
import { checkAlike, moved } from './errors.js';
import { openSketch, sealSketch } from './format.js';
import { multiplyHigh } from './multiply-high.js';
import { MAX_BITS, MAX_HASHES, planBloomFilter, SIZING_POLICY } from './sizing.js';

const KIND = 'bloom-c';
/** Width, hashes, words of counters. */
const PARAMETER_BYTES = 6;

/** Bits of a counter, which counts up to 15 or 255. */
export type CounterBits = 4 | 8;

/** Options of `forItems`. */
export interface CountingOptions {
  /** How many distinct items it will hold at a time, from 1. */
  readonly expected: number;
  /** Chance of a wrong yes when the filter has `expected` items: above 0, below 1. */
  readonly falsePositiveRate: number;
  /** Bits of a counter. Default 4. Use 8 if the same key is added many times. */
  readonly counterBits?: CounterBits;
}

/** The parameters of a counting filter. */
export interface CountingParameters {
  /** The number of counters, a multiple of 32. Times `counterBits`, it is at most 2^32. */
  readonly counterCount: number;
  /** Counters a key, 1..64. */
  readonly hashCount: number;
  /** Default 4. */
  readonly counterBits?: CounterBits;
}

/** A counting filter as plain data: `counters` can be posted without a copy. */
export interface CountingParts {
  readonly counterBits: CounterBits;
  readonly hashCount: number;
  /** Two counters a byte where they have 4 bits, the lower half first. */
  readonly counters: Uint8Array;
}

const pair = /* @__PURE__ */ new Uint32Array(2);
/** Places of the current key. */
const places = /* @__PURE__ */ new Uint32Array(MAX_HASHES);

/** A Bloom filter with `remove`, for four or eight times the memory. */
export class CountingBloomFilter {
  readonly counterBits: CounterBits;
  readonly hashCount: number;
  /** The counters themselves, not a copy. */
  readonly counters: Uint8Array;
  /** The value of a full counter. */
  readonly #most: number;
  /** The number of groups of 32 counters. A place is found in them like a bit in the words of `classic.ts`. */
  readonly #wordCount: number;

  /**
   * Makes an empty filter for a number of items and a rate of wrong answers. Throws `RangeError` for a bad option, and
   * beyond 2^32 bits.
   */
  static forItems(options: CountingOptions): CountingBloomFilter {
    const {
      expected,
      falsePositiveRate,
      counterBits = 4,
    } = resolveOptions(
      'CountingBloomFilter.forItems',
      options,
      { expected: true, falsePositiveRate: true, counterBits: true },
      SIZING_POLICY,
    );
    const { bitCount, hashCount } = planBloomFilter({ expected, falsePositiveRate, layout: 'classic' });
    return CountingBloomFilter.create({ counterCount: bitCount, hashCount, counterBits });
  }

  /** Makes an empty filter of given parameters. Throws `RangeError` for a bad one. */
  static create(options: CountingParameters): CountingBloomFilter {
    const {
      counterCount,
      hashCount,
      counterBits = 4,
    } = resolveOptions('CountingBloomFilter.create', options, {
      counterCount: true,
      hashCount: true,
      counterBits: true,
    });
    check({ counterCount, hashCount, counterBits });
    return new CountingBloomFilter({
      counterBits,
      hashCount,
      counters: new Uint8Array((counterCount * counterBits) / 8),
    });
  }

  /**
   * Makes a filter of its parts, and works on them from then on. Throws `TypeError` or `RangeError` for invalid parts.
   */
  constructor({ counterBits, hashCount, counters }: CountingParts) {
    if (Object.prototype.toString.call(counters) !== '[object Uint8Array]')
      throw wrongType('counters', 'a Uint8Array', counters);
    check({ counterBits, hashCount, counterCount: (8 * counters.length) / counterBits });
    this.counterBits = counterBits;
    this.hashCount = hashCount;
    this.counters = counters;
    this.#most = 2 ** counterBits - 1;
    this.#wordCount = counters.length / (4 * counterBits);
  }

  /** The number of counters. */
  get counterCount(): number {
    return 32 * this.#wordCount;
  }

  /** Adds a key. A key that is added twice must be removed twice. */
  add(key: Key | HashedKey): void {
    hashedLanes(key, pair);
    this.#add(pair[0]! | 0, pair[1]! | 0);
  }

  /** Adds many keys, and returns how many there were. */
  addMany(keys: KeyBatch): number {
    return hashBatches(keys, (lanes, count) => {
      for (let i = 0; i < 2 * count; i += 2) this.#add(lanes[i]! | 0, lanes[i + 1]! | 0);
    });
  }

  /** Returns false for a key that is certainly not in. */
  has(key: Key | HashedKey): boolean {
    hashedLanes(key, pair);
    return this.#least(pair[0]! | 0, pair[1]! | 0) > 0;
  }

  /** Returns one byte a key, in order: 1 when `has` is true, else 0. */
  hasMany(keys: KeyBatch): Uint8Array<ArrayBuffer> {
    return answersOf(keys, (low, high) => this.#least(low, high) > 0);
  }

  /**
   * Removes a key that was added. Returns false, and changes nothing, for a key that is certainly not in. Remove only
   * keys that you added: if `has` is wrong about a key, removing it also removes others.
   */
  remove(key: Key | HashedKey): boolean {
    hashedLanes(key, pair);
    return this.#remove(pair[0]! | 0, pair[1]! | 0);
  }

  /** Removes many keys, and returns how many were removed. */
  removeMany(keys: KeyBatch): number {
    let removed = 0;
    hashBatches(keys, (lanes, count) => {
      for (let i = 0; i < 2 * count; i += 2) if (this.#remove(lanes[i]! | 0, lanes[i + 1]! | 0)) removed++;
    });
    return removed;
  }

  /** Adds the counts of another filter of the same parameters; counters stop at their maximum. Throws `BloomError` (`unlike-filters`). */
  merge(other: CountingBloomFilter): this {
    const ours = this.#own();
    checkAlike<CountingBloomFilter>(this, other, ['counterBits', 'counterCount', 'hashCount']);
    const theirs = other.counters;
    for (let i = 0; i < ours.length; i++) {
      const a = ours[i]!;
      const b = theirs[i]!;
      ours[i] =
        this.counterBits === 8
          ? Math.min(a + b, 255)
          : Math.min((a & 15) + (b & 15), 15) | (Math.min((a >>> 4) + (b >>> 4), 15) << 4);
    }
    return this;
  }

  /** Makes a plain filter of the current keys, in the classic layout. It takes a quarter or an eighth of the memory. */
  toBloomFilter(): BloomFilter {
    const counters = this.#own();
    const words = new Uint32Array(this.counterCount / 32);
    for (let place = 0; place < this.counterCount; place++)
      if (this.#at(counters, place) > 0) words[place >>> 5]! |= 1 << place;
    return new BloomFilter({ layout: 'classic', hashCount: this.hashCount, words });
  }

  /** Returns how many counters are full, and stay so. O(counters). */
  saturatedCount(): number {
    const counters = this.#own();
    const full = this.#most;
    let count = 0;
    for (let place = 0; place < this.counterCount; place++) if (this.#at(counters, place) === full) count++;
    return count;
  }

  /** Estimates the number of distinct keys. O(counters). */
  estimateCount(): number {
    return this.toBloomFilter().estimateCount();
  }

  /** Estimates the current chance of a wrong yes. O(counters). */
  estimateFalsePositiveRate(): number {
    return this.toBloomFilter().estimateFalsePositiveRate();
  }

  /** Removes all keys. */
  clear(): void {
    this.#own().fill(0);
  }

  /** Makes a separate filter with the same keys. */
  clone(): CountingBloomFilter {
    const { counterBits, hashCount } = this;
    return new CountingBloomFilter({ counterBits, hashCount, counters: new Uint8Array(this.#own()) });
  }

  /** The filter as plain data that shares its counters, to be posted to a worker. */
  toParts(): CountingParts {
    const { counterBits, hashCount } = this;
    return { counterBits, hashCount, counters: this.#own() };
  }

  /** Returns the stored form, for `fromBytes`. */
  toBytes(): Uint8Array<ArrayBuffer> {
    const counters = this.#own();
    return sealSketch(KIND, PARAMETER_BYTES + counters.length, (writer) => {
      writeU8(writer, this.counterBits);
      writeU8(writer, this.hashCount);
      writeU32(writer, this.counterCount / 32);
      writeFixedBytes(writer, counters, counters.length);
    });
  }

  /** Reads a filter from its stored form. Throws `DecodeError` for other bytes. */
  static fromBytes(bytes: Uint8Array): CountingBloomFilter {
    const reader = openSketch(bytes, KIND, PARAMETER_BYTES + MAX_BITS / 8);
    const counterBits = readU8(reader, 'counterBits') as CounterBits;
    const hashCount = readU8(reader, 'hashCount');
    const counterCount = 32 * readU32(reader, 'wordCount');
    try {
      check({ counterBits, hashCount, counterCount });
    } catch (error) {
      throw reader.invalid('parameters', 'those of a counting filter', (error as Error).message);
    }
    const counters = new Uint8Array(readFixedBytes(reader, 'counters', (counterCount * counterBits) / 8));
    reader.end();
    return new CountingBloomFilter({ counterBits, hashCount, counters });
  }

  #at(counters: Uint8Array, place: number): number {
    return this.counterBits === 8 ? counters[place]! : (counters[place >>> 1]! >>> ((place & 1) << 2)) & 15;
  }

  #add(low: number, high: number): void {
    const counters = this.#own();
    this.#find(low, high);
    for (let i = 0; i < this.hashCount; i++) {
      const place = places[i]!;
      if (this.#at(counters, place) === this.#most) continue;
      if (this.counterBits === 8) counters[place]!++;
      else counters[place >>> 1]! += 1 << ((place & 1) << 2);
    }
  }

  #remove(low: number, high: number): boolean {
    if (this.#least(low, high) === 0) return false;
    const counters = this.#own();
    for (let i = 0; i < this.hashCount; i++) {
      const place = places[i]!;
      const count = this.#at(counters, place);
      // If two places of a key coincide and the key was never added, its counter may be 0 the second time.
      if (count === this.#most || count === 0) continue;
      if (this.counterBits === 8) counters[place]!--;
      else counters[place >>> 1]! -= 1 << ((place & 1) << 2);
    }
    return true;
  }

  #least(low: number, high: number): number {
    const counters = this.#own();
    this.#find(low, high);
    let least = this.#most;
    for (let i = 0; i < this.hashCount && least > 0; i++) least = Math.min(least, this.#at(counters, places[i]!));
    return least;
  }

  /** The places of a hash, which are those of the classic layout: word by multiplication, bit by the lowest five. */
  #find(low: number, high: number): void {
    const wordCount = this.#wordCount;
    let a = high | 0;
    let b = low | 0;
    for (let i = 0; i < this.hashCount; i++) {
      places[i] = multiplyHigh(a, wordCount) * 32 + (a & 31);
      a = (a + b) | 0;
      b = (b + i + 1) | 0;
    }
  }

  #own(): Uint8Array {
    if (this.counters.length === 0) throw moved();
    return this.counters;
  }
}

function check({ counterCount, hashCount, counterBits }: Required<CountingParameters>): void {
  if (counterBits !== 4 && counterBits !== 8) throw outOfRange('counterBits', '4 or 8', counterBits);
  if (!(counterCount >= 32 && counterCount * counterBits <= MAX_BITS && counterCount % 32 === 0))
    throw outOfRange('counterCount', `a multiple of 32, at most 2^32 / ${counterBits}`, counterCount);
  if (!(Number.isInteger(hashCount) && hashCount >= 1 && hashCount <= MAX_HASHES))
    throw outOfRange('hashCount', `an integer from 1 to ${MAX_HASHES}`, hashCount);
}
