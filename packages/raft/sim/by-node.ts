/**
 * A monitor's state for one node. It is kept in an immutable list, because with so few nodes a record is five times
 * slower to look up and copy.
 */
interface OfNode {
  readonly node: string;
}

/**
 * Returns the name of a node's disk. Monitors that track disks treat a new disk as another node, because the old disk's
 * acknowledgements may still count.
 */
export const diskName = (node: string, incarnation: number): string =>
  incarnation === 1 ? node : `${node}/${incarnation}`;

export function ofNode<T extends OfNode>(all: readonly T[], node: string): T | undefined {
  for (let i = 0; i < all.length; i++) if (all[i]!.node === node) return all[i];
  return undefined;
}

/** Returns the list with this node's entry replaced by `one`. */
export function withNode<T extends OfNode>(all: readonly T[], one: T): readonly T[] {
  const copy = all.slice();
  let at = 0;
  while (at < copy.length && copy[at]!.node !== one.node) at++;
  copy[at] = one;
  return copy;
}
