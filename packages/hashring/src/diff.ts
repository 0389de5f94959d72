import type { RingDialect } from './dialect.js';
import { outOfRange, RingError, resolveOptions, wrongType } from './errors.js';
import type { RingNode } from './node.js';
import { copiesOf, MigrationPlan, type PlanRange } from './plan.js';
import type { PointTable } from './points.js';
import { type NodeOrder, preferenceList } from './preference.js';
import type { Roster } from './roster.js';
import { sweep } from './sweep.js';

/** Options of `diff`. */
export interface DiffOptions {
  /**
   * The number of nodes that hold each key, default 1. The ranges then have sets of this size, or of all nodes if there
   * are fewer.
   */
  readonly replicas?: number | undefined;
  /** How to spread replicas, as in `owners`. */
  readonly spread?: 'zone' | undefined;
}

/** The part of a ring that a plan needs. Any `Ring` has it. */
export interface PlanSide {
  /** The ring's dialect. */
  readonly dialect: RingDialect;
  /** The ring's fingerprint, by which the plan names it. */
  readonly fingerprint: string;
  /** @internal */
  readonly table: PointTable;
  /** @internal */
  readonly roster: Roster<RingNode>;
}

/**
 * Makes the migration plan between two rings of one dialect, with all positions that change hands. It leaves out ranges
 * whose nodes stay the same, even in another order. Throws `RingError` different-dialects, `RangeError`. Cost: one pass
 * over the points of both rings.
 */
export function diff(before: PlanSide, after: PlanSide, options: DiffOptions = {}): MigrationPlan {
  const { replicas = 1, spread } = resolveOptions(
    'diff',
    options,
    { replicas: true, spread: true },
    { suggestions: { n: 'replicas', replicationFactor: 'replicas' } },
  );
  for (const [name, side] of Object.entries({ before, after }))
    if (typeof side?.dialect !== 'object') throw wrongType(name, 'a ring', side);
  if (before.dialect.name !== after.dialect.name)
    throw new RingError(
      'different-dialects',
      `a plan needs two rings that hash keys alike, got the dialects ${before.dialect.name} and ${after.dialect.name}`,
    );
  if (!(Number.isInteger(replicas) && replicas >= 1)) throw outOfRange('replicas', 'an integer of 1 or more', replicas);
  const list = { n: replicas, spread };
  const ranges: PlanRange[] = [];
  sweep(
    [before, after],
    ([a, b]) => [holders(before, a!, list), holders(after, b!, list)] as const,
    (start, end, [from, to]) => {
      if (from.length === to.length && to.every((id) => from.includes(id))) return;
      const last = ranges.at(-1);
      if (last?.end === start && isSame(last.from, from) && isSame(last.to, to))
        ranges[ranges.length - 1] = { ...last, end };
      else ranges.push({ start, end, from, to, copies: copiesOf(from, to) });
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
