/**
 * Per-instance monitor state as a persistent, paged map. Forked simulations share it, so an update copies one page and
 * shares the rest.
 */
export type Book<T> = ReadonlyMap<number, ReadonlyMap<number, T>>;

const ENTRIES_A_PAGE = 16;

const pageOf = (instance: number): number => Math.floor(instance / ENTRIES_A_PAGE);

export const entryOf = <T>(book: Book<T>, instance: number): T | undefined => book.get(pageOf(instance))?.get(instance);

/** Returns a copy with this instance's entry replaced. */
export function withEntry<T>(book: Book<T>, instance: number, entry: T): Book<T> {
  const page = pageOf(instance);
  return new Map(book).set(page, new Map(book.get(page)).set(instance, entry));
}
