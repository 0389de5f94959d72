/** A service's pending removals. They complete by themselves once they can, so they affect the result of other changes. */
import type { Context } from '../../shared/context.ts';
import { showText } from '../../shared/key.ts';
import type { Reached } from '../../shared/log-nodes.ts';
import { shellWord } from '../../shared/shell-word.ts';
import type { Answered, LogFamily, NodeStatus } from './family.ts';
import { askOrThrow, type RequestContext } from './requests.ts';
import type { Member } from './target.ts';

/**
 * Returns the voters whose removal is pending. The roster needs a majority, so it is requested only if the leader warns
 * of a removal, or if one of `added` is already a voter.
 */
export async function leavingVoters(
  context: Context,
  requestContext: RequestContext,
  leader: Reached<NodeStatus>,
  added: readonly Member[],
): Promise<Member[]> {
  const { members, health, service } = leader.status;
  if (service === undefined) return [];

  const addsVoter = members!.voters.some((voter) => added.some(({ id }) => id === voter.id));
  if (!addsVoter && !health.warnings?.some(({ code }) => code === 'removal-pending')) return [];

  const { roster = [] } = await askOrThrow(context, requestContext, leader, 'roster');
  return members!.voters.filter((voter) => roster.some(({ id, state }) => id === voter.id && state === 'leaving'));
}

export function pendingRemovalText(family: LogFamily, { id, address }: Member): string {
  const cancel = `dsys ${family.name} add ${shellWord(`${id}=${address}`)}`;
  return `an earlier removal of ${showText(id)} is pending, and completes by itself. To cancel it, run ${cancel}`;
}

/** Cancels removals with `members.add`. Returns the response to report if that fails, and otherwise null. */
export async function cancelRemovals(
  context: Context,
  requestContext: RequestContext,
  leader: Reached<NodeStatus>,
  voters: readonly Member[],
): Promise<Answered | null> {
  for (const { id, address } of voters) {
    const answer = await askOrThrow(context, requestContext, leader, 'roster', { id, address });
    if (answer.outcome !== 'invited') return answer;
  }
  return null;
}
