import type { Key } from '@dsys/hash';
import { checkSame, resolveOptions } from '../errors.js';
import type { Count } from '../shape.js';
import { BaseTopK, checkTotal } from './base.js';
import { type Candidate, Candidates, checkCapacity } from './candidates.js';
import { storedKey } from './stored-key.js';
import { encodeTopK } from './top-k-bytes.js';

/** Options of `create`. */
export interface SpaceSavingOptions {
  /**
   * 1..4,194,304: the number of watched keys. The error of a count is at most total / capacity, and a key that came
   * more often than that is always watched. Begin with ten times as many as you want to list. Each takes about 40 bytes
   * and the key itself.
   */
  readonly capacity: number;
}

/**
 * Finds the most frequent keys by SpaceSaving (Metwally, Agrawal, El Abbadi 2005). It watches `capacity` keys. A new
 * key replaces the one with the least count, and goes on from that count, so it may be too high by that much:
 *
 *     a 9, b 7, c 2    + d    a 9, b 7, d 3 (1..3)
 *
 * Its bounds are certain, and don't depend on luck with hashes.
 */
export class SpaceSaving extends BaseTopK {
  readonly algorithm = 'space-saving';
  /** @internal `extra` is the most that a count may be too high. */
  candidates: Candidates;
  #total = 0;

  /** @internal */
  constructor(candidates: Candidates, total: number) {
    super();
    this.candidates = candidates;
    this.#total = total;
  }

  /** Makes an empty list. Throws `RangeError` that names the option. */
  static create(options: SpaceSavingOptions): SpaceSaving {
    const { capacity } = resolveOptions(
      'SpaceSaving.create',
      options,
      { capacity: true },
      { suggestions: { k: 'capacity' } },
    );
    checkCapacity('capacity', capacity);
    return new SpaceSaving(new Candidates(capacity), 0);
  }

  get total(): number {
    return this.#total;
  }

  /** The number of keys that can be watched. */
  get capacity(): number {
    return this.candidates.capacity;
  }

  /**
   * The most that any count may be too high, and the most that an unwatched key may have come. It is at most total /
   * capacity.
   */
  get maxError(): number {
    return this.candidates.floor;
  }

  /** @internal */
  protected addHashed(low: number, high: number, key: () => Key, n: number): void {
    checkTotal(this.#total, n);
    const { candidates } = this;
    const slot = candidates.find(low, high);
    if (slot >= 0) candidates.raise(slot, candidates.counts[slot]! + n);
    else if (n > 0) {
      const { floor } = candidates;
      const stored = storedKey(key());
      if (candidates.isFull) candidates.replaceRoot(low, high, stored, floor + n, floor);
      else candidates.insert(low, high, stored, n, 0);
    }
    this.#total += n;
  }

  /** @internal */
  protected boundsOf({ count, extra }: Candidate): Count {
    return { estimate: count, lower: count - extra, upper: count };
  }

  /** @internal */
  protected boundsOfOther(): Count {
    const { floor } = this.candidates;
    return { estimate: floor, lower: 0, upper: floor };
  }

  /**
   * Adds the counts of another one. A key that only one of them watches may have come to the other as often as the
   * other's least key (Agarwal et al. 2012). Bounds stay certain, errors at most total / capacity. Throws
   * `CountMinError` for another capacity.
   */
  merge(other: SpaceSaving): this {
    checkSame<SpaceSaving>(this, other, ['algorithm', 'capacity']);
    checkTotal(this.#total, other.total);
    const [mine, theirs] = [this.candidates, other.candidates];
    const merged: Candidate[] = [];
    for (const candidate of mine.sorted()) merged.push(joined(candidate, other.count(candidate.key)));
    for (const candidate of theirs.sorted())
      if (!mine.has(candidate.key)) merged.push(joined(candidate, this.count(candidate.key)));
    this.#total += other.total;
    this.candidates = Candidates.of(this.capacity, merged);
    return this;
  }

  /** Makes a separate copy with the same counts. */
  copy(): SpaceSaving {
    return new SpaceSaving(Candidates.of(this.capacity, this.candidates.sorted()), this.#total);
  }

  /** Returns the stored form, which `TopK.fromBytes` reads. The README has its layout, which never changes. */
  toBytes(): Uint8Array<ArrayBuffer> {
    return encodeTopK(this);
  }

  /** Forgets everything. */
  clear(): void {
    this.candidates = new Candidates(this.capacity);
    this.#total = 0;
  }
}

/** Joins the entries of one key in two lists: adds the counts, and the amounts by which they may be too high. */
const joined = ({ key, count, extra }: Candidate, other: Count): Candidate => ({
  key,
  count: count + other.upper,
  extra: extra + other.upper - other.lower,
});
