/** A multiset of values, which keeps only their 32-bit hashes. Those of a large one are outside the heap. */
import { xxh32 } from '@dsys/codec';
import { isObject } from '../../values/cbor/format.ts';

const NO_HASHES = new Int32Array(0);
const MIN_CAPACITY = 4;
const LAST_DIGIT = '9'.charCodeAt(0);

/**
 * Hashes a primitive or a byte array. A number has the hash of its text, because it becomes that as the key of an object.
 * Instances of registered classes are opaque, and all have one hash.
 */
export function hashOf(value: unknown): number {
  if (typeof value === 'number' && value === (value | 0)) return hashOfInteger(value);
  if (isObject(value)) return ArrayBuffer.isView(value) ? xxh32(value as Uint8Array) | 0 : 1;

  const text = String(value);
  const isInteger = text.charCodeAt(0) <= LAST_DIGIT && String(Number(text) | 0) === text;
  return isInteger ? hashOfInteger(Number(text)) : xxh32(text) | 0;
}

/** Each step is invertible, so different integers have different hashes. Formatting them would cost much more. */
function hashOfInteger(integer: number): number {
  let hash = Math.imul(integer ^ 0x5bd1e995, 0x9e3779b1);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  return hash ^ (hash >>> 15);
}

export class HashMultiset {
  size = 0;
  private sum = 0;
  private hashes = NO_HASHES;
  private isSorted = true;

  static of(hashes: Iterable<number>): HashMultiset {
    const multiset = new HashMultiset();
    for (const hash of hashes) multiset.add(hash);
    return multiset;
  }

  /** Equal multisets have equal fingerprints, in whatever order their values were added. */
  get fingerprint(): string {
    return `${this.size} ${this.sum}`;
  }

  add(hash: number): void {
    if (this.size === this.hashes.length) {
      const larger = new Int32Array(Math.max(MIN_CAPACITY, 2 * this.size));
      larger.set(this.hashes);
      this.hashes = larger;
    }

    this.hashes[this.size++] = hash;
    this.sum = (this.sum + hash) | 0;
    this.isSorted = false;
  }

  addAll(other: HashMultiset): void {
    for (let i = 0; i < other.size; i++) this.add(other.hashes[i]!);
  }

  has(hash: number): boolean {
    const sorted = this.sorted();
    let [low, high] = [0, this.size];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (sorted[middle]! < hash) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return sorted[low] === hash;
  }

  /** Whether the other multiset has each of these values at least once. */
  isAmong(other: HashMultiset): boolean {
    return this.sorted().every((hash) => other.has(hash));
  }

  overlaps(other: HashMultiset): boolean {
    return this.sorted().some((hash) => other.has(hash));
  }

  /** Returns the difference, in which each value of the other multiset cancels one occurrence. */
  minus(other: HashMultiset): HashMultiset {
    if (other.size === 0) return this;

    const rest = new HashMultiset();
    if (this.fingerprint === other.fingerprint) return rest;

    const cancelling = other.sorted();
    let next = 0;
    for (const hash of this.sorted()) {
      while (cancelling[next]! < hash) next++;
      if (cancelling[next] === hash) {
        next++;
      } else {
        rest.add(hash);
      }
    }
    return rest;
  }

  /** Returns the values that the other multiset does not have at all. */
  except(other: HashMultiset): HashMultiset {
    return HashMultiset.of(this.sorted().filter((hash) => !other.has(hash)));
  }

  private sorted(): Int32Array {
    if (!this.isSorted) this.hashes = this.hashes.subarray(0, this.size).sort();
    this.isSorted = true;
    return this.hashes;
  }
}
