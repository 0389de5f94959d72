/**
 * All versions of all keys, in typed arrays, so that the garbage collector has no object per key to trace. A version is
 * identified by its *slot*, a positive integer. It is visible from its `modRevision` until just before its
 * `endRevision`, at which it was overwritten or deleted. A delete therefore allocates no tombstone.
 */
import { Slabs } from '@dsys/core/slabs';
import { NO_BYTES } from '../keys.ts';
import type { KeyValue } from '../model.ts';

/** The slot that stands for no version. */
export const NO_SLOT = 0;
/** The `endRevision` of a key's current version. */
export const NEVER: number = Number.POSITIVE_INFINITY;
/** The bytes that the quota counts for a version in addition to its key and value. */
export const VERSION_OVERHEAD_BYTES = 96;

const PAGE_BITS = 10;
const PAGE_SLOTS = 1 << PAGE_BITS;
const MASK = PAGE_SLOTS - 1;

/** Returns six bytes as a number, padded with zeros from `end` on. Keys whose abbreviations differ are ordered like them. */
export function abbreviate(bytes: Uint8Array, from: number, end: number): number {
  let abbreviation = 0;
  for (let at = from; at < from + 6; at++) abbreviation = abbreviation * 256 + (at < end ? bytes[at]! : 0);
  return abbreviation;
}

/** Columns for a fixed number of slots. Pages let the table grow without copying. */
class Page {
  private readonly buffer = new ArrayBuffer(64 * PAGE_SLOTS);
  /** Slab, offset, key length and value length. */
  readonly location = new Uint32Array(this.buffer, 0, 4 * PAGE_SLOTS);
  /** `modRevision`, `createRevision` and `version`. */
  readonly numbers = new Float64Array(this.buffer, 16 * PAGE_SLOTS, 3 * PAGE_SLOTS);
  /** The older and the newer version of the same key. In a free slot, the first is the next free slot. */
  readonly links = new Uint32Array(this.buffer, 40 * PAGE_SLOTS, 2 * PAGE_SLOTS);
  readonly end = new Float64Array(this.buffer, 48 * PAGE_SLOTS, PAGE_SLOTS);
  readonly lease = new BigInt64Array(this.buffer, 56 * PAGE_SLOTS, PAGE_SLOTS);
}

export class Versions {
  /** An upper bound on the slots in use. */
  slotLimit = 1;
  private readonly pages: Page[] = [];
  private firstFree = NO_SLOT;
  private readonly slabs = new Slabs((slot, slab, offset) => {
    const { location } = this.page(slot);
    location[(slot & MASK) * 4] = slab;
    location[(slot & MASK) * 4 + 1] = offset;
  });

  /** Copies a version into the table, as the successor of `older`. An empty table assigns the slots 1, 2, 3 and so on. */
  add({ key, value, modRevision, createRevision, version, lease }: KeyValue, older: number): number {
    const slot = this.firstFree === NO_SLOT ? this.slotLimit++ : this.firstFree;
    if (slot === this.firstFree) this.firstFree = this.older(slot);
    if (slot >>> PAGE_BITS === this.pages.length) this.pages.push(new Page());

    const page = this.page(slot);
    const i = slot & MASK;
    this.store(slot, key, value);
    page.numbers[i * 3] = modRevision;
    page.numbers[i * 3 + 1] = createRevision;
    page.numbers[i * 3 + 2] = version;
    page.end[i] = NEVER;
    page.lease[i] = lease;
    this.link(older, slot);
    this.link(slot, NO_SLOT);
    return slot;
  }

  /** Removes a version from its key's chain, and frees its slot. */
  remove(slot: number): void {
    this.link(this.older(slot), this.newer(slot));
    this.release(slot);
    this.page(slot).links[(slot & MASK) * 2] = this.firstFree;
    this.firstFree = slot;
  }

  /** Frees a version's value, and keeps its key. */
  dropValue(slot: number): void {
    const key = this.keyView(slot).slice();
    this.release(slot);
    this.store(slot, key, NO_BYTES);
  }

  modRevision(slot: number): number {
    return this.page(slot).numbers[(slot & MASK) * 3]!;
  }

  createRevision(slot: number): number {
    return this.page(slot).numbers[(slot & MASK) * 3 + 1]!;
  }

