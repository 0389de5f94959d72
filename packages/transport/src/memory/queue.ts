/** The places at the front that are free are cut off once there are so many, and as many as are taken. */
const FREE_TO_CUT = 1024;

/** Whose turn comes when. The first leaves at the same cost however many wait behind it. */
export class Row<T> {
  private places: (T | undefined)[] = [];
  private first = 0;

  get length(): number {
    return this.places.length - this.first;
  }

  /** The one that has `ahead` others in front of it. */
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
    if (this.first < FREE_TO_CUT || this.first < this.length) return;
    this.places = this.places.slice(this.first);
    this.first = 0;
  }

  *[Symbol.iterator](): Generator<T> {
    for (let ahead = 0; ahead < this.length; ahead++) yield this.at(ahead);
  }
}
