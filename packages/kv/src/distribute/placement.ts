/**
 * Rendezvous hashing with bounded loads. Instances of different releases must compute the same placement, or some items
 * wait for adoption during a deployment. It is therefore part of the format, and `test/vectors` has a sample.
 */
import { Rendezvous } from '@dsys/hashring';

/** A lower bound would move more items when an instance joins or leaves. */
export const DEFAULT_EPSILON = 0.125;

/**
 * Maps each item to the first instance in its rendezvous order that is below capacity.
 *
 * @param items - Distinct items, sorted so that every instance fills the shares in the same order.
 * @param epsilon - The fraction by which a share may exceed the mean.
 */
export function place(
  items: readonly string[],
  ids: readonly string[],
  epsilon: number = DEFAULT_EPSILON,
): Map<string, string> {
  const ranking = rankingOf(ids);
  const capacity = Math.ceil(((1 + epsilon) * items.length) / ids.length);
  const loads = new Map(ids.map((id) => [id, 0]));
  const isBelowBound = (id: string): boolean => loads.get(id)! < capacity;
  const owners = new Map<string, string>();

  for (const item of items) {
    const first = ranking.owner(item).id;
    const id = isBelowBound(first)
      ? first
      : ranking.owners(item, { n: ids.length }).find(({ id }) => isBelowBound(id))!.id;
    loads.set(id, loads.get(id)! + 1);
    owners.set(item, id);
  }

  return owners;
}

/** Ranks instances for each item. All instances read the IDs from the store, so whitespace in one is harmless. */
export const rankingOf = (ids: readonly string[]): Rendezvous<{ readonly id: string }> =>
  Rendezvous.of(ids.map((id) => ({ id, allowWhitespace: true })));
