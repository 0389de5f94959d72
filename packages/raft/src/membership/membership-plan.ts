/**
 * Plans the steps from the current configuration to a target (thesis §4.1 to §4.4). Each step waits until the previous
 * one is committed.
 *
 *     {a b c}  ──►  {a b c}, learner d  ──►  {b c d} and {a b c}  ──►  {b c d}        replacing a with d
 *                   until d catches up       joint consensus
 *
 * If only one voter is added or removed, any two majorities overlap (§4.1), so joint consensus is not needed. A member
 * that returns with a new disk is first removed under its old incarnation, so that one ID never means two members.
 */
import { wrongType } from '@dsys/codec';
import { membersOf } from '../options.ts';
import type { Identity } from '../storage/record.ts';
import type { Refused } from '../types.ts';
import type { Configuration, Member } from './configuration.ts';
import { configurationFault } from './configuration.ts';
import { memberOf } from './quorum.ts';

/** The desired membership. */
export interface Target {
  /** The voting members. There must be at least one. */
  readonly voters: readonly Member[];
  /** The non-voting members. They must not also be voters. */
  readonly learners: readonly Member[];
}

/** One step toward a target. */
export interface TargetStep {
  readonly configuration: Configuration;
  /** Learners that become voters in this step. They must catch up first. */
  readonly promoted: readonly Member[];
  /** Whether this step reaches the target, or the joint configuration directly before it. */
  readonly isLast: boolean;
}

/**
 * Validates a target. Returns it sorted and with missing addresses filled in from the current configuration, or the
 * reason for rejecting it.
 */
export function checkTarget(target: Target, from: Configuration, self: Identity): Configuration | Refused {
  let wanted: Configuration;
  try {
    if (Object(target) !== target) throw wrongType('target', '{ voters, learners }', target);
    const { voters, learners } = target;
    wanted = {
      voters: withAddresses(membersOf('target.voters', voters), from),
      outgoing: null,
      learners: withAddresses(membersOf('target.learners', learners), from),
    };
  } catch (error) {
    if (error instanceof RangeError || error instanceof TypeError) return refused('bad-member', error.message);
    throw error;
  }

  if (wanted.voters.length === 0) return refused('no-voters', 'The target has no voters: include at least one.');

  const fault = configurationFault(wanted);
  if (fault !== null) {
    return refused('voting-learner', `${fault.found} is both a voter and a learner in the target: list it only once.`);
  }

  for (const member of [...wanted.voters, ...wanted.learners]) {
    const refusal = refusalOf(member, from, self);
    if (refusal !== null) return refusal;
  }

  if (from.voters.every((voter) => isReplaced(voter, wanted))) {
    return refused(
      'no-voters',
      'The target replaces the disk of every voter: replace some of them first, and the rest afterwards.',
    );
  }

  return wanted;
}

/** Builds a `refused` response. */
export const refused = (reason: Refused['reason'], message: string): Refused => ({
  outcome: 'refused',
  reason,
  message,
});

function refusalOf({ id, incarnation, address }: Member, from: Configuration, self: Identity): Refused | null {
  if (id === self.id && incarnation !== self.incarnation) {
    return refused('own-disk', `${id} is the leader, so its disk cannot be replaced: transfer its leadership first.`);
  }

  const known = memberOf(from, id);
  if (known !== null && incarnation < known.incarnation) {
    return refused(
      'former-incarnation',
      `${id} is a member with incarnation ${known.incarnation}, so incarnation ${incarnation} is outdated. Start it on empty storage with a higher incarnation.`,
    );
  }
  if (address === '' && known?.incarnation !== incarnation) {
    return refused(
      'no-address',
      `${id} is new and has no address: specify the address at which the other nodes can reach it.`,
    );
  }

  return null;
}

const withAddresses = (members: readonly Member[], from: Configuration): Member[] =>
  members.map((member) => {
    if (member.address !== '') return member;
    const known = memberOf(from, member.id);
    return known?.incarnation === member.incarnation ? known : member;
  });

/** Returns the next step from a non-joint configuration, or null if it already equals the target. */
export function nextStep(from: Configuration, target: Configuration): TargetStep | null {
  const replaced = [...from.voters, ...from.learners].filter((member) => isReplaced(member, target));
  if (replaced.length > 0) {
    const isRetained = (member: Member): boolean => !replaced.includes(member);
    const voters = from.voters.filter(isRetained);
    const configuration = between(from, { voters, outgoing: null, learners: from.learners.filter(isRetained) });
    return { configuration, promoted: [], isLast: false };
  }

  const promoted = target.voters.filter(({ id }) => find(from.voters, id) === null);
  if (promoted.some((member) => !isSame(find(from.learners, member.id), member))) {
    const learners = from.learners.filter(({ id }) => find(promoted, id) === null);
    const configuration: Configuration = {
      voters: from.voters.map((voter) => find(target.voters, voter.id) ?? voter),
      outgoing: null,
      learners: [...learners, ...promoted].sort((a, b) => (a.id < b.id ? -1 : 1)),
    };
    return { configuration, promoted: [], isLast: false };
  }

  if (areSame(from.voters, target.voters) && areSame(from.learners, target.learners)) return null;
  return { configuration: between(from, target), promoted, isLast: true };
}

/** The configuration that follows a joint one once that is committed (Raft §6). */
export const leaveJoint = ({ voters, learners }: Configuration): Configuration => ({
  voters,
  outgoing: null,
  learners,
});

/** Returns `to` if at most one voter differs, and otherwise the joint configuration that leads to it. */
const between = (from: Configuration, to: Configuration): Configuration =>
  differences(from.voters, to.voters) <= 1 ? to : { ...to, outgoing: from.voters };

const differences = (before: readonly Member[], after: readonly Member[]): number =>
  before.filter(({ id }) => find(after, id) === null).length +
  after.filter(({ id }) => find(before, id) === null).length;

/** Returns whether the target has this member's ID with a different incarnation. */
function isReplaced({ id, incarnation }: Member, { voters, learners }: Configuration): boolean {
  const wanted = find(voters, id) ?? find(learners, id);
  return wanted !== null && wanted.incarnation !== incarnation;
}

const areSame = (before: readonly Member[], after: readonly Member[]): boolean =>
  before.length === after.length && before.every((member, i) => isSame(member, after[i]!));

const isSame = (a: Member | null, b: Member): boolean =>
  a !== null && a.id === b.id && a.incarnation === b.incarnation && a.address === b.address;

const find = (members: readonly Member[], id: string): Member | null =>
  members.find((member) => member.id === id) ?? null;
