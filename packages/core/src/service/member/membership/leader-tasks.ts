/**
 * The leader's part of membership changes. A request is first recorded in the registry, and whichever node leads then
 * changes the protocol's configuration to match. A change therefore completes even if its caller or the leader dies.
 */

import type { NodeId } from '@dsys/transport';
import { invitationAt, memberIn, type RegisteredMember } from '../../../replicated/registry.ts';
import { type MembershipRequest, refusal, type ServiceReply } from '../../../replicated/wire-format.ts';
import { MEMBER_NAMES_REQUIRED } from '../../cluster/member-names.ts';
import type { Credential } from '../../cluster/network.ts';
import { type Configuration, type ConfiguredMember, configuredMembers, type ServiceNode } from '../../protocol.ts';
import type { LevelNegotiation } from '../levels/level-negotiation.ts';
import type { Replica } from '../replica.ts';
import type { PendingRemovals } from './pending-removals.ts';

export interface LeaderContext
  extends Pick<Replica, 'clusterId' | 'id' | 'node' | 'registry' | 'signal' | 'silenceMs' | 'sync' | 'trySystem'> {
  readonly levels: Pick<LevelNegotiation, 'objectionTo'>;
  readonly removals: Pick<PendingRemovals, 'attempt' | 'hasFailed'>;
}

/** Whether this node leads, and its registry is up to date. */
async function isCurrentLeader({ id, node, clusterId, registry, sync }: LeaderContext): Promise<boolean> {
  const leads = (): boolean => node.status().leader === id;
  return leads() && (await sync()) && leads() && registry().clusterId === clusterId;
}

/** Allows for responses that the old process sent before it stopped. */
const IN_FLIGHT_MS = 1_000;

/** Tells a node whether its disk belongs to a member, and admits an empty disk that may join. */
export async function answerMembership(
  context: LeaderContext,
  request: MembershipRequest,
  { isMember }: Pick<Credential, 'isMember'>,
): Promise<ServiceReply> {
  if (!(await isCurrentLeader(context))) return refusal('not-leader');

  const { id, diskId } = request;
  const { node, clusterId } = context;
  const registry = context.registry();
  const known = memberIn(registry, id);
  const peers = configuredMembers(node);
  const isConfigured = peers.some((member) => member.id === id);
  const member = (incarnation: number): ServiceReply => ({ type: 'member', incarnation, clusterId, peers });
  if (known?.diskId === diskId) return member(known.incarnation);
  if (!request.isEmpty) return isConfigured && !known?.diskId ? member(1) : refusal('removed');

  const isNew = known === undefined && !isConfigured;
  if (isNew ? invitationAt(registry, request.address) === undefined : known?.state === 'leaving') {
    return refusal('not-a-member');
  }

  // The sender has proved its ID. That suffices only if an operator chose the ID, and not for a provisional one.
  const isOpenInvitation = isNew || (known?.state === 'invited' && known.invitedAs === id);
  if (isOpenInvitation && !isMember) return refusal('not-a-member', MEMBER_NAMES_REQUIRED);

  const rejection = isNew || known?.state === 'invited' ? null : replacementRejection(context, request);
  if (rejection !== null) return rejection;

  const objection = await context.levels.objectionTo(request);
  if (objection !== null) return objection;

  const address = known?.state === 'invited' ? known.address : request.address;
  await context.trySystem({ type: isNew ? 'claimAddress' : 'claim', id, address, diskId, epoch: registry.epoch });
  const claimed = memberIn(context.registry(), id);
  return claimed?.diskId === diskId ? member(claimed.incarnation) : refusal('unavailable');
}

/** The requester has no peer connection, so any response to the leader under its ID came from another process. */
function replacementRejection(
  { id: self, node, silenceMs }: LeaderContext,
  request: MembershipRequest,
): ServiceReply | null {
  const old = node.status().followers.find(({ id }) => id === request.id);
  const hasResponded = old !== undefined && old.matchIndex > 0 && old.silentMs + IN_FLIGHT_MS < request.waitedMs;
  if (request.id === self || hasResponded) return refusal('duplicate-id');
  if (old !== undefined && old.silentMs < silenceMs) return refusal('old-disk-not-silent');
  return request.mayReplace ? null : refusal('replacement-disabled');
}

/**
 * Returns the members whose entry in the registry needs a step by the leader. Removals come first, starting with the member
 * that is furthest behind, because the others may need it gone. A removal that has failed comes last, for the same reason.
 */
