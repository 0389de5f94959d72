/**
 * Quorum intersection checks. Paxos is safe only if every phase 1 quorum shares an acceptor with every phase 2 quorum,
 * because that acceptor reports to a new proposer what an earlier ballot may have chosen.
 *
 * A superset of a quorum is a quorum. Disjoint quorums therefore exist exactly if the members can be partitioned into
 * two sides, one containing a phase 1 quorum and the other a phase 2 quorum.
 */
import { BrandedRangeError } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import { checkQuorumSystem } from './quorum-checks.ts';
import { type ExplicitQuorums, type Grid, hasQuorum, membersOf, type QuorumSystem } from './quorums.ts';
import { isWeighed, partitionByWeight } from './weighted-intersection.ts';

/** A phase 1 quorum and a phase 2 quorum that share no member. */
export interface DisjointQuorums {
  /** The phase 1 quorum. */
  readonly phase1: readonly NodeId[];
  /** The phase 2 quorum. */
  readonly phase2: readonly NodeId[];
}

/**
 * The quorum systems of the two phases do not intersect, so Paxos could choose two values. `phase1` and `phase2` are a
 * counterexample.
 */
export class NonIntersectingQuorums extends BrandedRangeError implements DisjointQuorums {
  protected static override readonly errorBrand: string = '@dsys/paxos NonIntersectingQuorums';
  override readonly name: string = 'NonIntersectingQuorums';
  /**
   * A phase 1 quorum and a phase 2 quorum have no member in common. Enlarge the quorums. If they are sizes, their sum
   * must exceed the number of acceptors.
   */
  readonly code = 'quorums-miss-each-other';
  readonly phase1: readonly NodeId[];
  readonly phase2: readonly NodeId[];

  constructor({ phase1, phase2 }: DisjointQuorums) {
    super(
      `every phase 1 quorum must intersect every phase 2 quorum: ${named(phase1)} and ${named(phase2)} have no member in common`,
    );
    this.phase1 = phase1;
    this.phase2 = phase2;
  }
}

/**
 * Checks that two quorum systems are safe for the two phases of Paxos. Takes milliseconds for 100 members, and about a
 * second at the limit of 1,000.
 *
 * @param phase2 - Defaults to `phase1`.
 * @throws {@link NonIntersectingQuorums} with a counterexample if the systems do not intersect.
 * @throws `RangeError` or `TypeError` with code `bad-option` if an argument is not a valid quorum system.
 * @example
 * ```ts
 * import { checkQuorums } from '@dsys/paxos';
 *
 * const members = ['a', 'b', 'c', 'd', 'e'];
 * checkQuorums({ kind: 'counted', members, needed: 4 }, { kind: 'counted', members, needed: 2 });
 * ```
 */
export function checkQuorums(phase1: QuorumSystem, phase2: QuorumSystem = phase1): void {
  const missed = disjointQuorums(phase1, phase2);
  if (missed !== null) throw new NonIntersectingQuorums(missed);
}

/**
 * Returns whether every quorum of `phase1` shares a member with every quorum of `phase2`.
 *
 * @example
 * ```ts
 * import { intersects } from '@dsys/paxos';
 *
 * const rows = [['a', 'b'], ['c', 'd']];
 * intersects({ kind: 'grid', rows, quorum: 'row' }, { kind: 'grid', rows, quorum: 'column' }); // true
 * ```
 */
export const intersects = (phase1: QuorumSystem, phase2: QuorumSystem): boolean =>
  disjointQuorums(phase1, phase2) === null;

/** Returns two minimal quorums that share no member, or `null` if the systems intersect. */
export function disjointQuorums(phase1: QuorumSystem, phase2: QuorumSystem): DisjointQuorums | null {
  checkQuorumSystem(phase1, 'phase1');
  checkQuorumSystem(phase2, 'phase2');
  const side = sideWithout(phase1, phase2);
  if (side === null) return null;
  const others = new Set(side);
  const rest = membersOf(phase2).filter((member) => !others.has(member));
  return { phase1: smallestWithin(phase1, side), phase2: smallestWithin(phase2, rest) };
}

/** Finds a set that contains a `phase1` quorum and whose complement contains a `phase2` quorum. */
function sideWithout(phase1: QuorumSystem, phase2: QuorumSystem): readonly NodeId[] | null {
  // A grid or a list has few minimal quorums, so test each one against the other system.
  if (!isWeighed(phase1)) return quorumsOf(phase1).find((quorum) => hasQuorumWithout(phase2, quorum)) ?? null;
  if (isWeighed(phase2)) return partitionByWeight(phase1, phase2);
  const other = quorumsOf(phase2).find((quorum) => hasQuorumWithout(phase1, quorum));
  return other === undefined ? null : membersOf(phase1).filter((member) => !other.includes(member));
}

function hasQuorumWithout(system: QuorumSystem, quorum: readonly NodeId[]): boolean {
  const taken = new Set(quorum);
  return hasQuorum(system, (member) => !taken.has(member));
}

/** Reduces a quorum to a minimal one. */
function smallestWithin(system: QuorumSystem, members: readonly NodeId[]): NodeId[] {
  const kept = new Set(members);
  for (const member of members) {
    kept.delete(member);
    if (!hasQuorum(system, (id) => kept.has(id))) kept.add(member);
  }
  return [...kept];
}

/** Enumerates quorums such that every quorum of the system contains one of them. */
function quorumsOf(system: Grid | ExplicitQuorums): readonly (readonly NodeId[])[] {
  if (system.kind === 'listed') return system.quorums;
  const { rows, quorum } = system;
  const columns = rows[0]!.map((_, column) => rows.map((row) => row[column]!));
  if (quorum === 'row') return rows;
  if (quorum === 'column') return columns;
  return rows.flatMap((row) => columns.map((column) => [...row, ...column]));
}

/** Formats at most ten members for an error message. */
function named(members: readonly NodeId[]): string {
  const more = members.length > 10 ? `, and ${members.length - 10} more` : '';
  return `{${members.slice(0, 10).join(', ')}${more}}`;
}
