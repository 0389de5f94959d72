/** Asking a leader for something that may take long, and what its answers mean. */
import type { Context } from '../../shared/context.js';
import { inputError } from '../../shared/exit.js';
import type { LogOperators, Reached } from '../../shared/log-nodes.js';
import { reasonOf } from '../../shared/operators.js';
import type { Answered, LogFamily, NodeStatus } from './family.js';

interface Asking {
  readonly family: LogFamily;
  readonly operators: LogOperators<NodeStatus, Answered>;
  /** How to go on where no answer comes. */
  readonly again?: string;
}

export const sameAgain = 'ask for the same again';

/** Throws an input error when no answer comes, though the change may be done. */
export async function askOrThrow(
  context: Context,
  { family, operators, again = sameAgain }: Asking,
  { url, status }: Reached<NodeStatus>,
  what: string,
  body: object,
): Promise<Answered> {
  try {
    return await operators.ask(url, what, body, { isSlow: true });
  } catch (error) {
    context.throwIfStopped();
    throw inputError(
      `${status.id} gave no answer: ${reasonOf(error)}. The change may or may not be done`,
      `See dsys ${family.name} members, and ${again}: a repeated change does no harm.`,
    );
  }
}

/** Explains why the cluster refused a change, and what to do. */
export function refusalText(
  { name, late }: LogFamily,
  { outcome, message, members, reasons = {}, hint, to }: Answered,
  again: string = sameAgain,
): string {
  switch (outcome) {
    case 'refused':
    case 'bad-request':
      return `refused: ${message}`;
    case 'members-changed':
      return `another operator has changed the members meanwhile: see dsys ${name} members, and ask again`;
    case 'not-caught-up': {
      const why = Object.values(reasons).join('; ');
      return (
        `${(members as readonly string[]).join(', ')} can't catch up, and ${late}: ` +
        `${why === '' ? 'is the node started, and can the others reach that address?' : `${why}.`} Then ${again}`
      );
    }
    case 'not-leader':
      return `leadership has gone to ${hint ?? 'another node'} meanwhile: ask again`;
    case 'transferring':
      return `leadership is going to ${to}: ask again in a moment`;
    case 'cancelled':
      return 'another operator has cancelled the change';
    case 'busy':
      return 'the cluster has too much to do, or no room: ask again later';
    default:
      return `the change may or may not be done: see dsys ${name} members, and ${again}; a repeated change does no harm`;
  }
}