function unsettled(context: LeaderContext): RegisteredMember[] {
  const { node, registry, removals } = context;
  const withState = (state: RegisteredMember['state']): RegisteredMember[] =>
    registry().members.filter((member) => member.state === state);

  // The admin API and `node.changeMembers` remove and promote members without the registry.
  const configured = configuredMembers(node);
  const outdated = withState('active').filter(
    ({ id, isLearner }) => !includes(configured, id) || (isLearner && includes(node.status().members?.voters, id)),
  );
  const progressOf = ({ id }: RegisteredMember): number =>
    id === context.id ? Number.MAX_SAFE_INTEGER : (matchIndexOf(context, id) ?? 0);
  const leaving = withState('leaving').sort((a, b) => progressOf(a) - progressOf(b));
  return [
    ...leaving.filter(({ id }) => !removals.hasFailed(id)),
    ...outdated,
    ...withState('moving'),
    ...withState('promoting'),
    ...withState('joining'),
    ...leaving.filter(({ id }) => removals.hasFailed(id)),
  ];
}

export const hasUnsettledMembers = (context: LeaderContext): boolean => unsettled(context).length > 0;

const includes = (members: readonly ConfiguredMember[] | undefined, id: NodeId): boolean =>
  members?.some((member) => member.id === id) ?? false;

/** The configuration to commit, if any, and the command that then records the step. */
interface Step {
  readonly target: Configuration | null;
  readonly record: 'activate' | 'approve' | 'forget';
}

/** Makes one attempt at each pending change, if this node leads. */
export async function reconcile(context: LeaderContext): Promise<void> {
  const { node } = context;
  for (const { id } of unsettled(context)) {
    if (!(await isCurrentLeader(context))) return;
    const member = unsettled(context).find((each) => each.id === id);
    const current = node.status().members;
    const step = member === undefined || current === null ? null : stepFor(context, member, current);
    if (step === null) continue;

    const { epoch } = context.registry();
    if (step.target !== null && !(await commit(context, member!, step.target))) continue;
    await context.trySystem({ type: step.record, id, epoch });
  }
}

/** Changes the protocol's configuration for this member's sake. Returns whether `target` is committed. */
async function commit(context: LeaderContext, member: RegisteredMember, target: Configuration): Promise<boolean> {
  const { node, signal, removals } = context;
  const changeMembers = (node.changeRegisteredMembers ?? node.changeMembers).bind(node);
  const change = async (): Promise<boolean> => (await changeMembers(target, { signal })).outcome === 'changed';
  return member.state === 'leaving' ? removals.attempt(member.id, change) : change();
}

/** Returns the next step for an unsettled member, or null if it has to wait. */
function stepFor(context: LeaderContext, member: RegisteredMember, current: Configuration): Step | null {
  const { id, state, address, incarnation } = member;
  const voters = current.voters.filter((voter) => voter.id !== id);
  const learners = current.learners.filter((learner) => learner.id !== id);
  const isVoter = voters.length < current.voters.length;
  if (state === 'joining') {
    (member.isLearner && voters.length > 0 ? learners : voters).push({ id, address, incarnation });
    return { target: { voters, learners }, record: 'activate' };
  }

  const configured = [...current.voters, ...current.learners].find((each) => each.id === id);
  if (state === 'leaving' || configured === undefined) {
    // Two concurrent removals can ask for the last voter to leave. It stays.
    if (voters.length === 0) return { target: null, record: 'activate' };
    return { target: { voters, learners }, record: 'forget' };
  }

  if (state === 'moving') {
    (isVoter ? voters : learners).push({ ...configured, address });
    return { target: { voters, learners }, record: 'activate' };
  }

  // The decision goes through the log before the configuration changes. Otherwise a deposed leader could record a
  // rejection while its successor promotes the learner.
  const matchIndex = matchIndexOf(context, id);
  if (isVoter || (matchIndex !== null && matchIndex >= member.promotionIndex)) {
    return { target: null, record: 'approve' };
  }
  return matchIndex === null ? { target: null, record: 'activate' } : null;
}

/** Returns a follower's progress, which is 0 until its first response to this leader, or null if it is silent. */
const matchIndexOf = ({ node, silenceMs }: LeaderContext, id: NodeId): number | null =>
  node.status().followers.find((follower) => follower.id === id && follower.silentMs < silenceMs)?.matchIndex ?? null;

/**
 * Returns the voter that is best placed to take over, or null if none responds. Among those with the longest log, it is
 * the first to have acknowledged the latest heartbeat round, and therefore the nearest one that is up. The voter that
 * responded most recently is often the most distant.
 */
export function successorOf(node: ServiceNode, silenceMs: number): NodeId | null {
  const { followers, members } = node.status();
  const candidates = followers.filter(
    ({ id, silentMs }) => silentMs < silenceMs && members?.voters.some((voter) => voter.id === id),
  );

  const roundOf = (id: NodeId): number => node.ackedRoundOf?.(id) ?? 0;
  candidates.sort((a, b) => b.matchIndex - a.matchIndex || roundOf(b.id) - roundOf(a.id) || b.silentMs - a.silentMs);
  return candidates[0]?.id ?? null;
}
