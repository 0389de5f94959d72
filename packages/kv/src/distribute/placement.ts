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
  const ranking = Rendezvous.of(ids);
  const capacity = Math.ceil(((1 + epsilon) * items.length) / ids.length);
  const loads = new Map(ids.map((id) => [id, 0]));
  const isBelowBound = (id: string): boolean => loads.get(id)! < capacity;
  const owners = new Map<string, string>();

  for (const item of items) {
    const first = ranking.owner(item);
    const id = isBelowBound(first) ? first : ranking.owners(item, { n: ids.length }).find(isBelowBound)!;
    loads.set(id, loads.get(id)! + 1);
    owners.set(item, id);
  }

  return owners;
}
