/**
 * The nodes that vote on registers. They change in two steps, each a decision of the members before it. In between a majority of both is
 * needed, and all keys are carried over (CASPaxos §2.3, with the joint majorities of Raft §4.3):
 *
 *     era 1   a b c               decide
 *     era 2   a b c  and  b c d   decide together, and each key is decided anew
 *     era 3   b c d               decide
 *
 * Each message says the era of its sender, and a node hears only those of its own. So an acceptor that knows the next members never answers for
 * the former ones again.
 */
import { outOfRange, requireOptions, wrongType } from '@dsys/codec';
import { checkNodeId, type NodeId } from '@dsys/transport';
import type { Ballot } from '../ballot.js';

/** A node that votes. A disk that took the place of another is another incarnation: it never votes as the former one. */
export interface CasMember {
  readonly id: NodeId;
  /** Counts the disks of this node, from 1. */
  readonly incarnation: number;
  /** Where the transport reaches it. Empty where the transport knows it anyway. */
  readonly address: string;
  /** The era in which it was let in. Whatever its disk has from before is of no use any more. */
  readonly since: number;
}

/** The members of one era. Lists are in the order of the ids. */
export interface CasMembers {
  /** Counts the changes, from 1; 0 on a node that knows no members yet. */
  readonly era: number;
  readonly voters: readonly CasMember[];
  /** During a change: those that will be voters. */
  readonly next: readonly CasMember[] | null;
  /** Every ballot in which a key was dropped before this era lies below this one. */
  readonly floor: Ballot | null;
}

/** The members that a caller wants. */
export interface CasTarget {
  readonly voters: readonly {
    readonly id: NodeId;
    /** Default 1. */
    readonly incarnation?: number;
    /** Where the others reach it. Default `''`: the transport knows. */
    readonly address?: string;
  }[];
}

export const NO_MEMBERS: CasMembers = { era: 0, voters: [], next: null, floor: null };

const MOST_MEMBERS = 100;
const MAX_ADDRESS_UNITS = 85;

/** Checks a list of voters, and puts it in order. Throws `RangeError` or `TypeError` naming the option. */
export function checkVoters(voters: CasTarget['voters'], option: string, since: number): readonly CasMember[] {
  if (!Array.isArray(voters)) throw wrongType(option, 'an array of { id }', voters);
  if (voters.length === 0 || voters.length > MOST_MEMBERS)
    throw outOfRange(option, `1..${MOST_MEMBERS} members`, voters.length);
  const checked = voters.map((voter: CasTarget['voters'][number], i) => {
    const at = `${option}[${i}]`;
    if (typeof voter !== 'object' || voter === null) throw wrongType(at, '{ id }', voter);
    const { id, incarnation = 1, address = '' } = requireOptions(voter);
    checkNodeId(`${at}.id`, id);
    if (typeof incarnation !== 'number') throw wrongType(`${at}.incarnation`, 'a number', incarnation);
    if (!Number.isSafeInteger(incarnation) || incarnation < 1)
      throw outOfRange(`${at}.incarnation`, 'an integer from 1', incarnation);
    if (typeof address !== 'string') throw wrongType(`${at}.address`, 'a string', address);
    if (address.length > MAX_ADDRESS_UNITS)
      throw outOfRange(`${at}.address`, `at most ${MAX_ADDRESS_UNITS} characters`, address.length);
    if (/\p{Surrogate}/u.test(address)) throw outOfRange(`${at}.address`, 'without half a surrogate pair', address);
    return { id, incarnation, address, since };
  });
  checked.sort((a, b) => (a.id < b.id ? -1 : 1));
  const twice = checked.find(({ id }, i) => checked[i - 1]?.id === id);
  if (twice !== undefined) throw outOfRange(option, 'each node once', `${twice.id} twice`);
  return checked;
}

/**
 * Whether these nodes decide: a majority of the voters and, during a change, of the next ones too. A disk that is replaced is missing among the
 * voters: the new one answers under its id, and knows nothing of its votes.
 */
export function hasQuorum({ voters, next }: CasMembers, ids: readonly NodeId[]): boolean {
  if (next === null) return isMajority(voters, ids);
  const staying = ids.filter((id) => {
    const [before, after] = [voters, next].map((each) => each.find((member) => member.id === id)?.incarnation);
    return before === after || after === undefined;
  });
  return isMajority(voters, staying) && isMajority(next, ids);
}

/** Any two majorities share a member. */
export function isMajority(voters: readonly CasMember[], ids: readonly NodeId[]): boolean {
  let count = 0;
  for (const { id } of voters) if (ids.includes(id)) count++;
  return count * 2 > voters.length;
}

/** All nodes that vote in this era, each once. */
export function nodesOf({ voters, next }: CasMembers): readonly NodeId[] {
  const ids = voters.map(({ id }) => id);
  for (const { id } of next ?? []) if (!ids.includes(id)) ids.push(id);
  return ids.sort((a, b) => (a < b ? -1 : 1));
}

/** This disk of this node among those that vote; null where it doesn't, or is to be replaced. */
export function voterIn({ voters, next }: CasMembers, id: NodeId, incarnation: number): CasMember | null {
  const newest = next?.find((each) => each.id === id) ?? voters.find((each) => each.id === id);
  return newest?.incarnation === incarnation ? newest : null;
}

/**
 * Whether a disk that knew the members of era `before` goes on with what it has. One that was left out in between may have missed
 * that a key was deleted, and would bring its value back.
 */
export function goesOn(before: number, members: CasMembers, id: NodeId, incarnation: number): boolean {
  const self = voterIn(members, id, incarnation);
  return self !== null && self.since <= before;
}

/** Whether two lists have the same disks. */
export const areSame = (a: readonly CasMember[], b: readonly CasMember[]): boolean =>
  a.length === b.length && a.every(({ id, incarnation }, i) => id === b[i]!.id && incarnation === b[i]!.incarnation);
