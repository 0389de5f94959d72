/**
 * Notes of monitors, by instance. States of monitors are shared by forks, so a change makes a new book: in pages, it shares
 * all but one of them with the old.
 */
export type Book<T> = ReadonlyMap<number, ReadonlyMap<number, T>>;

const ENTRIES_A_PAGE = 16;

const pageOf = (instance: number): number => Math.floor(instance / ENTRIES_A_PAGE);

export const entryOf = <T>(book: Book<T>, instance: number): T | undefined => book.get(pageOf(instance))?.get(instance);

/** The book with this entry in place of the one that was there. */
export function withEntry<T>(book: Book<T>, instance: number, entry: T): Book<T> {
  const page = pageOf(instance);
  return new Map(book).set(page, new Map(book.get(page)).set(instance, entry));
}
