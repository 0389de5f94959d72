/**
 * The members of a log. A change of members is a value in a slot, and counts from a later slot on (Paxos Made Simple §3; Lamport,
 * Malkhi, Zhou, *Reconfiguring a State Machine*, 2010):
 *
 *     slot       1 … 6    7        8 … 16      17 …
 *     decided by  a b c   a b c    a b c       b c d         slot 7 says: b, c and d, from 17 on
 *
 * Between the two the leader goes on with the old members. It proposes nothing from slot 17 on before slot 7 is chosen, so the
 * members of each slot are known before it is used. Each slot has its own quorums: no old one has to meet a new one.
 */
import { outOfRange, wrongType } from '@dsys/codec';
import { checkNodeId, type NodeId } from '@dsys/transport';
import { checkInstance } from '../instance.js';
import { hasQuorum, type QuorumSystem } from '../quorums.js';

/** A node of a log. A disk that took the place of another is another incarnation: it never votes as the former one. */
export interface LogMember {
  readonly id: NodeId;
  /** Counts the disks of this node, from 1. */
  readonly incarnation: number;
  /**
   * The start of this disk from which on it remembers everything; 0 for one that never lost a record. The leader fills it in: a
   * damaged disk is a new voter (P15).
   */
  readonly since: number;
  /** Where the transport reaches it. Empty where the transport knows it anyway. */
  readonly address: string;
}

/** The nodes that keep a log, and how many are enough. All lists are in the order of the ids. */
export interface LogMembers {
  readonly voters: readonly LogMember[];
  /** Nodes that are sent everything, and decide nothing. None of the voters. */
  readonly learners: readonly LogMember[];
  /** Voters that are enough to elect a leader, and to choose a value. */
  readonly phase1: QuorumSystem;
  readonly phase2: QuorumSystem;
}

/** Members that decide from the slot `from` on. Slot `index` says so; 0 stands for those with which the log began. */
export interface Era {
  readonly from: number;
  readonly index: number;
  readonly members: LogMembers;
}

/** A member as callers name it. */
export type GivenMember = Omit<LogMember, 'since'> & { readonly since?: number };

/** A list of members before it is checked. */
export interface GivenMembers {
  readonly voters: readonly GivenMember[];
  readonly learners?: readonly GivenMember[];
  /** Default: majorities of the voters. */
  readonly quorums?: { readonly phase1: QuorumSystem; readonly phase2: QuorumSystem };
}

export const MOST_MEMBERS = 100;
export const MAX_ADDRESS_BYTES = 256;

/** The same, checked and in order, with a checksum of voters and quorums. Throws `RangeError`, `TypeError`, `NonIntersectingQuorums`. */
export function checkMembers(
  { voters, learners = [], quorums }: GivenMembers,
  option = 'voters',
): { readonly members: LogMembers; readonly mark: number } {
  const checked = { voters: listed(option, voters), learners: listed('learners', learners) };
  const both = checked.learners.find(({ id }) => memberIn(checked.voters, id) !== null);
  if (both !== undefined) throw outOfRange('learners', 'none of the voters', both.id);
  const acceptors = checked.voters.map(({ id }) => id);
  const instance = { name: 'members', acceptors, ...(quorums !== undefined && { quorums }) };
  const { phase1, phase2, mark } = checkInstance(instance, { name: 'cluster', acceptors: option });
  return { members: { ...checked, phase1, phase2 }, mark };
}

function listed(option: string, members: readonly GivenMember[]): LogMember[] {
  if (!Array.isArray(members)) throw wrongType(option, 'an array of { id }', members);
  if (members.length > MOST_MEMBERS) throw outOfRange(option, `at most ${MOST_MEMBERS} members`, members.length);
  const checked = members.map((member: Partial<LogMember> | null, i) => {
    const at = `${option}[${i}]`;
    if (typeof member !== 'object' || member === null) throw wrongType(at, '{ id }', member);
    const { id, incarnation = 1, since = 0, address = '' } = member;
    checkNodeId(`${at}.id`, id as NodeId);
    for (const [name, value, least] of [
      ['incarnation', incarnation, 1],
      ['since', since, 0],
    ] as const) {
      if (typeof value !== 'number') throw wrongType(`${at}.${name}`, 'a number', value);
      if (!Number.isSafeInteger(value) || value < least || value >= MOST_STARTS)
        throw outOfRange(`${at}.${name}`, `an integer from ${least}, below 2^26`, value);
    }
    if (typeof address !== 'string') throw wrongType(`${at}.address`, 'a string', address);
    // A unit of UTF-16 has at most three bytes.
    if (address.length * 3 > MAX_ADDRESS_BYTES)
      throw outOfRange(`${at}.address`, `at most ${Math.floor(MAX_ADDRESS_BYTES / 3)} characters`, address.length);
    return { id: id as NodeId, incarnation, since, address };
  });
  checked.sort((a, b) => (a.id < b.id ? -1 : 1));
  const twice = checked.find(({ id }, i) => checked[i - 1]?.id === id);
  if (twice !== undefined) throw outOfRange(option, 'each node once', `${twice.id} twice`);
  return checked;
}

export function memberIn(members: readonly LogMember[], id: NodeId): LogMember | null {
  for (let i = 0; i < members.length; i++) if (members[i]!.id === id) return members[i]!;
  return null;
}

/** More starts of a disk, and more disks of a node, than there will ever be. */
export const MOST_STARTS: number = 2 ** 26;

/** One number for a disk and its memory: 1 for the first disk as long as it is sound. A higher one has forgotten what a lower one said. */
export const diskOf = ({ incarnation, since }: Pick<LogMember, 'incarnation' | 'since'>): number =>
  (incarnation - 1) * MOST_STARTS + since + 1;

export const partsOf = (disk: number): Pick<LogMember, 'incarnation' | 'since'> => ({
  incarnation: Math.floor((disk - 1) / MOST_STARTS) + 1,
  since: (disk - 1) % MOST_STARTS,
});

/** Whether this disk of this node votes. */
export function isVoterIn({ voters }: LogMembers, id: NodeId, disk: number): boolean {
  const voter = memberIn(voters, id);
  return voter !== null && diskOf(voter) === disk;
}

/** Do the voters for which `has` is true contain this quorum? An old disk of a voter never answers for the new one (P17). */
export const votersHave = ({ voters }: LogMembers, quorum: QuorumSystem, has: (voter: LogMember) => boolean): boolean =>
  hasQuorum(quorum, (id) => has(memberIn(voters, id)!));

/** The members that decide slots behind `index`, as far as they are known: those of the next slot first. */
export function erasBehind(eras: readonly Era[], index: number): readonly Era[] {
  for (let i = eras.length - 1; i > 0; i--) if (eras[i]!.from <= index + 1) return i === 0 ? eras : eras.slice(i);
  return eras;
}

/** Slot `era.index` is chosen. A change that was to count later than this one never does. */
export const withEra = (eras: readonly Era[], era: Era): readonly Era[] => [
  ...eras.filter(({ from }) => from < era.from),
  era,
];

/** The first slot of the newest members that decide already, if everything up to `index` is chosen. 0 where none are known. */
export function inForceAt(eras: readonly Era[], index: number): number {
  for (let i = eras.length - 1; i >= 0; i--) if (eras[i]!.from <= index + 1) return eras[i]!.from;
  return 0;
}
