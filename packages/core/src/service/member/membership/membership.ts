/**
 * The caller's part of membership changes. A call checks the request against the current members, records it in the
 * registry, and waits until the leader has carried it out (see `leader-tasks.ts`).
 */
import { resolveOptions, wrongType } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import { NotApplied, OutcomeUnknown } from '../../../replicated/errors.ts';
import { memberIn, type RegisteredMember } from '../../../replicated/registry.ts';
import { MAX_MEMBERS } from '../../../replicated/wire-format.ts';
import { MEMBER_NAMES_REQUIRED } from '../../cluster/member-names.ts';
import { type Deadline, interrupted, interruptionOf, pause } from '../../deadline.ts';
import { listMembers } from '../../member-list.ts';
import { CALL_NAMES, peerOf } from '../../options.ts';
import type { AddMemberOptions, MemberInfo, Members, ServiceCallOptions } from '../../types.ts';
import type { Replica } from '../replica.ts';
import type { PendingRemovals } from './pending-removals.ts';

export interface MembershipContext
  extends Pick<Replica, 'adminBarrier' | 'clock' | 'id' | 'node' | 'registry' | 'signal' | 'system'> {
  readonly removals: PendingRemovals;
}

const POLL_MS = 50;
/** Time within which the leader notices that a removal was cancelled. */
const CANCELLATION_MS = 250;

