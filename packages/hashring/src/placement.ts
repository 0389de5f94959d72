import { wrongType } from './errors.ts';
import type { RingNode } from './node.ts';
import type { Key } from './ring/dialect.ts';

/**
 * The common interface of all placement strategies. Every process with the same nodes assigns a key to the same node.
 * Optional features are declared by {@link Ranked}, {@link Removable} and {@link Weighted}, so an unsupported call is a
 * compile error.
 */
export interface Placement<N extends RingNode = RingNode> {
  /** The nodes. The built-in strategies return a copy, so sorting or changing it moves no key. */
  readonly nodes: readonly N[];
  /** The number of nodes. */
  readonly size: number;
  /** The features that this strategy supports. */
  readonly capabilities: Capabilities;
  /** Returns the node that owns a key. */
  owner(key: Key): N;
  /**
   * Returns the owner of each key.
   *
   * @param out - Array to reuse for the result. It is resized to the number of keys.
   */
  ownerMany(keys: readonly Key[], out?: N[]): N[];
}

/** The features of a strategy, for code that selects one at run time. */
export interface Capabilities {
  /** The strategy's name, which never changes: `ring`, `rendezvous`, `maglev`, `jump`, `jump-back`, … */
  readonly strategy: string;
  /** Whether nodes may have weights. */
  readonly weights: boolean;
  /** Whether `owners` is supported, with replicas, zones and skipped nodes. */
  readonly owners: boolean;
  /** The nodes that can be removed: any, or only the last one. */
  readonly removal: 'any' | 'last';
  /**
   * Whether keys move only to or from the node that changes. Every `Ring` reports true, but guarantees it only if
   * `dialect.independent` is true. With other dialects, further keys can move, above all if weights are unequal.
   */
  readonly minimal: boolean;
  /** Whether nodes own ranges of positions, which a migration plan needs. */
  readonly ranges: boolean;
}

/** The nodes to skip: IDs or node objects (in an array, a `Set` …), or a predicate that is called at most once per node. */
export type Skip<N extends RingNode = RingNode> = Iterable<RingNode> | ((node: N) => boolean);

/** Options for `owners`. */
export interface OwnersOptions<N extends RingNode = RingNode> {
  /**
   * Replication factor: the number of nodes to return, at least 1. The list is shorter if too few nodes remain after
   * `skip`.
   */
  readonly n: number;
  /**
   * Set to `'zone'` to pick one node from each zone first, in ring order, then a second node from each zone, and so on.
   * All nodes without a zone share one.
   *
   * @defaultValue Zones are ignored.
   */
  readonly spread?: 'zone' | undefined;
  /**
   * Nodes to leave out, for example because they are down. The ring is not rebuilt.
   *
   * Without `spread`, a predicate gets the nodes in the key's order, until it has accepted `n` of them by returning false.
   * With `spread`, it may get them in any order, and may accept nodes that are not returned, so it must not reserve them.
   *
   * @defaultValue No node is skipped.
   */
  readonly skip?: Skip<N> | undefined;
}

/** A strategy that ranks all nodes for a key. */
export interface Ranked<N extends RingNode = RingNode> extends Placement<N> {
  /**
   * Returns a key's preference list: distinct nodes, owner first. The list for `n` is a prefix of the list for `n + 1`.
   * On a ring with an `independent` dialect, and with rendezvous hashing, skipping a node gives the same list as
   * removing it.
   */
  owners(key: Key, options: OwnersOptions<N>): N[];
}

/** A strategy from which any node can be removed. */
export interface Removable<N extends RingNode = RingNode> extends Placement<N> {
  /**
   * Returns a new placement with the node added.
   *
   * @throws RingError `duplicate-node` if the ID is already in use.
   */
  with<M extends RingNode>(node: M): Removable<N | M>;
  /**
   * Returns a new placement with the node removed.
   *
   * @throws RingError `unknown-node` if no node has this ID, or `empty-ring` if it is the only node.
   */
  without(id: string): Removable<N>;
}

/** A strategy with weights. */
export interface Weighted<N extends RingNode = RingNode> extends Placement<N> {
  /**
   * Returns a node's current weight.
   *
   * @throws RingError `unknown-node` if no node has this ID.
   */
  weightOf(id: string): number;
  /**
   * Returns a new placement with the node's weight changed.
   *
   * @throws RingError `unknown-node` if no node has this ID.
   * @throws RangeError if the weight is invalid.
   */
  reweight(id: string, weight: number): Weighted<N>;
}

/** Validates the arguments of `ownerMany`. Throws a `TypeError` that names the argument that is not an array. */
export function checkLists(keys: ArrayLike<unknown>, out: unknown[]): void {
  if (typeof keys !== 'object' || !(keys?.length >= 0)) throw wrongType('keys', 'an array of keys', keys);
  if (!Array.isArray(out)) throw wrongType('out', 'an array', out);
}
