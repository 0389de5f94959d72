import type { PackedKeys } from '@dsys/hash/batch';
import { eachKey } from '../each-key.js';
import { checkDialect, type Dialect, HllError, resolveOptions, wrongType } from '../errors.js';
import { type Bounds, boundsAround, IMPROVED_ERROR, improvedEstimate } from '../improved.js';
import { Registers, registerValues } from '../registers.js';
import { type Hyll, type RedisEncoding, readHyll, SPARSE_MAX_BYTES, writeHyll } from './hyll.js';
import { MAX_RANK, PRECISION, placeOf } from './murmur.js';

/** Options of `toBytes`. */
export interface RedisBytesOptions {
  /**
   * The form of the registers. Default: the one that Redis would choose, which is sparse for values up to 32 in at most
   * 3,000 bytes.
   */
  readonly encoding?: RedisEncoding;
  /** Whether to write the count, so that PFCOUNT needn't count. Default true. */
  readonly cacheCount?: boolean;
}

const REDIS: Dialect = {
  name: 'redis',
  rule: 'MurmurHash64A, seed 0xadc83b19; index from the low 14 bits, rank from the zeros above them',
};

/**
 * A HyperLogLog of Redis: 16,384 registers, 12 kB, standard error 0.81 %. Elements are strings and bytes, as in
 * Redis; a client that is given a number sends its digits, so here it is `String(n)`.
 */
export class RedisHyperLogLog {
  readonly precision: number = PRECISION;
  readonly maxRank: number = MAX_RANK;
  #registers: Registers;
  readonly #read: Omit<Hyll, 'registers'> | null;
  readonly #place = { index: 0, rank: 0 };

  private constructor(registers: Registers, read: Omit<Hyll, 'registers'> | null) {
    this.#registers = registers;
    this.#read = read;
  }

  /** An empty sketch. */
  static create(): RedisHyperLogLog {
    return new RedisHyperLogLog(new Registers(PRECISION), null);
  }

  /** Reads the string that GET returns. Throws `DecodeError` for other bytes. */
  static fromBytes(bytes: Uint8Array): RedisHyperLogLog {
    const { registers, ...read } = readHyll(bytes);
    return new RedisHyperLogLog(registers, read);
  }

  /** The dialect of Redis and Valkey. */
  get dialect(): Dialect {
    return REDIS;
  }

  /** The form of the string from which this sketch was read. */
  get storedEncoding(): RedisEncoding | null {
    return this.#read?.encoding ?? null;
  }

  /** The last answer of PFCOUNT when the string was read; null if it was out of date. */
  get storedCount(): bigint | null {
    return this.#read?.cachedCount ?? null;
  }

  /** PFADD of one element. Returns true when a register changed. */
  add(element: string | Uint8Array): boolean {
    if (typeof element === 'number' || typeof element === 'bigint')
      throw wrongType('element', 'a string or a Uint8Array (of a number Redis gets the digits: String(n))', element);
    placeOf(element, this.#place);
    return this.#registers.raise(this.#place.index, this.#place.rank);
  }

  /** PFADD of many elements. Returns how many there were. */
  addMany(elements: Iterable<string | Uint8Array> | PackedKeys): number {
    return eachKey(elements, (element) => this.add(element as string | Uint8Array));
  }

  /** Returns Ertl's improved estimate, not rounded. O(m). */
  estimate(): number {
    return improvedEstimate(this.#registers.histogram(), PRECISION, MAX_RANK - 1);
  }

  /** Returns the answer of PFCOUNT: the same estimate, rounded, without the correction of its bias of 1.08 / m. */
  pfcount(): bigint {
    return BigInt(Math.round(this.estimate() * (1 + (3 * Math.LN2 - 1) / 2 ** PRECISION)));
  }

  /** Standard error of `estimate()`, relative to it: 0.0081. */
  get error(): number {
    return IMPROVED_ERROR / 2 ** (PRECISION / 2);
  }

  /** The counts within `sigmas` standard errors (default 2) of the estimate. */
  bounds(sigmas = 2): Bounds {
    const least = 2 ** PRECISION - this.#registers.histogram()[0]!;
    return boundsAround(this.estimate(), this.error, sigmas, least);
  }

  /** PFMERGE. Throws `HllError` for a sketch of another dialect. */
  merge(other: RedisHyperLogLog): this {
    checkDialect(REDIS, other);
    // This class can't read the private registers of a sketch from another installed copy of this package.
    this.#registers.unite(
      #registers in other ? other.#registers : readHyll((other as RedisHyperLogLog).toBytes()).registers,
    );
    return this;
  }

  /** Makes a separate sketch of the same elements. */
  copy(): RedisHyperLogLog {
    return new RedisHyperLogLog(this.#registers.copy(), this.#read);
  }

  /** Returns a copy. Only precision 14 is allowed, since Redis has no other. */
  fold(precision: number): RedisHyperLogLog {
    if (precision !== PRECISION)
      throw new HllError(
        'different-parameters',
        `Redis has sketches of precision 14 only, not of ${String(precision)}`,
      );
    return this.copy();
  }

  /** Returns a copy of the registers, one byte each. */
  registers(): Uint8Array<ArrayBuffer> {
    return registerValues(this.#registers);
  }

  /** Forgets everything. */
  clear(): void {
    this.#registers = new Registers(PRECISION);
  }

  /** Returns the string for SET. Throws `HllError` when you ask for the sparse form and it can't hold the values. */
  toBytes(options: RedisBytesOptions = {}): Uint8Array<ArrayBuffer> {
    const { encoding, cacheCount = true } = resolveOptions('RedisHyperLogLog.toBytes', options, {
      encoding: true,
      cacheCount: true,
    });
    const count = cacheCount ? this.pfcount() : null;
    if (encoding !== 'dense') {
      const sparse = writeHyll(this.#registers, 'sparse', count);
      if (sparse !== null && (encoding === 'sparse' || sparse.length <= SPARSE_MAX_BYTES)) return sparse;
      if (encoding === 'sparse')
        throw new HllError(
          'different-parameters',
          'the sparse form holds values up to 32, and a register is above: write the dense one',
        );
    }
    return writeHyll(this.#registers, 'dense', count)!;
  }
}
