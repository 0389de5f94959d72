/**
 * Refuses weights whose scale unbalances a ring of the default dialect. Small weights give a node too few points.
 * Large ones make points coincide: XXH32 adds the point's number, multiplied by a constant, to its state, so the points
 * of two IDs can be overlapping runs of one sequence, and the lower ID wins every tie.
 */

import { sharesOf } from '../analysis/ownership.js';
import type { RingNode } from '../node.js';
import type { RingParts } from './core-ring.js';
import { defaultDialect } from './default-dialect.js';

/** Mean weights that need no check. */
const MIN_SCALE = 0.5;
const MAX_SCALE = 8;
/** A share of n random points deviates by 1 / √n. This many standard deviations are no longer chance. */
const MAX_DEVIATIONS = 4;

/** Throws `RangeError` if a `weightUnit` would balance the ring better. */
export function checkWeightScale(parts: RingParts<RingNode>): void {
  const { dialect, pointsPerNode } = parts;
  const { members } = parts.roster;
  if (dialect !== defaultDialect) return;

  const mean = members.reduce((sum, { weight }) => sum + weight, 0) / members.length;
  if (mean >= MIN_SCALE && mean <= MAX_SCALE) return;

  const shares = sharesOf({ ...parts, size: members.length });
  // A high `pointsPerNode` may already make up for small weights, so demand no more than the default balance.
  const typicalPoints = Math.min(pointsPerNode, dialect.pointsPerNode.default);
  for (const [i, { weight }] of members.entries()) {
    const ratio = (shares[i]! * mean * members.length) / weight;
    if (Math.abs(ratio - 1) <= MAX_DEVIATIONS / Math.sqrt((typicalPoints * weight) / mean)) continue;

    // The message omits the node's ID, which may be a URL with a password.
    const message =
      `the scale of the weights gives a node ${ratio.toFixed(2)} times its fair share. Set weightUnit to a typical weight, ` +
      `such as ${Number(mean.toPrecision(4))}, in every process. That moves keys, so if data is already placed, set it to 1.`;
    throw Object.assign(new RangeError(message), { code: 'bad-option', option: 'weightUnit' });
  }
}
