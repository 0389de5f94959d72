/**
 * CASPaxos membership. It changes in two steps, each decided by the previous configuration. In the joint configuration
 * between them, a quorum needs a majority of both sets, and all keys are migrated (CASPaxos §2.3, with the joint
 * consensus of Raft §6). The field `era` is the configuration epoch:
 *
 *     epoch 1   a b c               old members
 *     epoch 2   a b c  and  b c d   joint configuration; every key is decided again
 *     epoch 3   b c d               new members
 *
 * Every message carries its sender's epoch, and a node processes only ballots from its own epoch. An acceptor that
 * knows a newer configuration therefore never votes in an older one.
 */
import { outOfRange, wrongType } from '@dsys/codec';
import { checkNodeId, type NodeId } from '@dsys/transport';
import type { Ballot } from '../ballot.ts';
import { checkNestedNames, MEMBER_NAMES } from '../option-checks.ts';

/** A CASPaxos voter. A node with a replacement disk has a new incarnation and counts as a different voter. */
export interface CasMember {
  readonly id: NodeId;
  /** Generation number of the node's storage, from 1. */
  readonly incarnation: number;
  /** Transport address, or empty if the transport already knows it. */
  readonly address: string;
  /** The configuration epoch in which the voter was added. Its state from earlier epochs is discarded. */
  readonly since: number;
}

/** A CASPaxos configuration. Lists are sorted by ID. */
export interface CasMembers {
  /** Configuration epoch, from 1. It is 0 on a node that knows no members yet. */
  readonly era: number;
  /** The voters. During a change, these are the old voters. */
  readonly voters: readonly CasMember[];
  /** The new voters during a change, otherwise `null`. */
  readonly next: readonly CasMember[] | null;
  /** Upper bound on the ballots of all tombstones collected before this epoch. */
  readonly floor: Ballot | null;
}

/** The target of a membership change. */
export interface CasTarget {
  /** The complete list of new voters, 1 to 100. */
  readonly voters: readonly {
    readonly id: NodeId;
    /**
     * Generation number of the node's storage.
     *
     * @defaultValue 1
     */
    readonly incarnation?: number;
    /**
     * Transport address. Omit it if the transport already knows it.
     *
     * @defaultValue `''`
     */
    readonly address?: string;
  }[];
}

export const NO_MEMBERS: CasMembers = { era: 0, voters: [], next: null, floor: null };

const MAX_MEMBERS = 100;
const MAX_ADDRESS_UNITS = 85;

/** Validates and sorts a list of voters. Throws `RangeError` or `TypeError`. */
export function checkVoters(voters: CasTarget['voters'], option: string, since: number): readonly CasMember[] {
  if (!Array.isArray(voters)) throw wrongType(option, 'an array of { id }', voters);
  if (voters.length === 0 || voters.length > MAX_MEMBERS) {
    throw outOfRange(option, `1..${MAX_MEMBERS} members`, voters.length);
  }

  const checked = voters.map((voter: CasTarget['voters'][number], i) => {
    const at = `${option}[${i}]`;
    if (typeof voter !== 'object' || voter === null) throw wrongType(at, '{ id }', voter);
    checkNestedNames(at, voter, MEMBER_NAMES);

    const { id, incarnation = 1, address = '' } = voter;
    checkNodeId(`${at}.id`, id);
    if (typeof incarnation !== 'number') throw wrongType(`${at}.incarnation`, 'a number', incarnation);
    if (!Number.isSafeInteger(incarnation) || incarnation < 1) {
      throw outOfRange(`${at}.incarnation`, 'an integer from 1', incarnation);
    }
    if (typeof address !== 'string') throw wrongType(`${at}.address`, 'a string', address);
    if (address.length > MAX_ADDRESS_UNITS) {
      throw outOfRange(`${at}.address`, `at most ${MAX_ADDRESS_UNITS} characters`, address.length);
    }
    if (!address.isWellFormed()) throw outOfRange(`${at}.address`, 'a string without lone surrogates', address);
    return { id, incarnation, address, since };
  });

  checked.sort((a, b) => (a.id < b.id ? -1 : 1));
  const duplicate = checked.find(({ id }, i) => checked[i - 1]?.id === id);
  if (duplicate !== undefined) throw outOfRange(option, 'a list that has each node once', `${duplicate.id} twice`);
  return checked;
}

/**
 * Whether these nodes form a quorum: a majority of the voters and, during a change, also of the new voters. A node
 * whose disk is being replaced does not count among the old voters, because its new incarnation does not have the old
 * votes.
 */
export function hasQuorum({ voters, next }: CasMembers, ids: readonly NodeId[]): boolean {
  if (next === null) return isMajority(voters, ids);
  const retained = ids.filter((id) => {
    const [before, after] = [voters, next].map((each) => each.find((member) => member.id === id)?.incarnation);
    return before === after || after === undefined;
  });
  return isMajority(voters, retained) && isMajority(next, ids);
}

/** Whether `ids` includes a majority of `voters`. */
export function isMajority(voters: readonly CasMember[], ids: readonly NodeId[]): boolean {
  let count = 0;
  for (const { id } of voters) if (ids.includes(id)) count++;
  return count * 2 > voters.length;
}

/** Returns the distinct IDs of all voters in this epoch. */
export function nodesOf({ voters, next }: CasMembers): readonly NodeId[] {
  const ids = voters.map(({ id }) => id);
  for (const { id } of next ?? []) if (!ids.includes(id)) ids.push(id);
  return ids.sort((a, b) => (a < b ? -1 : 1));
}

/** Returns the voter with this ID and incarnation, or `null` if there is none or it is being replaced. */
export function voterIn({ voters, next }: CasMembers, id: NodeId, incarnation: number): CasMember | null {
  const newest = next?.find((each) => each.id === id) ?? voters.find((each) => each.id === id);
  return newest?.incarnation === incarnation ? newest : null;
}

/**
 * Whether a node that last knew epoch `before` keeps its state. If it was removed and added again since then, it may
 * have missed a delete and could resurrect the value.
 */
export function keepsState(before: number, members: CasMembers, id: NodeId, incarnation: number): boolean {
  const self = voterIn(members, id, incarnation);
  return self !== null && self.since <= before;
}

/** Whether two lists have the same IDs and incarnations. */
export const areSame = (a: readonly CasMember[], b: readonly CasMember[]): boolean =>
  a.length === b.length && a.every(({ id, incarnation }, i) => id === b[i]!.id && incarnation === b[i]!.incarnation);