  version(slot: number): number {
    return this.page(slot).numbers[(slot & MASK) * 3 + 2]!;
  }

  endRevision(slot: number): number {
    return this.page(slot).end[slot & MASK]!;
  }

  setEndRevision(slot: number, revision: number): void {
    this.page(slot).end[slot & MASK] = revision;
  }

  lease(slot: number): bigint {
    return this.page(slot).lease[slot & MASK]!;
  }

  older(slot: number): number {
    return this.page(slot).links[(slot & MASK) * 2]!;
  }

  newer(slot: number): number {
    return this.page(slot).links[(slot & MASK) * 2 + 1]!;
  }

  /** Returns the size that the quota counts. */
  size(slot: number): number {
    const { location } = this.page(slot);
    return VERSION_OVERHEAD_BYTES + location[(slot & MASK) * 4 + 2]! + location[(slot & MASK) * 4 + 3]!;
  }

  /** Returns the version of the same key that was visible at a revision, searching from `slot` to older ones. */
  visibleAt(slot: number, revision: number): number {
    let found = slot;
    while (found !== NO_SLOT && this.modRevision(found) > revision) found = this.older(found);
    return found !== NO_SLOT && this.endRevision(found) > revision ? found : NO_SLOT;
  }

  /** Returns a negative number if the version's key comes before `key`. It allocates nothing. */
  compareKey(slot: number, key: Uint8Array): number {
    const { location } = this.page(slot);
    const i = (slot & MASK) * 4;
    const buffer = this.slabs.buffers[location[i]!]!;
    const offset = location[i + 1]!;
    const length = location[i + 2]!;
    const shared = Math.min(length, key.length);

    for (let at = 0; at < shared; at++) {
      const order = buffer[offset + at]! - key[at]!;
      if (order !== 0) return order;
    }
    return length - key.length;
  }

  /** Abbreviates the part of the version's key that follows a prefix. */
  abbreviateKey(slot: number, prefixLength: number): number {
    const { location } = this.page(slot);
    const i = (slot & MASK) * 4;
    return abbreviate(
      this.slabs.buffers[location[i]!]!,
      location[i + 1]! + prefixLength,
      location[i + 1]! + location[i + 2]!,
    );
  }

  /** Returns the key without copying it. The view is valid until the table changes. */
  keyView(slot: number): Uint8Array {
    const { location } = this.page(slot);
    const i = (slot & MASK) * 4;
    return this.slabs.buffers[location[i]!]!.subarray(location[i + 1]!, location[i + 1]! + location[i + 2]!);
  }

  /** Returns the value without copying it. The view is valid until the table changes. */
  valueView(slot: number): Uint8Array {
    const { location } = this.page(slot);
    const i = (slot & MASK) * 4;
    const start = location[i + 1]! + location[i + 2]!;
    return this.slabs.buffers[location[i]!]!.subarray(start, start + location[i + 3]!);
  }

  /** Returns a copy of a version. */
  read(slot: number, keyOnly = false): KeyValue {
    return {
      key: this.keyView(slot).slice(),
      value: keyOnly ? NO_BYTES : this.valueView(slot).slice(),
      createRevision: this.createRevision(slot),
      modRevision: this.modRevision(slot),
      version: this.version(slot),
      lease: this.lease(slot),
    };
  }

  private page(slot: number): Page {
    return this.pages[slot >>> PAGE_BITS]!;
  }

  private link(older: number, newer: number): void {
    if (older !== NO_SLOT) this.page(older).links[(older & MASK) * 2 + 1] = newer;
    if (newer !== NO_SLOT) this.page(newer).links[(newer & MASK) * 2] = older;
  }

  private store(slot: number, key: Uint8Array, value: Uint8Array): void {
    this.slabs.allocate(slot, key.length + value.length);
    const { location } = this.page(slot);
    const i = (slot & MASK) * 4;
    location[i + 2] = key.length;
    location[i + 3] = value.length;
    const buffer = this.slabs.buffers[location[i]!]!;
    buffer.set(key, location[i + 1]!);
    buffer.set(value, location[i + 1]! + key.length);
  }

  private release(slot: number): void {
    const { location } = this.page(slot);
    const i = (slot & MASK) * 4;
    this.slabs.free(location[i]!, location[i + 1]!, location[i + 2]! + location[i + 3]!);
  }
}
