/**
 * Sets of visited fingerprints, numbered in insertion order.
 *
 * The hashed set stores 128 bits per fingerprint (MurmurHash3) in typed arrays. It uses 30 bytes per state instead of
 * thousands, and adds no garbage collection work. Among ten million states, the probability of a collision is about
 * 10⁻²⁵ (n²/2¹²⁹).
 *
 * `docs/decisions/0014-check-imports-codec.md` has the reasons for importing `@dsys/hash`.
 */
import { murmur3_x86_128Lanes } from '@dsys/hash';

/** A set of fingerprints that numbers them. */
export interface Fingerprints {
  readonly size: number;
  /** Returns the fingerprint's number. New fingerprints are numbered consecutively from 0. */
  add(text: string): number;
}

/** Stores complete fingerprints. */
export class WholeFingerprints implements Fingerprints {
  private readonly ids = new Map<string, number>();

  get size(): number {
    return this.ids.size;
  }

  add(text: string): number {
    const known = this.ids.get(text);
    if (known !== undefined) return known;
    const id = this.ids.size;
    this.ids.set(text, id);
    return id;
  }
}

/** Stores hashes with linear probing. A slot contains a state's number plus one, or 0 if it is empty. */
export class HashedFingerprints implements Fingerprints {
  size = 0;
  /** Four words for each state, by number. */
  private hashes: Uint32Array = new Uint32Array(4 * 16);
  private slots: Int32Array = new Int32Array(32);
  private readonly hash: Uint32Array = new Uint32Array(4);

  add(text: string): number {
    murmur3_x86_128Lanes(text, this.hash);
    const { hash, hashes } = this;
    const mask = this.slots.length - 1;
    let slot = hash[0]! & mask;
    for (; this.slots[slot] !== 0; slot = (slot + 1) & mask) {
      const id = this.slots[slot]! - 1;
      const at = 4 * id;
      if (
        hashes[at] === hash[0] &&
        hashes[at + 1] === hash[1] &&
        hashes[at + 2] === hash[2] &&
        hashes[at + 3] === hash[3]
      ) {
        return id;
      }
    }

    const id = this.size++;
    this.slots[slot] = id + 1;
    if (4 * id === hashes.length) this.hashes = grown(hashes);
    this.hashes.set(hash, 4 * id);
    if (this.size * 3 > this.slots.length * 2) this.growSlots();
    return id;
  }

  private growSlots(): void {
    const slots = new Int32Array(this.slots.length * 2);
    const mask = slots.length - 1;
    for (let id = 0; id < this.size; id++) {
      let slot = this.hashes[4 * id]! & mask;
      while (slots[slot] !== 0) slot = (slot + 1) & mask;
      slots[slot] = id + 1;
    }
    this.slots = slots;
  }
}

function grown(words: Uint32Array): Uint32Array {
  const doubled = new Uint32Array(words.length * 2);
  doubled.set(words);
  return doubled;
}
