import { showText } from '../../shared/key.ts';
import type { Found, Operators, StatusAtLeast } from '../../shared/operators.ts';
import type { Answered, NodeStatus } from './family.ts';

type Status = StatusAtLeast & Partial<Pick<NodeStatus, 'role' | 'service'>>;

/** The roster needs a majority, and `status` must stay quick without one. */
const ROSTER_TIMEOUT_MS = 1_000;

/** Returns a line for each invited node of a service, or nothing if no leader returns the roster in time. */
export async function invitedText<S extends Status>(
  operators: Pick<Operators<S>, 'ask'>,
  found: readonly Found<S>[],
): Promise<string> {
  const leader = found.find(({ status }) => status?.role === 'leader' && status.service !== undefined);
  if (leader === undefined) return '';

  const { roster = [] }: Partial<Answered> = await operators
    .ask(leader.url, 'roster', undefined, { timeoutMs: ROSTER_TIMEOUT_MS })
    .catch(() => ({}));
  return roster
    .filter(({ state }) => state === 'invited')
    .map(({ id }) => `  ${showText(id)} is invited, but has not joined: start it, or cancel with members.remove()\n`)
    .join('');
}
