/**
 * A shard stores the result of `initial` when it is created or migrated, because all members must agree on it, also during
 * a replay. So an edit of that function has no effect in production, although it has one in a new test cluster.
 */

import { areEqualBytes } from '../../values/cbor/format.js';
import { type Handlers, handlersFor } from '../definition.js';

/** Whether a sharded definition has another initial value for a state version than the stored one. */
export function isInitialEdited(handlers: Handlers, stateVersion: number, stored: Uint8Array): boolean {
  const own = handlersFor(handlers, stateVersion);
  return own !== null && !areEqualBytes(own.initialState, stored);
}

export const initialIgnored = (stateVersion: number): Error & { readonly code: string } =>
  Object.assign(
    new Error(
      `The result of initial() differs from the one that is stored for state version ${stateVersion}, ` +
        `so new keys still get the old value. Undo the edit, and deploy the change as stateVersion ${stateVersion + 1}. ` +
        'See the guide "Shards and transactions".',
    ),
    { code: 'initial-changed' },
  );
