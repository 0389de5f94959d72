const PAGE_BITS = 12;
const PAGE_ROWS = 1 << PAGE_BITS;

/** A table of unsigned 32-bit integers outside the heap. It grows page by page, so it never copies all of its rows. */
export class Rows {
  private readonly width: number;
  private pages: Uint32Array[] = [];
  private capacity = 0;

  constructor(width: number) {
    this.width = width;
  }

  /** Makes room for the rows up to this one. New rows are zero. */
  reserve(row: number): void {
    while (row >= this.capacity) {
      if (this.capacity >= PAGE_ROWS) {
        this.capacity = PAGE_ROWS * this.pages.push(new Uint32Array(PAGE_ROWS * this.width));
        continue;
      }
      // The first page doubles until it has the full size, so that a small table is cheap to clone.
      this.capacity = Math.max(8, 2 * this.capacity);
      const first = new Uint32Array(this.capacity * this.width);
      first.set(this.pages[0] ?? []);
      this.pages[0] = first;
    }
  }

  get(row: number, column: number): number {
    return this.pages[row >>> PAGE_BITS]![(row & (PAGE_ROWS - 1)) * this.width + column]!;
  }

  set(row: number, column: number, value: number): void {
    this.pages[row >>> PAGE_BITS]![(row & (PAGE_ROWS - 1)) * this.width + column] = value;
  }

  clone(): Rows {
    const copy = new Rows(this.width);
    copy.pages = this.pages.map((page) => page.slice());
    copy.capacity = this.capacity;
    return copy;
  }
}
