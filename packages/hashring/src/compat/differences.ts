import type { Member } from '../node.ts';
import { defaultDialect } from '../ring/default-dialect.ts';
import type { RingDialect } from '../ring/dialect.ts';
import type { Ring } from '../ring/ring.ts';
import type { CompatDialect, DialectRules } from './rules.ts';

/** A rule in which two presets differ. `a` and `b` describe the rule of each. */
export type Difference =
  /** The key hashes differ, so nearly all keys move and other differences hardly matter. */
  | { readonly rule: 'key-hash'; readonly a: string; readonly b: string }
  | { readonly rule: 'point-hash'; readonly a: string; readonly b: string }
  /** Point labels differ for `nodes` nodes, of which `node` is the first. */
  | { readonly rule: 'label'; readonly a: string; readonly b: string; readonly node: string; readonly nodes: number }
  /** Point counts differ for `nodes` nodes. `node` is the first of them, and `a` and `b` are its counts. */
  | {
      readonly rule: 'point-count';
      readonly a: number;
      readonly b: number;
      readonly node: string;
      readonly nodes: number;
    }
  | { readonly rule: 'search'; readonly a: string; readonly b: string }
  /**
   * The tie-breaking rules differ. This affects only positions where several nodes have a point, and `positions` is the
   * number of those.
   */
  | { readonly rule: 'ties'; readonly a: string; readonly b: string; readonly positions: number }
  /** At least one of the presets is not a ring. */
  | { readonly rule: 'strategy'; readonly a: string; readonly b: string };

/**
 * Description of the default dialect. It is defined here to keep these strings out of bundles that use only the ring.
 */
const OUR_RULES: DialectRules = {
  program: '@dsys/hashring',
  keyHash: 'XXH32 with the seed "dsys"',
  pointHash: 'XXH32 with the seed "dsys"',
  labelOf: (id) => id,
};

/** Returns the description of a dialect's rules, or a generic description if the dialect has no `rules`. */
const rulesOf = (dialect: RingDialect): DialectRules =>
  dialect === defaultDialect
    ? OUR_RULES
    : ((dialect as Partial<CompatDialect>).rules ?? {
        program: dialect.name,
        keyHash: `that of ${dialect.name}`,
        pointHash: `that of ${dialect.name}`,
        labelOf: (id) => id,
      });

/** Returns the name of a dialect's key hash. Dialects with the same name give a key the same hash. */
export const keyHashOf = (dialect: RingDialect): string => rulesOf(dialect).keyHash;

/** Finds the rules in which two rings of the same nodes differ. The one with the largest effect comes first. */
export function differencesOf(a: Ring, b: Ring): Difference[] {
  const [ours, theirs] = [rulesOf(a.dialect), rulesOf(b.dialect)];
  const differences: Difference[] = [];
  if (ours.keyHash !== theirs.keyHash) differences.push({ rule: 'key-hash', a: ours.keyHash, b: theirs.keyHash });

  if (ours.pointHash !== theirs.pointHash) {
    differences.push({ rule: 'point-hash', a: ours.pointHash, b: theirs.pointHash });
  }

  const label = firstDifference(
    a.roster.members.map(({ id }) => [id, ours.labelOf(id)]),
    b.roster.members.map(({ id }) => [id, theirs.labelOf(id)]),
  );
  if (label !== null) differences.push({ rule: 'label', ...label });

  const count = firstDifference(pointCounts(a), pointCounts(b));
  if (count !== null) differences.push({ rule: 'point-count', ...count });
  if (a.dialect.search !== b.dialect.search) {
    differences.push({ rule: 'search', a: a.dialect.search, b: b.dialect.search });
  }

  if (a.dialect.ties !== b.dialect.ties) {
    const positions = sharedPositions(a);
    if (positions > 0) differences.push({ rule: 'ties', a: a.dialect.ties, b: b.dialect.ties, positions });
  }
  return differences;
}

interface FirstDifference<T> {
  readonly a: T;
  readonly b: T;
  readonly node: string;
  readonly nodes: number;
}

/** Compares a property of each node in two rings, which may list the nodes in different orders. */
function firstDifference<T>(
  ours: readonly (readonly [id: string, value: T])[],
  theirs: readonly (readonly [id: string, value: T])[],
): FirstDifference<T> | null {
  const byId = new Map(theirs);
  const different = ours.filter(([id, value]) => byId.get(id) !== value);
  const [first] = different;
  if (first === undefined) return null;
  return { a: first[1], b: byId.get(first[0])!, node: first[0], nodes: different.length };
}

function pointCounts(ring: Ring): (readonly [string, number])[] {
  const halves = ring.dialect.bits / 32;
  const points = ring.dialect.points(ring.roster.members, ring.pointsPerNode / ring.weightUnit);
  return ring.roster.members.map(({ id }: Member, i) => [id, points[i]!.length / halves]);
}

function sharedPositions(ring: Ring): number {
  let shared = 0;
  let previous: { position: number; id: string } | null = null;
  for (const { position, id } of ring.points()) {
    if (previous !== null && previous.position === position && previous.id !== id) shared++;
    previous = { position, id };
  }
  return shared;
}
