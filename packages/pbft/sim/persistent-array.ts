/** A list by place that is never changed: to set a place copies 64 others. States of monitors are shared by forks. */
const SIZE = 64;

export class Shelf<T> {
  private readonly boards: readonly (readonly (T | undefined)[])[];

  constructor(boards: readonly (readonly (T | undefined)[])[] = []) {
    this.boards = boards;
  }

  get(place: number): T | undefined {
    return this.boards[Math.floor(place / SIZE)]?.[place % SIZE];
  }

  set(place: number, value: T): Shelf<T> {
    const boards = this.boards.slice();
    const at = Math.floor(place / SIZE);
    while (boards.length <= at) boards.push([]);
    const board = boards[at]!.slice();
    board[place % SIZE] = value;
    boards[at] = board;
    return new Shelf(boards);
  }

  /** All of it, each value by its own text. */
  text(of: (value: T) => string): string {
    return JSON.stringify(this.boards.map((board) => board.map((value) => value && of(value))));
  }
}
