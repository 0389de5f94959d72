/** The array is compacted when it has this many free slots at the front, and at least as many free slots as items. */
const COMPACT_THRESHOLD = 1024;

/** A FIFO queue. Removing the first item takes amortized constant time. */
export class Fifo<T> {
  private places: (T | undefined)[] = [];
  private first = 0;

  get length(): number {
    return this.places.length - this.first;
  }

  /** Returns the item at index `ahead`, counted from the front. */
  at(ahead: number): T {
    return this.places[this.first + ahead] as T;
  }

  push(item: T): void {
    this.places.push(item);
  }

  indexOf(item: T): number {
    return this.places.indexOf(item, this.first) - this.first;
  }

  leave(ahead: number): void {
    if (ahead > 0) {
      this.places.splice(this.first + ahead, 1);
      return;
    }
    this.places[this.first++] = undefined;
    if (this.first < COMPACT_THRESHOLD || this.first < this.length) return;
    this.places = this.places.slice(this.first);
    this.first = 0;
  }

  *[Symbol.iterator](): Generator<T> {
    for (let ahead = 0; ahead < this.length; ahead++) yield this.at(ahead);
  }
}
