/**
 * Do two quorum systems always meet? Paxos is safe only if each quorum of phase 1 has an acceptor in common with each
 * quorum of phase 2: that acceptor tells the new proposer what an older one may have chosen.
 *
 * Sets that contain a quorum are quorums. So two quorums miss each other exactly if the members can be dealt out to two
 * sides, with a quorum of phase 1 on the one and a quorum of phase 2 on the other.
 */
import type { NodeId } from '@dsys/transport';
import { checkQuorumSystem } from './quorum-checks.js';
import { type Grid, hasQuorum, type Listed, membersOf, type QuorumSystem } from './quorums.js';
import { dealtByWeight, isWeighed } from './weighted-intersection.js';

/** A quorum of each phase, without a member in common. */
export interface DisjointQuorums {
  readonly phase1: readonly NodeId[];
  readonly phase2: readonly NodeId[];
}

/** Two systems that can't serve one instance of Paxos together: `phase1` and `phase2` could choose two values. */
export class NonIntersectingQuorums extends RangeError implements DisjointQuorums {
  override readonly name: string = 'QuorumsMissEachOther';
  readonly code = 'quorums-miss-each-other';
  readonly phase1: readonly NodeId[];
  readonly phase2: readonly NodeId[];

  constructor({ phase1, phase2 }: DisjointQuorums) {
    super(
      `every quorum of phase 1 must meet every quorum of phase 2: ${named(phase1)} and ${named(phase2)} have no member in common`,
    );
    this.phase1 = phase1;
    this.phase2 = phase2;
  }
}

/**
 * Throws `NonIntersectingQuorums`, which names a quorum of each, unless the two systems can serve the two phases of Paxos;
 * `bad-option` for what is no quorum system. Takes milliseconds for 100 members, and about a second at the limit of 1,000.
 */
export function checkQuorums(phase1: QuorumSystem, phase2: QuorumSystem = phase1): void {
  const missed = disjointQuorums(phase1, phase2);
  if (missed !== null) throw new NonIntersectingQuorums(missed);
}

/** Does every quorum of the one system have a member in common with every quorum of the other? */
export const intersects = (phase1: QuorumSystem, phase2: QuorumSystem): boolean =>
  disjointQuorums(phase1, phase2) === null;

/** Two quorums that miss each other, neither with a member too many; null if the systems intersect. */
export function disjointQuorums(phase1: QuorumSystem, phase2: QuorumSystem): DisjointQuorums | null {
  checkQuorumSystem(phase1, 'phase1');
  checkQuorumSystem(phase2, 'phase2');
  const side = sideWithout(phase1, phase2);
  if (side === null) return null;
  const others = new Set(side);
  const rest = membersOf(phase2).filter((member) => !others.has(member));
  return { phase1: smallestWithin(phase1, side), phase2: smallestWithin(phase2, rest) };
}

/** Members with a quorum of `phase1`, while all others together still have one of `phase2`. */
function sideWithout(phase1: QuorumSystem, phase2: QuorumSystem): readonly NodeId[] | null {
  // A grid or a list has few quorums that matter: each of them is held against the other system.
  if (!isWeighed(phase1)) return quorumsOf(phase1).find((quorum) => hasQuorumWithout(phase2, quorum)) ?? null;
  if (isWeighed(phase2)) return dealtByWeight(phase1, phase2);
  const other = quorumsOf(phase2).find((quorum) => hasQuorumWithout(phase1, quorum));
  return other === undefined ? null : membersOf(phase1).filter((member) => !other.includes(member));
}

function hasQuorumWithout(system: QuorumSystem, quorum: readonly NodeId[]): boolean {
  const taken = new Set(quorum);
  return hasQuorum(system, (member) => !taken.has(member));
}

/** Drops each member that the quorum doesn't need. */
function smallestWithin(system: QuorumSystem, members: readonly NodeId[]): NodeId[] {
  const kept = new Set(members);
  for (const member of members) {
    kept.delete(member);
    if (!hasQuorum(system, (id) => kept.has(id))) kept.add(member);
  }
  return [...kept];
}

/** Quorums such that each quorum of the system contains one of them. */
function quorumsOf(system: Grid | Listed): readonly (readonly NodeId[])[] {
  if (system.kind === 'listed') return system.quorums;
  const { rows, quorum } = system;
  const columns = rows[0]!.map((_, column) => rows.map((row) => row[column]!));
  if (quorum === 'row') return rows;
  if (quorum === 'column') return columns;
  return rows.flatMap((row) => columns.map((column) => [...row, ...column]));
}

/** Ten names are enough to find the fault. */
function named(members: readonly NodeId[]): string {
  const more = members.length > 10 ? `, and ${members.length - 10} more` : '';
  return `{${members.slice(0, 10).join(', ')}${more}}`;
}
