/**
 * Per-instance monitor state as a persistent, paged map. Forked simulations share it, so an update copies one page and
 * shares the rest.
 */
export type PagedMap<T> = ReadonlyMap<number, ReadonlyMap<number, T>>;

const ENTRIES_A_PAGE = 16;

const pageOf = (instance: number): number => Math.floor(instance / ENTRIES_A_PAGE);

export const entryOf = <T>(pages: PagedMap<T>, instance: number): T | undefined =>
  pages.get(pageOf(instance))?.get(instance);

/** Returns a copy with this instance's entry replaced. */
export function withEntry<T>(pages: PagedMap<T>, instance: number, entry: T): PagedMap<T> {
  const page = pageOf(instance);
  return new Map(pages).set(page, new Map(pages.get(page)).set(instance, entry));
}
