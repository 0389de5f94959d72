import type { Member, RingNode } from '../node.ts';
import { CIRCLE } from '../ring/points.ts';
import { type Placed, sweep } from '../ring/sweep.ts';
import type { Roster } from '../roster.ts';

/** The exact distribution of the key space over nodes and zones. */
export interface Ownership<N extends RingNode = RingNode> {
  /** Share of each node, in the order of the strategy's `nodes`. */
  readonly nodes: readonly NodeShare<N>[];
  /** Share of each zone, in order of first appearance. */
  readonly zones: readonly ZoneShare[];
  /**
   * Load imbalance: the largest ratio of a node's share to its expected share. 1 is perfect. With equal weights, this
   * is the maximum divided by the mean.
   */
  readonly maxOverMean: number;
}

/** The share of one node. */
export interface NodeShare<N extends RingNode = RingNode> {
  /** The node as it was passed in. */
  readonly node: N;
  /** The node's ID. */
  readonly id: string;
  /** The node's zone, or `''` if it has none. */
  readonly zone: string;
  /** The node's current weight. */
  readonly weight: number;
  /** Fraction of the key space that the node owns. All shares add up to 1. */
  readonly share: number;
  /** The node's weight divided by the total weight. */
  readonly expected: number;
}

/** The share of all nodes in one zone. */
export interface ZoneShare {
  /** The zone's name. */
  readonly zone: string;
  /** Fraction of the key space that the zone's nodes own. */
  readonly share: number;
  /** The zone's weight divided by the total weight. */
  readonly expected: number;
}

/** An arc of a ring: the keys at `[start, end)` belong to `node`. */
export interface RingRange<N extends RingNode = RingNode> {
  /** Start position, inclusive. */
  readonly start: number;
  /** End position, exclusive; 2^32 at the end of the ring. */
  readonly end: number;
  /** The owner of the range. */
  readonly node: N;
  /** The owner's ID. */
  readonly id: string;
}

/**
 * Returns the share of each node, by index. Shares are integer multiples of 2^-32, so they are exact, except for
 * rounding in a 64-bit dialect.
 */
export function sharesOf(ring: Placed & { readonly size: number }): Float64Array {
  const shares = new Float64Array(ring.size);
  sweep(
    [ring],
    ([walk]) => walk!.nextNode(),
    (start, end, node) => {
      shares[node]! += (end - start) / CIRCLE;
    },
  );
  return shares;
}

/** Builds the ownership report from the per-node shares: adds each node's expected share, and totals by zone. */
export function ownershipOf<N extends RingNode>(roster: Roster<N>, shares: Float64Array): Ownership<N> {
  const { nodes, members } = roster;
  const totalWeight = members.reduce((sum, member) => sum + member.weight, 0);
  const zones = new Map<string, { zone: string; share: number; expected: number }>();

  const shareOf = ({ id, zone, weight }: Member, index: number): NodeShare<N> => {
    const share = shares[index]!;
    const expected = weight / totalWeight;
    const all = zones.get(zone) ?? { zone, share: 0, expected: 0 };
    all.share += share;
    all.expected += expected;
    zones.set(zone, all);
    return { node: nodes[index]!, id, zone, weight, share, expected };
  };

  const list = members.map(shareOf);
  return { nodes: list, zones: [...zones.values()], maxOverMean: maxOverMean(list) };
}

const maxOverMean = (shares: readonly { share: number; expected: number }[]): number =>
  shares.reduce((max, { share, expected }) => Math.max(max, share / expected), 0);

/** Returns the ranges that cover the ring from 0 to 2^32. Adjacent ranges with the same owner are merged. */
export function rangesOf<N extends RingNode>(ring: Placed & { readonly roster: Roster<N> }): RingRange<N>[] {
  const { nodes, members } = ring.roster;
  const ranges: RingRange<N>[] = [];
  let rangeStart = 0;
  let owner = -1;

  const close = (end: number): void => {
    if (owner >= 0) ranges.push({ start: rangeStart, end, node: nodes[owner]!, id: members[owner]!.id });
  };

  sweep(
    [ring],
    ([walk]) => walk!.nextNode(),
    (start, _end, node) => {
      if (node === owner) return;
      close(start);
      rangeStart = start;
      owner = node;
    },
  );

  close(CIRCLE);
  return ranges;
}
