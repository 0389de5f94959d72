/**
 * A shard stores the result of `initial` when it is created or migrated, because all members must agree on it, also during
 * a replay. So an edit of that function has no effect in production, although it has one in a new test cluster.
 */

import { areEqualBytes } from '../../values/cbor/format.ts';
import { SHARD_FORMAT } from '../../values/value-format.ts';
import { encodeValue } from '../../values/values.ts';
import { type Handlers, handlersFor } from '../definition.ts';
import { StartupFailed } from '../errors.ts';
import { type CallFacts, runAsCommand } from '../running-command.ts';

const INITIAL_CHANGED = 'initial-changed';

/** The times differ in every field of a date. The first random numbers are about 0.05 and 0.91, so a coin toss differs too. */
const PROBES: readonly CallFacts[] = [
  { now: 981_173_106_007, index: 2, clusterId: 'initial' }, // 2001-02-03T04:05:06.007Z
  { now: 4_067_787_040_900, index: 5, clusterId: 'initial' }, // 2098-11-25T20:50:40.900Z
];

/** Whether a sharded definition has another initial value for a state version than the stored one. */
export function isInitialEdited(handlers: Handlers, stateVersion: number, stored: Uint8Array): boolean {
  const own = handlersFor(handlers, stateVersion);
  return own !== null && !areEqualBytes(own.initialState, stored);
}

/**
 * Refuses an edited `initial`. One that reads the clock or draws random numbers differs at every start without an edit, so
 * it only causes the warning.
 *
 * @throws StartupFailed if the function has a constant result, and that is not the stored one.
 */
export function checkInitial({ initial, initialState, stateVersion }: Handlers, stored: Uint8Array): void {
  if (areEqualBytes(initialState, stored)) return;

  const [first, second] = PROBES.map((facts) =>
    encodeValue(
      runAsCommand(facts, () => initial!()),
      'state',
      true,
      SHARD_FORMAT,
    ),
  );
  if (areEqualBytes(first!, second!) && !areEqualBytes(first!, stored)) {
    throw new StartupFailed(INITIAL_CHANGED, describeEdit(stateVersion, 'would still get'));
  }
}

export const initialIgnored = (stateVersion: number): Error & { readonly code: string } =>
  Object.assign(new Error(describeEdit(stateVersion, 'still get')), { code: INITIAL_CHANGED });

const describeEdit = (stateVersion: number, effect: string): string =>
  `The result of initial() differs from the one that is stored for state version ${stateVersion}, ` +
  `so new keys ${effect} the old value. Undo the edit, and deploy the change as stateVersion ${stateVersion + 1}. ` +
  'See the guide "Shards and transactions".';
