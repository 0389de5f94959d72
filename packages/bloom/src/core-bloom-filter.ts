import { outOfRange, wrongType } from '@dsys/codec';
import { type HashedKey, hashedLanes, type Key } from '@dsys/hash';
import { insertAnywhere, isAnywhere } from './classic.js';
import { checkAlike, moved } from './errors.js';
import { countBits } from './popcount.js';
import {
  type BloomLayout,
  type BloomParameters,
  checkParameters,
  computePlan,
  type ItemOptions,
  type LooseParameters,
} from './sizing.js';
import { insertIntoBlock, isInBlock, rateOfBlocks } from './split-block.js';

/** A filter as plain data that can be posted to a worker: see `toParts()`. `new BloomFilter(parts)` is a filter again. */
export interface BloomFilterParts {
  readonly layout: BloomLayout;
  readonly hashCount: number;
  /** The bits, 32 a word, the lowest first. A block of the split-block layout has 8 words. */
  readonly words: Uint32Array;
}

/**
 * A class whose instances are made of parts. With it, a factory returns an instance of the class that it was called on.
 */
export type MadeOfParts<F> = new (parts: BloomFilterParts) => F;

/**
 * The lanes of the current key. They are passed on as int32. As uint32, half of all would be boxed wherever a call is
 * not inlined, which took 40 ns.
 */
const pair = /* @__PURE__ */ new Uint32Array(2);

/**
 * A set that answers "certainly not" or "probably": for a key that was added, `has` is always true; for another, it is
 * wrongly true with a chance that you choose. Keys are strings, bytes, integers and other numbers, or the result of
 * `hash(key)` of `@dsys/hash`. The keys '42' and 42 differ.
 */
export class CoreBloomFilter implements BloomParameters {
  readonly layout: BloomLayout;
  readonly hashCount: number;
  readonly #words: Uint32Array;
  /** @internal Whether only the filter has the words. Otherwise its keys may not wait. */
  protected isAlone = false;

  /**
   * Makes an empty filter for a number of items and a rate of wrong answers. Throws `RangeError` for a bad option, and
   * beyond 2^32 bits.
   */
  static forItems<F extends CoreBloomFilter>(this: MadeOfParts<F>, options: ItemOptions): F {
    return CoreBloomFilter.#alone(new this(emptyParts(computePlan(options))));
  }

  /** Makes an empty filter of given parameters. Throws `RangeError` for a bad one. */
  static create<F extends CoreBloomFilter>(this: MadeOfParts<F>, parameters: LooseParameters | BloomParameters): F {
    return CoreBloomFilter.#alone(new this(emptyParts(checkParameters(parameters))));
  }

  /**
   * Makes a filter of its parts, and works on them from then on. Throws `TypeError` or `RangeError` for invalid parts.
   */
  constructor({ layout, hashCount, words }: BloomFilterParts) {
    if (Object.prototype.toString.call(words) !== '[object Uint32Array]')
      throw wrongType('words', 'a Uint32Array', words);
    checkParameters({ layout, hashCount, bitCount: 32 * words.length } as BloomParameters);
    this.layout = layout;
    this.hashCount = hashCount;
    this.#words = words;
  }

  /** The bits themselves, not a copy. Changing them changes the filter. */
  get words(): Uint32Array {
    this.settle();
    this.isAlone = false;
    return this.#words;
  }

  /** The size of the filter in bits. */
  get bitCount(): number {
    return 32 * this.#words.length;
  }

  /** Adds a key. */
  add(key: Key | HashedKey): void {
    hashedLanes(key, pair);
    this.#insertLast();
  }

  /**
   * Adds a key unless it is in already. Returns true if the key was certainly new. One call answers "have I seen
   * this?".
   */
  addIfNew(key: Key | HashedKey): boolean {
    const isNew = !this.has(key);
    if (isNew) this.#insertLast();
    return isNew;
  }

  /**
   * Returns false for a key that was certainly never added. True means that it was added, or that other keys have set
   * its bits.
   */
  has(key: Key | HashedKey): boolean {
    hashedLanes(key, pair);
    const words = this.own();
    return this.layout === 'split-block'
      ? isInBlock(words, pair[0]! | 0, pair[1]! | 0)
      : isAnywhere(words, this.hashCount, pair[0]! | 0, pair[1]! | 0);
  }

  /** Adds all keys of another filter with the same parameters. Throws `BloomError` (`unlike-filters`). */
  merge(other: CoreBloomFilter): this {
    const [ours, theirs] = this.#both(other);
    for (let i = 0; i < ours.length; i++) ours[i]! |= theirs[i]!;
    return this;
  }

