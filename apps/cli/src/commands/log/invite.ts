/**
 * Adds nodes to a `replicate()` service. They need an invitation: if they were put directly into the protocol's
 * configuration, the service would treat them as members that have lost their disks.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Context } from '../../shared/context.ts';
import { usageError } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import type { Reached } from '../../shared/log-nodes.ts';
import { SILENT_MS } from '../../shared/members-table.ts';
import type { Answered, NodeStatus } from './family.ts';
import { askOrThrow, type RequestContext } from './requests.ts';
import { allOf, type Member, type Members } from './target.ts';

const POLL_MS = 250;
export const JOIN_TIMEOUT_MS = 60_000;

/**
 * Invites the nodes that are new in `target`, and waits for them. Returns their IDs once they have joined, or else the
 * response to report. The list is empty if the leader does not support invitations.
 */
export async function inviteNewMembers(
  context: Context,
  requestContext: RequestContext,
  leader: Reached<NodeStatus>,
  target: Members,
): Promise<string[] | Answered> {
  const { members, service } = leader.status;
  const added = allOf(target).filter(({ id }) => !allOf(members!).some((known) => known.id === id));
  if (service === undefined || added.length === 0) return [];

  for (const { id, address } of added) {
    const learner = target.learners.some((each) => each.id === id);
    const answer = await askOrThrow(context, requestContext, leader, 'roster', { id, address, learner });
    if (answer.outcome !== 'invited') return answer;
  }

  const ids = added.map(({ id }) => id);
  for (let waitedMs = 0; ; waitedMs += POLL_MS) {
    const { roster, httpStatus } = await askOrThrow(context, requestContext, leader, 'roster');
    if (roster === undefined) return { httpStatus, outcome: 'unknown' };
    const joined = roster.filter(({ state }) => state === 'voter' || state === 'learner');
    const pending = ids.filter((id) => !joined.some((member) => member.id === id));
    if (pending.length === 0) return ids;
    if (pending.some((id) => !roster.some((member) => member.id === id))) return { httpStatus, outcome: 'cancelled' };
    if (waitedMs >= JOIN_TIMEOUT_MS) return { httpStatus, outcome: 'invited', members: pending };
    await sleep(POLL_MS);
  }
}

/** A service assigns the incarnations itself, so an existing member keeps the one it has. */
export function withAssignedDisk(member: Member, { service, members }: NodeStatus): Member {
  const known = service && allOf(members!).find(({ id }) => id === member.id);
  return { ...member, incarnation: (known ?? member).incarnation };
}

/** Throws if a service's member works. The service may have replaced its disk already, and no further disk would come. */
export function checkDiskIsGone(id: string, { service, leader, followers }: NodeStatus): void {
  if (service === undefined) return;
  const responds = followers.some((each) => each.id === id && each.matchIndex > 0 && each.silentMs < SILENT_MS);
  if (id === leader || responds) {
    throw usageError(
      `${showText(id)} is running with its current disk`,
      'A member of a service needs no command for a new disk: stop it, and start it on the empty directory.',
    );
  }
}
