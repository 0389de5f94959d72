/**
 * The in-memory log: the entries after a base, which is the last compacted entry (or index 0).
 *
 *     index    7      8  9  10  11
 *            base     └─ entries ─┘       firstIndex 8, lastIndex 11
 *
 * The log keeps prefix sums of the entry sizes, so the size of any range is one subtraction. The flow-control window
 * and the uncommitted bytes are computed this way, so there is no counter that could leak.
 */
import { assert } from '@dsys/codec';
import type { LogEntry } from './entry.ts';

/** Overhead charged per entry, so that size limits also bound the number of empty commands. */
export const ENTRY_OVERHEAD_BYTES = 32;

/** Returns the size of an entry as all limits count it. */
export const sizeOf = (entry: LogEntry): number => entry.bytes.length + ENTRY_OVERHEAD_BYTES;

/** The index, term and time of the last compacted entry. */
export interface LogBase {
  readonly index: number;
  readonly term: number;
  readonly timeMs: number;
}

/** The base of a log that has never been compacted. */
export const EMPTY_BASE: LogBase = { index: 0, term: 0, timeMs: 0 };

/**
 * The in-memory log: the entries after the last compacted one. Reads take constant time, except for `slice` and the
 * searches.
 */
export class RaftLog {
  /** The last compacted entry. */
  base: LogBase;
  /** Element i has index `base.index + 1 + i`. Terms never decrease. */
  private entries: LogEntry[] = [];
  /** Element i is the total size of all entries up to entry i, including compacted ones. */
  private sums: number[] = [];
  private baseSum = 0;

  /** Creates an empty log that continues after `base`. */
  constructor(base: LogBase = EMPTY_BASE) {
    this.base = base;
  }

  /** The index of the last compacted entry, or 0. */
  get baseIndex(): number {
    return this.base.index;
  }

  /** The index of the first entry, if there is one. */
  get firstIndex(): number {
    return this.base.index + 1;
  }

  /** The index of the last entry, or of the base. */
  get lastIndex(): number {
    return this.base.index + this.entries.length;
  }

  /** The term of the last entry, or of the base. */
  get lastTerm(): number {
    const { entries } = this;
    return entries.length === 0 ? this.base.term : entries[entries.length - 1]!.term;
  }

  /** The time of the last entry, or of the base. */
  get lastTimeMs(): number {
    const { entries } = this;
    return entries.length === 0 ? this.base.timeMs : entries[entries.length - 1]!.timeMs;
  }

  /** The term of the entry at `index`, or of the base: `baseIndex..lastIndex`. */
  termAt(index: number): number {
    const i = index - this.base.index - 1;
    if (i === -1) return this.base.term;
    assert(i >= 0 && i < this.entries.length, 'the index of a requested term is in the log');
    return this.entries[i]!.term;
  }

  /** The entry at `index`: `firstIndex..lastIndex`. */
  at(index: number): LogEntry {
    const entry = this.entries[index - this.base.index - 1];
    assert(entry !== undefined, 'a requested entry is in the log');
    return entry;
  }

  /**
   * Returns whether the entry or base at `index` has this term, which identifies the entry (Raft §5.3, Log Matching).
   */
  matches(index: number, term: number): boolean {
    return index >= this.base.index && index <= this.lastIndex && this.termAt(index) === term;
  }

  /** The entries `from..to`, both included. */
  slice(from: number, to: number): LogEntry[] {
    const first = this.base.index + 1;
    return this.entries.slice(from - first, to - first + 1);
  }

  /**
   * Returns the last index of a batch that starts at `from` and fits both limits. A single entry may exceed `maxBytes`.
   */
  batchEnd(from: number, maxBytes: number, maxEntries: number): number {
    const { sums } = this;
    const begin = from - this.base.index - 1;
    const limit = this.sumAt(from - 1) + maxBytes;
    const maxEnd = Math.min(sums.length, begin + maxEntries);
    let end = begin + 1;

    if (maxEnd > begin && sums[maxEnd - 1]! <= limit) {
      end = maxEnd;
    } else {
      while (end < maxEnd && sums[end]! <= limit) end++;
    }
    return this.base.index + end;
  }

  /** Returns the total size of the entries `after + 1..upTo`. */
  bytesBetween(after: number, upTo: number): number {
    return this.sumAt(upTo) - this.sumAt(after);
  }

  /**
   * Returns the highest index up to `from` whose term is at most `term`, but not below the base. Uses binary search.
   */
  findTermAtMost(from: number, term: number): number {
    const { entries } = this;
    let low = 0; // All entries before `low` have a term of at most `term`.
    let high = Math.min(from, this.lastIndex) - this.base.index;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (entries[middle]!.term <= term) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return this.base.index + low;
  }

  /** Returns the lowest index such that the entries after it, up to `upTo`, fit in `bytes`. */
  keepFrom(upTo: number, bytes: number): number {
    let low = this.base.index;
    let high = upTo;
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if (this.bytesBetween(middle, upTo) <= bytes) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /** Appends the next entry. */
  append(entry: LogEntry): void {
    const { sums } = this;
    assert(entry.index === this.lastIndex + 1, 'entries are consecutive');
    assert(entry.term >= this.lastTerm, 'terms in a log never decrease');
    sums.push((sums.length === 0 ? this.baseSum : sums[sums.length - 1]!) + sizeOf(entry));
    this.entries.push(entry);
  }

  /** Removes the entries from `index` on. */
  truncateFrom(index: number): void {
    const length = index - this.base.index - 1;
    assert(length >= 0, 'compacted entries are never truncated');
    if (length >= this.entries.length) return;
    this.entries.length = length;
    this.sums.length = length;
  }

  /** Discards all entries up to `index`, which must be in the log. */
  trimTo(index: number): void {
    if (index <= this.base.index) return;
    const { term, timeMs } = this.at(index);
    const count = index - this.base.index;
    this.baseSum = this.sums[count - 1]!;
    this.entries.splice(0, count);
    this.sums.splice(0, count);
    this.base = { index, term, timeMs };
  }

  /** Empties the log, so that it continues after `base`. */
  restart(base: LogBase): void {
    const { index, term, timeMs } = base;
    this.baseSum = this.sumAt(this.lastIndex);
    this.base = { index, term, timeMs };
    this.entries = [];
    this.sums = [];
  }

  /** Returns an independent copy that shares the immutable entries. */
  clone(): RaftLog {
    const copy = new RaftLog(this.base);
    copy.entries = this.entries.slice();
    copy.sums = this.sums.slice();
    copy.baseSum = this.baseSum;
    return copy;
  }

  private sumAt(index: number): number {
    const i = index - this.base.index - 1;
    if (i < 0) return this.baseSum;
    const { sums } = this;
    return i < sums.length ? sums[i]! : sums.length === 0 ? this.baseSum : sums[sums.length - 1]!;
  }
}
