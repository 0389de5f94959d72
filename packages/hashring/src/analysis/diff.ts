import { outOfRange, RingError, resolveStructureOptions, wrongType } from '../errors.ts';
import type { RingNode } from '../node.ts';
import { type NodeOrder, preferenceList } from '../preference.ts';
import type { RingDialect } from '../ring/dialect.ts';
import type { PointTable } from '../ring/points.ts';
import { sweep } from '../ring/sweep.ts';
import type { Roster } from '../roster.ts';
import { copiesOf, MigrationPlan, type PlanRange } from './plan.ts';

/** Options for {@link diff}. */
export interface DiffOptions {
  /**
   * Replication factor. Each range lists this many nodes, or all nodes if the ring has fewer.
   *
   * @defaultValue 1
   */
  readonly replicas?: number | undefined;
  /**
   * Set to `'zone'` to spread replicas across zones, as in {@link OwnersOptions.spread}.
   *
   * @defaultValue Zones are ignored.
   */
  readonly spread?: 'zone' | undefined;
}

/** The ring properties that a migration plan needs. Every `Ring` implements this interface. */
export interface PlanSide {
  /** The ring's dialect. */
  readonly dialect: RingDialect;
  /** The ring's fingerprint, which identifies it in the plan. */
  readonly fingerprint: string;
  /** @internal */
  readonly table: PointTable;
  /** @internal */
  readonly roster: Roster<RingNode>;
}

/**
 * Computes the migration plan for rebalancing from one ring to another, in one pass over their points. The plan lists
 * every range whose set of replicas changes; a change of order alone is not listed.
 *
 * @throws RingError `different-dialects` if the rings use different dialects.
 * @throws RangeError if `replicas` is not a positive integer.
 * @example
 * ```ts
 * import { diff, Ring } from '@dsys/hashring';
 *
 * const before = Ring.of(['a', 'b', 'c']);
 * const plan = diff(before, before.with('d'), { replicas: 2 });
 * console.log(plan.moved.toFixed(2)); // → 0.46
 * for (const { from, to, share } of plan.matrix) {
 *   console.log(`copy ${Math.round(100 * share)} % of the keys from ${from} to ${to}`);
 * }
 * ```
 */
export function diff(before: PlanSide, after: PlanSide, options: DiffOptions = {}): MigrationPlan {
  const { replicas = 1, spread } = resolveStructureOptions(
    'diff',
    options,
    { replicas: true, spread: true },
    { suggestions: { n: 'replicas', replicationFactor: 'replicas' } },
  );

  for (const [name, side] of Object.entries({ before, after })) {
    if (typeof side?.dialect !== 'object') throw wrongType(name, 'a ring', side);
  }

  if (before.dialect.name !== after.dialect.name) {
    throw new RingError(
      'different-dialects',
      `both rings must use the same dialect, got ${before.dialect.name} and ${after.dialect.name}`,
    );
  }
  if (!(Number.isInteger(replicas) && replicas >= 1)) throw outOfRange('replicas', 'an integer of 1 or more', replicas);

  const list = { n: replicas, spread };
  const ranges: PlanRange[] = [];
  sweep(
    [before, after],
    ([a, b]) => [holders(before, a!, list), holders(after, b!, list)] as const,
    (start, end, [from, to]) => {
      if (from.length === to.length && to.every((id) => from.includes(id))) return;
      const last = ranges.at(-1);
      if (last?.end === start && isSame(last.from, from) && isSame(last.to, to)) {
        ranges[ranges.length - 1] = { ...last, end };
      } else {
        ranges.push({ start, end, from, to, copies: copiesOf(from, to) });
      }
    },
  );

  return new MigrationPlan({
    dialect: before.dialect,
    replicas,
    before: before.fingerprint,
    after: after.fingerprint,
    ranges,
  });
}

function holders(side: PlanSide, order: NodeOrder, options: { n: number; spread: 'zone' | undefined }): string[] {
  return preferenceList(side.roster, order, options).map((index) => side.roster.members[index]!.id);
}

const isSame = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((id, i) => id === b[i]);
