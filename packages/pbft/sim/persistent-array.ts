/** A persistent array, for monitor states that forks share. An update copies a chunk of 64 elements. */
const SIZE = 64;

export class PersistentArray<T> {
  private readonly boards: readonly (readonly (T | undefined)[])[];

  constructor(boards: readonly (readonly (T | undefined)[])[] = []) {
    this.boards = boards;
  }

  get(place: number): T | undefined {
    return this.boards[Math.floor(place / SIZE)]?.[place % SIZE];
  }

  set(place: number, value: T): PersistentArray<T> {
    const boards = this.boards.slice();
    const at = Math.floor(place / SIZE);
    while (boards.length <= at) boards.push([]);
    const board = boards[at]!.slice();
    board[place % SIZE] = value;
    boards[at] = board;
    return new PersistentArray(boards);
  }

  /** Formats all values with `of`. */
  text(of: (value: T) => string): string {
    return JSON.stringify(this.boards.map((board) => board.map((value) => value && of(value))));
  }
}