  /**
   * Keeps only the bits that another filter with the same parameters has too. Every key that was added to both stays
   * in. The rate of wrong answers is at most that of either filter, but higher than in a filter of the common keys
   * alone. Throws `BloomError` (`unlike-filters`).
   */
  intersect(other: CoreBloomFilter): this {
    const [ours, theirs] = this.#both(other);
    for (let i = 0; i < ours.length; i++) ours[i]! &= theirs[i]!;
    return this;
  }

  /**
   * Returns a filter that is `factor` times smaller, with the same keys and more wrong answers. Use it for a filter
   * that was made too large. The result is the same as if the filter had been that small from the start. Throws
   * `RangeError` unless the factor divides the number of blocks (split-block, 256 bits) or words (classic, 32).
   */
  fold(factor: number): this {
    const words = this.own();
    const unit = this.layout === 'split-block' ? 8 : 1;
    const units = words.length / unit;
    if (!(factor >= 1 && units % factor === 0 && factor % 1 === 0))
      throw outOfRange('factor', `a divisor of ${units}`, factor);
    const folded = new Uint32Array(words.length / factor);
    // Word `from` of unit u goes to the same word of unit ⌊u / factor⌋.
    for (let from = 0; from < words.length; from++)
      folded[Math.floor(from / unit / factor) * unit + (from % unit)]! |= words[from]!;
    return this.#like(folded);
  }

  /**
   * Estimates the number of distinct keys from the number of unset bits (Swamidass, Baldi, 2007): The error is a few
   * percent when the filter is as full as planned. `Infinity` when every bit is set. O(bits).
   */
  estimateCount(): number {
    const set = countBits(this.own());
    const { bitCount } = this;
    // The chance that a key leaves a bit unset is 1 − 1/32 within its block, or (1 − 1/m)^k in the classic layout.
    const unset =
      this.layout === 'split-block' ? Math.log1p(-8 / bitCount) : this.hashCount * Math.log1p(-1 / bitCount);
    return Math.log1p(-set / bitCount) / unset;
  }

  /** Estimates the current chance of a wrong yes. O(bits). */
  estimateFalsePositiveRate(): number {
    const words = this.own();
    if (this.layout === 'split-block') return rateOfBlocks(words);
    return (countBits(words) / this.bitCount) ** this.hashCount;
  }

  /** Removes all keys. */
  clear(): void {
    this.own().fill(0);
  }

  /** Makes a separate filter with the same keys. */
  clone(): this {
    return this.#like(this.own().slice());
  }

  /**
   * The filter as plain data that shares its words, to hand over without a copy: `const parts = filter.toParts()`, then
   * `postMessage(parts, [parts.words.buffer])`. After that this filter can't be used any more: every call throws
   * `BloomError` (`filter-moved`), so that it never denies a key that it had.
   */
  toParts(): BloomFilterParts {
    this.isAlone = false;
    return this.#parts(this.own());
  }

  /** Adds the key that was hashed last. */
  #insertLast(): void {
    const words = this.own();
    if (this.layout === 'split-block') insertIntoBlock(words, pair[0]! | 0, pair[1]! | 0);
    else insertAnywhere(words, this.hashCount, pair[0]! | 0, pair[1]! | 0);
  }

  #like(words: Uint32Array): this {
    return CoreBloomFilter.#alone(new (this.constructor as MadeOfParts<this>)(this.#parts(words)));
  }

  #both(other: CoreBloomFilter): [ours: Uint32Array, theirs: Uint32Array] {
    const ours = this.own();
    checkAlike<CoreBloomFilter>(this, other, ['layout', 'bitCount', 'hashCount']);
    return [ours, other.own()];
  }

  static #alone<F extends CoreBloomFilter>(filter: F): F {
    filter.isAlone = true;
    return filter;
  }

  #parts(words: Uint32Array): BloomFilterParts {
    return { layout: this.layout, hashCount: this.hashCount, words };
  }

  /** @internal Returns the words with all keys in them. Throws when they were posted away. */
  protected own(): Uint32Array {
    this.settle();
    if (this.#words.length === 0) throw moved();
    return this.#words;
  }

  /** @internal Adds the waiting keys. */
  protected settle(): void {
    // In this class no keys wait.
  }
}

const emptyParts = (parameters: BloomParameters): BloomFilterParts => ({
  ...parameters,
  words: new Uint32Array(parameters.bitCount / 32),
});
