/**
 * A pool's rules for weights. The verdict of `Ring.of` on a ring without a `weightUnit` depends on the hashes of the IDs,
 * so it could refuse the list that replaces a server, and the pool would keep calling the removed one. A pool therefore
 * only warns of an imbalance. Its first list is no exception, because after a restart, any list is the first.
 */
import { idOf, type RingNode } from '../node.ts';
import type { RingParts } from '../ring/core-ring.ts';
import { imbalanceOf, withWeightCheck } from '../ring/weight-scale.ts';
import { nodeName } from './passwords.ts';

export class ImbalanceWarning {
  private hasWarned = false;

  /** Builds a placement. Within `build`, `Ring.of` accepts an unbalanced ring, and the first one logs a warning. */
  watch<T>(build: () => T): T {
    return withWeightCheck((parts) => this.warnOnce(parts), build);
  }

  private warnOnce(parts: RingParts<RingNode>): void {
    const imbalance = this.hasWarned ? undefined : imbalanceOf(parts);
    if (imbalance === undefined) return;

    this.hasWarned = true;
    // biome-ignore lint/suspicious/noConsole: The caller has no other way to learn of it.
    console.warn(`openPool: ${imbalance} Pass it as placement: (nodes) => Ring.of(nodes, { weightUnit }).`);
  }
}

/**
 * Throws `RangeError` if a node has the weight 0, to which load balancers and DNS give different meanings. The error of
 * `Ring.of` cannot give this advice, because replicated commands throw it, so its text must not change.
 */
export function checkNoZeroWeight(nodes: readonly RingNode[]): void {
  const node = nodes.find((each) => typeof each === 'object' && each?.weight === 0 && typeof each.id === 'string');
  if (node === undefined) return;

  const message =
    `the weight of ${nodeName(idOf(node))} must be above 0, got 0. To drain a node, omit it from the list. ` +
    'In DNS SRV records, 0 means no preference, so use a default weight, such as weight: record.weight || 1.';
  throw Object.assign(new RangeError(message), { code: 'bad-option', option: 'weight' });
}
