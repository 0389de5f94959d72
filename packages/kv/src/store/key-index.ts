/**
 * The keys in order, each with the slot of its newest version. It is a B+tree of two levels: an array of sorted leaves.
 * With 256 keys per leaf the array stays short enough to splice, even for ten million keys.
 *
 * The keys themselves are scattered over the slabs, so comparing with one costs a cache miss. A leaf therefore keeps an
 * *abbreviation* of each key: the first bytes after the prefix that all its keys share, as one number.
 */
import { compareBytes, isOpenEnded, isSingleKey, NO_BYTES } from '../keys.ts';
import type { KeyRange } from '../model.ts';
import { abbreviate, NEVER, NO_SLOT, type Versions } from './versions.ts';

export interface Leaf {
  /** The lowest key that belongs in this leaf. The next leaf's `lowerBound` ends its range. */
  lowerBound: Uint8Array;
  /** Length of the prefix that all keys in that range share. */
  prefixLength: number;
  readonly slots: Uint32Array;
  readonly abbreviations: Float64Array;
  length: number;
  /** Number of keys that are not deleted. It lets a range be counted without visiting its keys. */
  live: number;
  /** A revision at or after the last creation or deletion of a key. `live` holds from this revision on. */
  changedAt: number;
  /** A revision at or after the last put, which may have been an overwrite. */
  putAt: number;
  /**
   * The number of keys at some revisions before `changedAt`, by revision. Every page of a scan counts the rest of its
   * range at that scan's revision. Neither writes nor compaction change a readable revision, so these numbers hold until
   * the leaf's range changes.
   */
  pastCounts: Map<number, number> | null;
}

/** The place of a key, or the place where it would be inserted. It is valid until a key is inserted or removed. */
export interface Cursor {
  readonly leaf: number;
  readonly at: number;
  /** The key's newest version, or `NO_SLOT` if the index does not have the key. */
  readonly slot: number;
}

/** Receives the part of a leaf from `from` to before `to`. Returns false to stop. */
export type LeafVisitor = (leaf: Leaf, from: number, to: number) => boolean;

export class KeyIndex {
  /** No leaf is full, and none is empty unless it is the only one. */
  readonly leaves: Leaf[];
  private readonly versions: Versions;
  private readonly leafSize: number;

  constructor(versions: Versions, leafSize: number) {
    this.versions = versions;
    this.leafSize = leafSize;
    this.leaves = [this.newLeaf(NO_BYTES, 0, 0)];
  }

  seek(key: Uint8Array): Cursor {
    const { leaves, versions } = this;
    let leaf = 0;
    for (let high = leaves.length - 1; leaf < high;) {
      const middle = (leaf + high + 1) >>> 1;
      if (compareBytes(leaves[middle]!.lowerBound, key) <= 0) {
        leaf = middle;
      } else {
        high = middle - 1;
      }
    }

    const { slots, abbreviations, length, prefixLength } = leaves[leaf]!;
    const abbreviation = abbreviate(key, prefixLength, key.length);
    let at = 0;
    for (let high = length; at < high;) {
      const middle = (at + high) >>> 1;
      const order = abbreviations[middle]! - abbreviation || versions.compareKey(slots[middle]!, key);
      if (order === 0) return { leaf, at: middle, slot: slots[middle]! };
      if (order < 0) {
        at = middle + 1;
      } else {
        high = middle;
      }
    }

    return { leaf, at, slot: NO_SLOT };
  }

  /** Returns the place after the last key. */
  end(): Cursor {
    return { leaf: this.leaves.length - 1, at: this.leaves.at(-1)!.length, slot: NO_SLOT };
  }

