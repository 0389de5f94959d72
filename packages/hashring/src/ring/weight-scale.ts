/**
 * Detects weights whose scale unbalances a ring of the default dialect. Small weights give a node too few points.
 * Large ones make points coincide: XXH32 adds the point's number, multiplied by a constant, to its state, so the points
 * of two IDs can be overlapping runs of one sequence, and the lower ID wins every tie.
 *
 * `Ring.of` refuses such a ring, whereas a change and a pool (`pool/weight-check.ts`) warn of it.
 */

import { sharesOf } from '../analysis/ownership.ts';
import type { RingNode } from '../node.ts';
import type { RingParts } from './core-ring.ts';
import { defaultDialect } from './default-dialect.ts';
import type { PointTable } from './points.ts';

type Parts = RingParts<RingNode>;

/** Mean weights that need no check. */
const MIN_SCALE = 0.5;
const MAX_SCALE = 8;
/** A share of n random points deviates by 1 / √n. This many standard deviations are no longer chance. */
const MAX_DEVIATIONS = 4;

/** Describes the imbalance and its remedy, if a `weightUnit` would balance the ring better. */
export function imbalanceOf(parts: Parts): string | undefined {
  const { dialect, pointsPerNode } = parts;
  const { members } = parts.roster;
  if (dialect !== defaultDialect) return undefined;

  const mean = members.reduce((sum, { weight }) => sum + weight, 0) / members.length;
  if (mean >= MIN_SCALE && mean <= MAX_SCALE) return undefined;

  const shares = sharesOf({ ...parts, size: members.length });
  // A high `pointsPerNode` may already make up for small weights, so demand no more than the default balance.
  const typicalPoints = Math.min(pointsPerNode, dialect.pointsPerNode.default);
  for (const [i, { weight }] of members.entries()) {
    const ratio = (shares[i]! * mean * members.length) / weight;
    if (Math.abs(ratio - 1) <= MAX_DEVIATIONS / Math.sqrt((typicalPoints * weight) / mean)) continue;

    // The text omits the node's ID, which may be a URL with a password. Replicated commands throw it, so it must not change.
    return (
      `the scale of the weights gives a node ${ratio.toFixed(2)} times its fair share. Set weightUnit to a typical weight, ` +
      `such as ${Number(mean.toPrecision(4))}, in every process. That moves keys, so if data is already placed, set it to 1.`
    );
  }
  return undefined;
}

/** Checks a new ring that has no `weightUnit`. By default, it throws `RangeError` if the ring is unbalanced. */
export let checkWeightScale = (parts: Parts): void => {
  const imbalance = imbalanceOf(parts);
  if (imbalance === undefined) return;
  throw Object.assign(new RangeError(imbalance), { code: 'bad-option', option: 'weightUnit' });
};

/** Calls the synchronous function `build`, in which `Ring.of` uses `check` in place of its own check. */
export function withWeightCheck<T>(check: (parts: Parts) => void, build: () => T): T {
  const outer = checkWeightScale;
  checkWeightScale = check;
  try {
    return build();
  } finally {
    checkWeightScale = outer;
  }
}

/**
 * A ring without a `weightUnit` shares one record with all rings that are derived from it. The record is not a field,
 * so that it has no effect on comparisons of rings.
 */
const watches = new WeakMap<PointTable, { isDone: boolean }>();

/** Makes {@link watchedChange} check the changes of this ring. */
export function watchWeightScale({ table }: Parts): void {
  watches.set(table, { isDone: false });
}

/** Returns `after`, and warns if it is the first of its rings that a change has unbalanced. */
export function watchedChange<P extends Parts>(before: Parts, after: P): P {
  const watch = watches.get(before.table);
  if (watch === undefined || watch.isDone) return after;
  watches.set(after.table, watch);

  const imbalance = imbalanceOf(after);
  if (imbalance === undefined) return after;

  watch.isDone = true;
  // A ring that was stored with its imbalance has probably been given a unit of 1 on purpose.
  // biome-ignore lint/suspicious/noConsole: The caller has no other way to learn of it.
  if (imbalanceOf(before) === undefined) console.warn(`Ring: after this change, ${imbalance}`);
  return after;
}
