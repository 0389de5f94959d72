/**
 * Multi-Paxos configurations. A reconfiguration is a log entry that takes effect at a later slot (Paxos Made Simple §3;
 * Lamport, Malkhi, Zhou, *Reconfiguring a State Machine*, 2010):
 *
 *     slot        1 … 6   7        8 … 16      17 …
 *     decided by  a b c   a b c    a b c       b c d         slot 7: b, c and d decide from slot 17
 *
 * In between, the leader continues with the old members. It does not propose in slot 17 until slot 7 is chosen, so
 * every slot's configuration is known before the slot is used. Old and new quorums need not intersect, because they
 * decide different slots.
 */
import { outOfRange, wrongType } from '@dsys/codec';
import { checkNodeId, type NodeId } from '@dsys/transport';
import { checkInstance } from '../../instance.ts';
import { checkNestedNames, MEMBER_NAMES } from '../../option-checks.ts';
import { hasQuorum, type QuorumSystem } from '../../quorums.ts';
import { diskOf, MAX_INCARNATION, maxSinceOf } from './disk-generation.ts';

/** A Multi-Paxos member. A node with a replacement disk has a new incarnation and counts as a different voter. */
export interface LogMember {
  readonly id: NodeId;
  /** Generation number of the node's storage, from 1. */
  readonly incarnation: number;
  /**
   * The boot number at which the node last detected log corruption, or 0 if it never has. The leader sets it, because a
   * node that lost records counts as a new voter.
   */
  readonly since: number;
  /** Transport address, or empty if the transport already knows it. */
  readonly address: string;
}

/** A Multi-Paxos configuration: members and quorums. Lists are sorted by ID. */
export interface LogMembers {
  /** The members that vote. */
  readonly voters: readonly LogMember[];
  /** Non-voting members that receive the log. Disjoint from `voters`. */
  readonly learners: readonly LogMember[];
  /** Quorums for electing a leader. */
  readonly phase1: QuorumSystem;
  /** Quorums for choosing a value. */
  readonly phase2: QuorumSystem;
}

/** A configuration and the slots that it decides. */
export interface ConfigurationEpoch {
  /** The first slot that the configuration decides. */
  readonly from: number;
  /** The slot of its reconfiguration entry, or 0 for the initial configuration. */
  readonly index: number;
  readonly members: LogMembers;
}

/** A member as specified by a caller. */
export type MemberInput = Omit<LogMember, 'since'> & { readonly since?: number };

/** A configuration as specified by a caller. */
export interface MembersInput {
  /** The members that vote, 1 to 100. */
  readonly voters: readonly MemberInput[];
  /**
   * Non-voting members that receive the log, up to 100.
   *
   * @defaultValue none
   */
  readonly learners?: readonly MemberInput[];
  /**
   * Quorum systems for the two phases.
   *
   * @defaultValue majorities of `voters`
   */
  readonly quorums?: { readonly phase1: QuorumSystem; readonly phase2: QuorumSystem };
}

export const MAX_MEMBERS = 100;
export const MAX_ADDRESS_BYTES = 256;
/** A UTF-16 code unit takes at most three bytes in UTF-8. */
export const MAX_ADDRESS_LENGTH: number = Math.floor(MAX_ADDRESS_BYTES / 3);

/**
 * Validates and sorts a configuration, and hashes its voters and quorums. Throws `RangeError`, `TypeError` or
 * `NonIntersectingQuorums`.
 */
export function checkMembers(
  { voters, learners = [], quorums }: MembersInput,
  option = 'voters',
): { readonly members: LogMembers; readonly mark: number } {
  const checked = { voters: listed(option, voters), learners: listed('learners', learners) };
  const both = checked.learners.find(({ id }) => memberIn(checked.voters, id) !== null);
  if (both !== undefined) throw outOfRange('learners', 'disjoint from voters', both.id);
  const acceptors = checked.voters.map(({ id }) => id);
  const instance = { name: 'members', acceptors, ...(quorums !== undefined && { quorums }) };
  const { phase1, phase2, mark } = checkInstance(instance, { name: 'cluster', acceptors: option });
  return { members: { ...checked, phase1, phase2 }, mark };
}

