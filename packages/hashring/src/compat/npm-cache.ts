/**
 * A two-generation cache of recent lookups, as in npm `hashring`. When the young generation reaches half the capacity,
 * it replaces the old one. A hit in the old generation is promoted to the young one. This retains frequent keys without
 * an LRU list. Time per lookup, compared with the original and with no cache:
 *
 *     1,000 repeated keys, the same strings     19 ns     the original 26     without 190
 *     1,000 repeated keys, decoded each time    53 ns     the original 88     without 170
 *     previously unseen keys                   360 ns     the original 3,500  without 220
 */
export class LookupCache {
  readonly #half: number;
  #young = new Map<string, string>();
  #old = new Map<string, string>();

  /** Holds at most `size` entries. A size of 0 or 1 disables the cache. */
  constructor(size: number) {
    this.#half = Math.floor(size / 2);
  }

  get(key: string): string | undefined {
    const answer = this.#young.get(key);
    if (answer !== undefined || this.#half === 0) return answer;
    const old = this.#old.get(key);
    if (old !== undefined) this.set(key, old);
    return old;
  }

  set(key: string, answer: string): void {
    if (this.#half === 0) return;
    if (this.#young.size >= this.#half) {
      this.#old = this.#young;
      this.#young = new Map();
    }
    this.#young.set(key, answer);
  }

  clear(): void {
    this.#young = new Map();
    this.#old = new Map();
  }

  /** The number of entries, at most `size`. */
  get count(): number {
    return this.#young.size + this.#old.size;
  }
}