  /** Visits the leaves of a range in order, or in reverse order. */
  visit(range: KeyRange, visitor: LeafVisitor, isReversed = false): void {
    const first = this.seek(range.key);
    if (isSingleKey(range)) {
      if (first.slot !== NO_SLOT) visitor(this.leaves[first.leaf]!, first.at, first.at + 1);
      return;
    }

    const last = isOpenEnded(range) ? this.end() : this.seek(range.end!);
    for (let step = 0; step <= last.leaf - first.leaf; step++) {
      const i = isReversed ? last.leaf - step : first.leaf + step;
      const leaf = this.leaves[i]!;
      const from = i === first.leaf ? first.at : 0;
      const to = i === last.leaf ? last.at : leaf.length;
      if (from < to && !visitor(leaf, from, to)) return;
    }
  }

  /** Makes `slot` the newest version of the key at the cursor. `liveChange` is 1 if the key now exists and did not. */
  set({ leaf: i, at, slot: replaced }: Cursor, slot: number, liveChange: number, revision: number): void {
    const leaf = this.leaves[i]!;
    if (replaced === NO_SLOT) {
      leaf.slots.copyWithin(at + 1, at, leaf.length);
      leaf.abbreviations.copyWithin(at + 1, at, leaf.length++);
      leaf.abbreviations[at] = this.versions.abbreviateKey(slot, leaf.prefixLength);
    }

    leaf.slots[at] = slot;
    leaf.live += liveChange;
    leaf.putAt = revision;
    if (liveChange !== 0 || replaced === NO_SLOT) leaf.changedAt = revision;
    if (leaf.length < this.leafSize) return;

    // After an append, only the new key moves, so that ascending keys fill their leaves.
    this.split(i, at === leaf.length - 1 && i === this.leaves.length - 1 ? at : leaf.length >>> 1);
  }

  /** Removes a deleted key. */
  remove({ leaf: i, at }: Cursor): void {
    const { leaves } = this;
    const leaf = leaves[i]!;
    leaf.slots.copyWithin(at, at + 1, leaf.length);
    leaf.abbreviations.copyWithin(at, at + 1, leaf.length--);

    const first = Math.max(0, i - 1);
    const [left, right] = [leaves[first]!, leaves[first + 1]];
    if (right === undefined || (leaf.length > 0 && left.length + right.length > this.leafSize / 2)) return;

    left.slots.set(right.slots.subarray(0, right.length), left.length);
    left.length += right.length;
    left.live += right.live;
    left.changedAt = Math.max(left.changedAt, right.changedAt);
    left.putAt = Math.max(left.putAt, right.putAt);
    leaves.splice(first + 1, 1);
    this.refreshLeaf(first);
  }

  private split(i: number, at: number): void {
    const { versions } = this;
    const left = this.leaves[i]!;
    const [last, first] = [versions.keyView(left.slots[at - 1]!), versions.keyView(left.slots[at]!)];
    const right = this.newLeaf(first.slice(0, sharedLength(last, first) + 1), left.changedAt, left.putAt);
    for (const slot of left.slots.subarray(at, left.length)) {
      right.slots[right.length++] = slot;
      if (versions.endRevision(slot) === NEVER) right.live++;
    }

    left.length = at;
    left.live -= right.live;
    this.leaves.splice(i + 1, 0, right);
    this.refreshLeaf(i);
    this.refreshLeaf(i + 1);
  }

  /** Call it when the leaf's range has changed. */
  private refreshLeaf(i: number): void {
    const leaf = this.leaves[i]!;
    leaf.pastCounts = null;
    leaf.prefixLength = sharedLength(leaf.lowerBound, this.leaves[i + 1]?.lowerBound ?? NO_BYTES);
    for (let at = 0; at < leaf.length; at++) {
      leaf.abbreviations[at] = this.versions.abbreviateKey(leaf.slots[at]!, leaf.prefixLength);
    }
  }

  private newLeaf(lowerBound: Uint8Array, changedAt: number, putAt: number): Leaf {
    const [slots, abbreviations] = [new Uint32Array(this.leafSize), new Float64Array(this.leafSize)];
    return {
      lowerBound,
      prefixLength: 0,
      slots,
      abbreviations,
      length: 0,
      live: 0,
      changedAt,
      putAt,
      pastCounts: null,
    };
  }
}

function sharedLength(a: Uint8Array, b: Uint8Array): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return length;
}
