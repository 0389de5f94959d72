import { ownershipOf, sharesOf } from '../analysis/ownership.ts';
import { compareUtf8, type RingNode } from '../node.ts';
import type { Roster } from '../roster.ts';
import { CIRCLE } from './points.ts';
import { type Placed, sweep } from './sweep.ts';

/**
 * An atomic membership change. Removals are applied first, then weights, then additions, so one change can replace a
 * node.
 */
export interface RingChange<N extends RingNode = RingNode> {
  /** IDs of the nodes to remove. */
  readonly remove?: Iterable<string> | undefined;
  /** New weights, by node ID. */
  readonly reweight?: Readonly<Record<string, number>> | undefined;
  /** Nodes to add. */
  readonly add?: Iterable<N> | undefined;
}

/** The predicted effect of a membership change. Shares are exact fractions of the key space. */
export interface RingPreview {
  /** Share of the keys that would change owner. */
  readonly moved: number;
  /** One entry per node in either ring, sorted by the UTF-8 bytes of the ID. */
  readonly nodes: readonly NodeMovement[];
  /** Load imbalance before the change, as defined by {@link Ownership.maxOverMean}. */
  readonly maxOverMeanBefore: number;
  /** Load imbalance after the change. */
  readonly maxOverMeanAfter: number;
}

/** The effect of a change on one node. Shares are exact fractions of the key space. */
export interface NodeMovement {
  /** The node's ID. */
  readonly id: string;
  /** Share owned before the change; 0 for an added node. */
  readonly before: number;
  /** Share owned after the change; 0 for a removed node. */
  readonly after: number;
  /** Share received from other nodes. */
  readonly gained: number;
  /** Share transferred to other nodes. */
  readonly lost: number;
}

interface Side extends Placed {
  readonly roster: Roster<RingNode>;
  readonly size: number;
}

/** Computes how ownership differs between two rings. */
export function previewOf(before: Side, after: Side): RingPreview {
  const movements = new Map<string, { id: string; before: number; after: number; gained: number; lost: number }>();

  const movementOf = (id: string) => {
    let movement = movements.get(id);
    if (movement === undefined) movements.set(id, (movement = { id, before: 0, after: 0, gained: 0, lost: 0 }));
    return movement;
  };

  let moved = 0;
  const [from, to] = [before, after].map(({ roster }) => roster.members.map(({ id }) => movementOf(id)));
  sweep(
    [before, after],
    ([a, b]) => [from![a!.nextNode()]!, to![b!.nextNode()]!] as const,
    (start, end, [left, right]) => {
      const share = (end - start) / CIRCLE;
      left.before += share;
      right.after += share;
      if (left === right) return;
      moved += share;
      left.lost += share;
      right.gained += share;
    },
  );

  return {
    moved,
    nodes: [...movements.values()].sort((a, b) => compareUtf8(a.id, b.id)),
    maxOverMeanBefore: ownershipOf(before.roster, sharesOf(before)).maxOverMean,
    maxOverMeanAfter: ownershipOf(after.roster, sharesOf(after)).maxOverMean,
  };
}