export function membersOf(
  context: MembershipContext,
  deadlineOfCall: (options: ServiceCallOptions) => Deadline,
  checkAddress: (address: string) => void,
  hasAmbiguousCredentials = false,
): Members {
  const { node, clock, signal, removals } = context;
  const current = (): MemberInfo[] => listMembers(node, context.registry());

  const list = async (deadline: Deadline, isStale?: boolean): Promise<MemberInfo[]> => {
    await context.adminBarrier(deadline, isStale);
    return current();
  };

  /** Waits while the member's entry in the registry has one of these states. */
  async function settled(id: NodeId, deadline: Deadline, ...states: RegisteredMember['state'][]): Promise<void> {
    while (states.some((state) => memberIn(context.registry(), id)?.state === state)) {
      // A member that removes itself stops as soon as the leader confirms the removal.
      const isRemoved = (signal.reason as { readonly code?: unknown } | undefined)?.code === 'removed';
      if (isRemoved && id === context.id && states.includes('leaving')) return;
      const reason = signal.aborted ? 'closed' : interruptionOf(clock, deadline);
      if (reason === 'timeout' && removals.isLeavingVoter(id)) throw new OutcomeUnknown(reason, removals.describe(id));
      if (reason !== null) throw interrupted(reason, true);
      // The signal lets the call return before the `closed` event, on which its caller's connection may end.
      await pause(clock, POLL_MS, signal);
    }
  }

  /** Waits for the earlier removals that would leave one voter together with this one. Throws if one is overdue. */
  async function awaitEarlierRemovals(id: NodeId, deadline: Deadline): Promise<void> {
    for (;;) {
      const earlier = removals.conflictWith(removals.voterIds().filter((voter) => voter !== id));
      if (earlier === null) return;
      const reason = signal.aborted ? 'closed' : interruptionOf(clock, deadline);
      if (reason === 'timeout' || removals.isOverdue(earlier)) throw rejected(removals.refusalFor(earlier));
      if (reason !== null) throw interrupted(reason);
      await pause(clock, POLL_MS, signal);
    }
  }

  /** The leader may complete the removal before it notices the cancellation, so the result is checked afterwards. */
  async function cancelRemoval(id: NodeId, deadline: Deadline): Promise<void> {
    await context.system({ type: 'activate', id, epoch: context.registry().epoch }, deadline);
    await pause(clock, CANCELLATION_MS, signal);
    if (!current().some((member) => member.id === id && member.state === 'voter')) throw concurrentChange(`"${id}"`);
  }

  function splitOptions(options: AddMemberOptions): { readonly learner: boolean; readonly deadline: Deadline } {
    const { learner = false, ...rest } = resolveOptions('members', options, { ...CALL_NAMES, learner: true });
    if (typeof learner !== 'boolean') throw wrongType('learner', 'a boolean', learner);
    return { learner, deadline: deadlineOfCall(rest) };
  }

  return {
    list: async (options = {}) => list(deadlineOfCall(options), options.stale),

    async add(id, address, options = {}) {
      checkAddress(peerOf('address', id, address, `the address of "${String(id)}",`).address);
      const { learner, deadline } = splitOptions(options);
      const members = await list(deadline);
      const known = members.find((member) => member.id === id);
      if (known?.state === 'leaving') {
        // A member that has never published its disk could not do so after a cancellation.
        const isCancellable = removals.isOverdue(id) && memberIn(context.registry(), id)!.diskId !== '';
        if (!isCancellable) throw rejected(`"${id}" is being removed. Add it when that has finished.`);
        if (known.address === address && !learner) return cancelRemoval(id, deadline);
        throw rejected(`"${id}" is being removed. To cancel that, add it as a voter at ${known.address}.`);
      }

      if (known !== undefined && known.state !== 'invited') {
        if (known.address !== address) {
          throw rejected(`"${id}" is already a member, at ${known.address}. Remove it first, or choose another ID.`);
        }
        if (learner && !isLearner(known)) throw rejected(`"${id}" is already a voter. Remove it first.`);
        return;
      }

      if (known?.address === address && isLearner(known) === learner) return;

      checkVacancy(members, address, id);
      await context.system({ type: learner ? 'inviteLearner' : 'invite', id, address }, deadline);
    },

    async invite(address, options = {}) {
      checkAddress(peerOf('address', context.id, address).address);
      const { learner, deadline } = splitOptions(options);
      if (hasAmbiguousCredentials) throw rejected(MEMBER_NAMES_REQUIRED);
      checkVacancy(await list(deadline), address);
      await context.system({ type: 'inviteAddress', address, isLearner: learner }, deadline);
      const invited = context.registry().members.find((member) => member.address === address);
      if (!invited?.invitedAs || invited.isLearner !== learner) throw concurrentChange(address);
      return invited.invitedAs;
    },

    async promote(id, options = {}) {
      const deadline = deadlineOfCall(options);
      const member = requireMember(await list(deadline), id);
      if (member.state === 'leaving') throw rejected(`"${id}" is being removed.`);
      if (!isLearner(member)) throw rejected(`"${id}" is not a learner, so it cannot be promoted.`);
      if (member.state === 'learner') {
        await context.system({ type: 'promote', id }, deadline);
        await settled(id, deadline, 'promoting', 'joining');
        if (current().some((each) => each.id === id && each.state === 'voter')) return;
      }
      throw rejected(`The learner "${id}" has not caught up with the leader. Promote it once it is running and ready.`);
    },

    async update(id, address, options = {}) {
      checkAddress(peerOf('address', id, address).address);
      const deadline = deadlineOfCall(options);
      const members = await list(deadline);
      requireMember(members, id);
      checkVacancy(members, address, id);
      await context.system({ type: 'move', id, address }, deadline);
      await settled(id, deadline, 'moving');
      if (!current().some((member) => member.id === id && member.address === address)) {
        throw concurrentChange(`"${id}"`);
      }
    },

    async remove(id, options = {}) {
      const deadline = deadlineOfCall(options);
      const members = await list(deadline);
      requireMember(members, id);
      if (!members.some((member) => member.id !== id && member.state === 'voter')) {
        throw rejected(`"${id}" is the last voter. To shut the cluster down, close its members.`);
      }
      await awaitEarlierRemovals(id, deadline);

      await context.system({ type: 'leave', id }, deadline);
      await settled(id, deadline, 'leaving');
      if (memberIn(context.registry(), id)?.state === 'active') {
        const cause = removals.voterIds().length === 1 ? 'it has become the last voter' : 'it was added again';
        throw new OutcomeUnknown('aborted', `The removal of "${id}" was cancelled, because ${cause}`);
      }
    },
  };
}

const isLearner = ({ state, asLearner }: MemberInfo): boolean => state === 'learner' || asLearner === true;

function requireMember(members: readonly MemberInfo[], id: NodeId): MemberInfo {
  const found = members.find((member) => member.id === id);
  if (found !== undefined) return found;
  throw rejected(`"${String(id)}" is not a member. The members are ${members.map((member) => member.id).join(', ')}.`);
}

/** Throws unless the cluster has space for a member at this address. The member `id` may already have it. */
function checkVacancy(members: readonly MemberInfo[], address: string, id?: NodeId): void {
  const others = members.filter((member) => member.id !== id);
  const neighbour = others.find((member) => member.address === address);
  if (neighbour !== undefined) {
    throw rejected(`${address} is the address of "${neighbour.id}". Remove that member first.`);
  }
  if (others.length >= MAX_MEMBERS) throw rejected(`A cluster has at most ${MAX_MEMBERS} members.`);
}

const rejected = (message: string): NotApplied => new NotApplied('rejected', message);

const concurrentChange = (subject: string): NotApplied =>
  rejected(`Another membership change concerns ${subject}. List the members, and try again.`);
