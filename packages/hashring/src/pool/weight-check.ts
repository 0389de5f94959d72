/**
 * A pool's rule for rings without a `weightUnit`. The verdict of `Ring.of` depends on the hashes of the IDs, so it could
 * refuse the list that replaces a server, and the pool would keep calling the removed one. A pool therefore refuses only
 * its first list, and only for its weights and options. Decision 94 has the measurements behind the bounds.
 */
import type { RingNode } from '../node.ts';
import type { RingParts } from '../ring/core-ring.ts';
import { defaultDialect } from '../ring/default-dialect.ts';
import { imbalanceOf, meanWeightOf, weightUnitError, withWeightCheck } from '../ring/weight-scale.ts';

const MIN_MEAN_WEIGHT = 0.25;
const MAX_MEAN_WEIGHT = 128;

export class WeightCheck {
  private hasWarned = false;

  /** Builds a placement. Throws `RangeError` if it is the first, and its weights need a `weightUnit`. */
  run<T>(build: () => T, isFirstList: boolean): T {
    return withWeightCheck((parts) => {
      if (isFirstList) checkMeanWeight(parts);
      this.warnOfImbalance(parts);
    }, build);
  }

  private warnOfImbalance(parts: RingParts<RingNode>): void {
    const imbalance = this.hasWarned ? undefined : imbalanceOf(parts);
    if (imbalance === undefined) return;

    this.hasWarned = true;
    // biome-ignore lint/suspicious/noConsole: The caller has no other way to learn of it.
    console.warn(`openPool: ${imbalance} Pass it as placement: (nodes) => Ring.of(nodes, { weightUnit }).`);
  }
}

function checkMeanWeight(parts: RingParts<RingNode>): void {
  if (parts.dialect !== defaultDialect) return;

  // Rounding keeps the verdict independent of the order in which the weights were added, which is that of the IDs.
  const mean = Number(meanWeightOf(parts).toPrecision(10));
  // More points per node make up for small weights, and fewer for large ones.
  const density = parts.pointsPerNode / defaultDialect.pointsPerNode.default;
  const min = MIN_MEAN_WEIGHT / Math.max(density, 1);
  const max = MAX_MEAN_WEIGHT / Math.min(density, 1);
  if (mean >= min && mean <= max) return;

  const typical = Number(mean.toPrecision(4));
  throw weightUnitError(
    `the mean weight must be ${min}..${max} to balance the ring without a weightUnit, got ${mean}. ` +
      `Pass placement: (nodes) => Ring.of(nodes, { weightUnit: ${typical} }) in every process. ` +
      'That moves keys, so if data is already placed, set it to 1.',
  );
}