function listed(option: string, members: readonly MemberInput[]): LogMember[] {
  if (!Array.isArray(members)) throw wrongType(option, 'an array of { id }', members);
  if (members.length > MAX_MEMBERS) throw outOfRange(option, `at most ${MAX_MEMBERS} members`, members.length);

  const checked = members.map((member: Partial<LogMember> | null, i) => {
    const at = `${option}[${i}]`;
    if (typeof member !== 'object' || member === null) throw wrongType(at, '{ id }', member);
    checkNestedNames(at, member, MEMBER_NAMES);

    const { id, incarnation = 1, since = 0, address = '' } = member;
    checkNodeId(`${at}.id`, id as NodeId);
    for (const [name, value, least, most] of [
      ['incarnation', incarnation, 1, MAX_INCARNATION],
      ['since', since, 0, maxSinceOf(incarnation)],
    ] as const) {
      if (typeof value !== 'number') throw wrongType(`${at}.${name}`, 'a number', value);
      if (!Number.isSafeInteger(value) || value < least || value > most) {
        throw outOfRange(`${at}.${name}`, `an integer from ${least} to ${most}`, value);
      }
    }

    if (typeof address !== 'string') throw wrongType(`${at}.address`, 'a string', address);
    if (address.length > MAX_ADDRESS_LENGTH) {
      throw outOfRange(`${at}.address`, `at most ${MAX_ADDRESS_LENGTH} characters`, address.length);
    }
    return { id: id as NodeId, incarnation, since, address };
  });

  checked.sort((a, b) => (a.id < b.id ? -1 : 1));
  const duplicate = checked.find(({ id }, i) => checked[i - 1]?.id === id);
  if (duplicate !== undefined) throw outOfRange(option, 'a list that has each node once', `${duplicate.id} twice`);
  return checked;
}

export function memberIn(members: readonly LogMember[], id: NodeId): LogMember | null {
  for (let i = 0; i < members.length; i++) if (members[i]!.id === id) return members[i]!;
  return null;
}

/** Whether this node is a voter with this disk generation. */
export function isVoterIn({ voters }: LogMembers, id: NodeId, disk: number): boolean {
  const voter = memberIn(voters, id);
  return voter !== null && diskOf(voter) === disk;
}

/**
 * Whether the voters for which `has` is true contain a quorum. `has` receives the full member, so that it can check the
 * disk generation.
 */
export const votersHave = ({ voters }: LogMembers, quorum: QuorumSystem, has: (voter: LogMember) => boolean): boolean =>
  hasQuorum(quorum, (id) => has(memberIn(voters, id)!));

/** Returns the known configurations that decide slots after `index`, in slot order. */
export function epochsAfter(epochs: readonly ConfigurationEpoch[], index: number): readonly ConfigurationEpoch[] {
  for (let i = epochs.length - 1; i > 0; i--) {
    if (epochs[i]!.from <= index + 1) return i === 0 ? epochs : epochs.slice(i);
  }
  return epochs;
}

/** Adds a chosen configuration. It supersedes any earlier change that would take effect at the same slot or later. */
export const withEpoch = (
  epochs: readonly ConfigurationEpoch[],
  epoch: ConfigurationEpoch,
): readonly ConfigurationEpoch[] => [...epochs.filter(({ from }) => from < epoch.from), epoch];

/**
 * Returns the first slot of the configuration in effect once all slots up to `index` are chosen, or 0 if none is known.
 */
export function activeEpochStart(epochs: readonly ConfigurationEpoch[], index: number): number {
  for (let i = epochs.length - 1; i >= 0; i--) if (epochs[i]!.from <= index + 1) return epochs[i]!.from;
  return 0;
}
