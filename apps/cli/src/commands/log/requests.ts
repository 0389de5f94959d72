/** Sends long-running requests to the leader and interprets the responses. */
import type { Context } from '../../shared/context.ts';
import { inputError } from '../../shared/exit.ts';
import type { LogOperators, Reached } from '../../shared/log-nodes.ts';
import { reasonOf } from '../../shared/operators.ts';
import type { Answered, LogFamily, NodeStatus } from './family.ts';

export interface RequestContext {
  readonly family: LogFamily;
  readonly operators: LogOperators<NodeStatus, Answered>;
  /** What the operator should do if there is no response. */
  readonly again?: string;
}

export const REPEAT_COMMAND = 'repeat the command';

/** Throws an input error if there is no response. The change may still have been applied. */
export async function askOrThrow(
  context: Context,
  { family, operators, again = REPEAT_COMMAND }: RequestContext,
  { url, status }: Reached<NodeStatus>,
  what: string,
  body?: object,
): Promise<Answered> {
  try {
    return await operators.ask(url, what, body, { isSlow: true });
  } catch (error) {
    context.throwIfStopped();
    throw inputError(
      `${status.id} did not respond: ${reasonOf(error)}. The change may or may not be done`,
      `See dsys ${family.name} members, and ${again}: it is safe to retry.`,
    );
  }
}

/**
 * Explains why the cluster refused a change, and what to do.
 *
 * @param keptVoters - The current voters that the change keeps. If it waited for them, they are not new nodes.
 */
export function refusalText(
  { name, late }: LogFamily,
  { outcome, message, members, reasons = {}, hint, to }: Answered,
  again: string = REPEAT_COMMAND,
  keptVoters: readonly string[] = [],
): string {
  switch (outcome) {
    case 'refused':
    case 'bad-request':
      return `refused: ${message}`;
    case 'members-changed':
      return `another operator has changed the members concurrently: see dsys ${name} members, and retry`;
    case 'not-caught-up': {
      const why = Object.values(reasons).join('; ');
      const ids = members as readonly string[];
      if (ids.every((id) => keptVoters.includes(id))) {
        return (
          `the voters were not changed, because they would have no majority without ${ids.join(', ')}, ` +
          `which ${ids.length === 1 ? 'is' : 'are'} down or can't write${why === '' ? '' : ` (${why})`}. ` +
          `Repair or replace ${ids.join(', ')} first. Then ${again}`
        );
      }
      return (
        `${ids.join(', ')} can't catch up, and ${late}: ` +
        `${why === '' ? 'is the node started, and can the others reach that address?' : `${why}.`} Then ${again}`
      );
    }
    case 'invited':
      return (
        `still waiting for ${(members as readonly string[]).join(', ')}. An invited node joins by itself once it is ` +
        `started on an empty directory and has caught up: see dsys ${name} status. ` +
        'To cancel the invitation, call members.remove(id) in the service'
      );
    case 'not-leader':
      return `leadership has moved to ${hint ?? 'another node'}: retry the command`;
    case 'transferring':
      return `leadership is being transferred to ${to}: retry in a moment`;
    case 'cancelled':
      return 'another operator has cancelled the change';
    case 'busy':
      return 'the cluster is overloaded or out of space: retry later';
    default:
      return `the change may or may not be done: see dsys ${name} members, and ${again}; it is safe to retry`;
  }
}
