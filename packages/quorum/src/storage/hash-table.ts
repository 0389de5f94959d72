/**
 * A hash table from keys to slots. In a large store, a lookup in a `Map` misses the processor's cache several times,
 * because it reads every key in a chain. Here a bucket is 64 bytes, and a key is read only if its whole hash matches:
 *
 *     7 × (hash, slot) │ number of keys that overflowed │ unused
 *
 * The hash is public, so a client can make its keys collide. Keys that do not fit in their bucket go to a `Map`, whose
 * hash is seeded by the runtime. A lookup therefore takes bounded time for any keys.
 */
import { hashOf } from './shards.ts';

/** The slot that stands for no key. */
export const NO_SLOT = 0;

const BUCKET_WORDS = 16;
/** Index of the overflow count in a bucket, which is also the end of its entries. */
const OVERFLOWED = 14;
/** At this average, 2 % of the keys overflow. */
const MAX_KEYS_PER_BUCKET = 4;
/** The number of high bits that select one of several tables, and so are the same for all keys of this one. */
export const TABLE_BITS = 6;

/** The table stores no keys, apart from those that overflow. Its methods get the key of each slot as `keys`. */
export class HashTable {
  private size = 0;
  private bucketBits = 1;
  private words = new Int32Array(2 * BUCKET_WORDS);
  private overflow = new Map<string, number>();

  /** Returns the key's slot, or `NO_SLOT`. */
  find(key: string, hash: number, keys: readonly string[]): number {
    const { words } = this;
    const bucket = this.bucketOf(hash);
    for (let at = bucket; at < bucket + OVERFLOWED; at += 2) {
      if (words[at] === hash && words[at + 1] !== NO_SLOT && keys[words[at + 1]!] === key) return words[at + 1]!;
    }
    return words[bucket + OVERFLOWED] === 0 ? NO_SLOT : (this.overflow.get(key) ?? NO_SLOT);
  }

  /** Adds a key that the table does not have. */
  add(slot: number, hash: number, keys: readonly string[]): void {
    if (++this.size > MAX_KEYS_PER_BUCKET << this.bucketBits) this.grow(keys);
    this.place(slot, hash, keys);
  }

  /** Removes a key that the table has. */
  remove(slot: number, hash: number, keys: readonly string[]): void {
    this.size--;
    const bucket = this.bucketOf(hash);
    for (let at = bucket; at < bucket + OVERFLOWED; at += 2) {
      if (this.words[at + 1] === slot) return void (this.words[at + 1] = NO_SLOT);
    }
    this.words[bucket + OVERFLOWED]!--;
    this.overflow.delete(keys[slot]!);
  }

  clone(): HashTable {
    const copy = new HashTable();
    copy.size = this.size;
    copy.bucketBits = this.bucketBits;
    copy.words = this.words.slice();
    copy.overflow = new Map(this.overflow);
    return copy;
  }

  /** Returns the index of the first word of a bucket. */
  private bucketOf(hash: number): number {
    return ((hash << TABLE_BITS) >>> (32 - this.bucketBits)) * BUCKET_WORDS;
  }

  private place(slot: number, hash: number, keys: readonly string[]): void {
    const { words } = this;
    const bucket = this.bucketOf(hash);
    for (let at = bucket; at < bucket + OVERFLOWED; at += 2) {
      if (words[at + 1] !== NO_SLOT) continue;
      words[at] = hash;
      words[at + 1] = slot;
      return;
    }
    words[bucket + OVERFLOWED]!++;
    this.overflow.set(keys[slot]!, slot);
  }

  private grow(keys: readonly string[]): void {
    const { words, overflow } = this;
    this.bucketBits++;
    this.words = new Int32Array(2 * words.length);
    this.overflow = new Map();
    for (let bucket = 0; bucket < words.length; bucket += BUCKET_WORDS) {
      for (let at = bucket; at < bucket + OVERFLOWED; at += 2) {
        if (words[at + 1] !== NO_SLOT) this.place(words[at + 1]!, words[at]!, keys);
      }
    }
    for (const [key, slot] of overflow) this.place(slot, hashOf(key), keys);
  }
}
