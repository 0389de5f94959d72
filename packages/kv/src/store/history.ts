/**
 * The changes in the order in which they happened. Watches read them, and compaction removes them from the front. A
 * change is a put or a delete of a version, and keeps its *position* in the history for as long as it exists.
 */
import type { Versions } from './versions.ts';

const PAGE_SIZE = 2_048;
/** Positions can exceed 2^32, but `&` still yields their low bits. */
const MASK = PAGE_SIZE - 1;

interface Page {
  /** Twice the slot, plus 1 for a delete. */
  readonly changes: Uint32Array;
  /** The running total of obsolete bytes after each change. It is exact at the end of a revision. */
  readonly obsoleteBytes: Float64Array;
}

export class History {
  /** The position of the first change. */
  start = 0;
  /** The position after the last change. */
  end = 0;
  /** Total size of all versions that were ever overwritten or deleted. */
  obsoleteBytes = 0;
  private readonly versions: Versions;
  private readonly pages: Page[] = [];
  private droppedPages = 0;
  private droppedBytes = 0;

  constructor(versions: Versions) {
    this.versions = versions;
  }

  /** @param obsoleteBytes - The size of the version that the change ends, or 0. */
  push(slot: number, isDelete: boolean, obsoleteBytes: number): void {
    const at = this.end++ & MASK;
    if (at === 0) this.pages.push({ changes: new Uint32Array(PAGE_SIZE), obsoleteBytes: new Float64Array(PAGE_SIZE) });
    const page = this.pages[this.pages.length - 1]!;
    this.obsoleteBytes += obsoleteBytes;
    page.changes[at] = slot * 2 + (isDelete ? 1 : 0);
    page.obsoleteBytes[at] = this.obsoleteBytes;
  }

  /** Adds to the size that the last change has made obsolete. */
  addObsoleteBytes(bytes: number): void {
    this.obsoleteBytes += bytes;
    this.pages.at(-1)!.obsoleteBytes[(this.end - 1) & MASK] = this.obsoleteBytes;
  }

  /** Removes the first change. */
  shift(): void {
    this.droppedBytes = this.obsoleteBytesBefore(this.start + 1);
    if ((++this.start & MASK) !== 0) return;
    this.pages.shift();
    this.droppedPages++;
  }

  slot(position: number): number {
    return this.page(position).changes[position & MASK]! >>> 1;
  }

  isDelete(position: number): boolean {
    return (this.page(position).changes[position & MASK]! & 1) === 1;
  }

  revision(position: number): number {
    const slot = this.slot(position);
    return this.isDelete(position) ? this.versions.endRevision(slot) : this.versions.modRevision(slot);
  }

  /** Returns the value that `obsoleteBytes` had before the change at this position. */
  obsoleteBytesBefore(position: number): number {
    if (position === this.start) return this.droppedBytes;
    return this.page(position - 1).obsoleteBytes[(position - 1) & MASK]!;
  }

  /** Returns the position of the first change at or after a revision. */
  positionOf(revision: number): number {
    return this.search((position) => this.revision(position) >= revision);
  }

  /** Returns the first position that satisfies a condition that stays true once it is true, or `end`. */
  search(isReached: (position: number) => boolean): number {
    let low = this.start;
    for (let high = this.end; low < high;) {
      const middle = Math.floor((low + high) / 2);
      if (isReached(middle)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  private page(position: number): Page {
    return this.pages[Math.floor(position / PAGE_SIZE) - this.droppedPages]!;
  }
}
