/**
 * Refuses a node list that would give a ring too many points, while the list is being read. Each built-in dialect has a
 * lower bound on its points that needs no hashing, so the cost of a refusal does not depend on the length of the list.
 */
import type { Admit } from '../roster.ts';
import type { RingDialect } from './dialect.ts';
import { checkPointCount, MAX_POINTS } from './points.ts';

/** Returns a node's part of a lower bound on the number of points. Only the sum over all nodes must be a lower bound. */
type MinPoints = (weight: number, pointsPerWeight: number) => number;
type Points = RingDialect['points'] & { readonly minPoints?: MinPoints };

/** Attaches a lower bound to a dialect's `points`. A derived dialect that replaces `points` thus loses the bound too. */
export const withMinPoints = (minPoints: MinPoints, points: RingDialect['points']): RingDialect['points'] =>
  Object.assign(points, { minPoints });

/** Returns a node's part of the lower bound, or 0 if the dialect has none. */
export function minPointsOf(dialect: RingDialect, weight: number, pointsPerWeight: number): number {
  // A weight above the dialect's limit gets its own error later.
  return (dialect.points as Points).minPoints?.(Math.min(weight, dialect.weight.max), pointsPerWeight) ?? 0;
}

/** Returns a function that throws at the first node with which the ring is certain to have too many points. */
export function pointLimit(dialect: RingDialect, pointsPerWeight: number): Admit {
  const { min, max } = dialect.pointsPerNode;
  const remedy = min < max ? 'lower pointsPerNode or, for large weights, set weightUnit' : 'use fewer or lighter nodes';
  let nodes = 0;
  let points = 0;
  return ({ weight }) => {
    nodes++;
    points += minPointsOf(dialect, weight, pointsPerWeight);
    if (points > MAX_POINTS) checkPointCount(points, ` (exceeded at node ${nodes}: ${remedy})`);
  };
}
