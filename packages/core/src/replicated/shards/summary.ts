/** Describes a shard without its values, for recovery and for operators. */
import type { MigrationStatus } from '../releases/attempts.ts';
import { isImporting, type ShardState, type Transaction } from './state.ts';
import { countKeys } from './store.ts';
import type { ShardStatus } from './types.ts';

const MAX_LISTED_KEYS = 100;

export interface Summary
  extends Pick<
    ShardState,
    'committed' | 'finished' | 'inconsistentWith' | 'migration' | 'origins' | 'frozenAt' | 'imported'
  > {
  readonly status: ShardStatus;
  readonly isOpen: boolean;
  /** It is absent below format level 5. */
  readonly attempts?: MigrationStatus;
  /** Whether the code of the member that answers has another initial value than the shard. */
  readonly isInitialEdited?: true;
  readonly locks: readonly { readonly ticket: number; readonly transaction: Transaction }[];
  /** The locks for which decisions still keep writes. */
  readonly owed: readonly { readonly shard: number; readonly ticket: number }[];
}

export function summaryOf(state: ShardState, stateVersion: number): Summary {
  const { committed, finished, isOpen, inconsistentWith, migration } = state;
  const locks = Array.from(state.locks, ([ticket, { transaction }]) => ({ ticket, transaction }));
  const owed = [...state.decisions.values()].flatMap(({ parts }) =>
    parts.map(({ shard, ticket }) => ({ shard, ticket })),
  );

  return {
    status: statusOf(state, stateVersion),
    committed,
    finished,
    isOpen,
    inconsistentWith,
    migration,
    locks,
    owed,
    ...(state.origins && { origins: state.origins }),
    ...(state.frozenAt !== undefined && { frozenAt: state.frozenAt }),
    ...(state.imported && { imported: state.imported }),
  };
}

function statusOf(state: ShardState, stateVersion: number): ShardStatus {
  const oldestLocks = [...state.locks.values()].slice(0, MAX_LISTED_KEYS);
  const locks = oldestLocks.flatMap(({ keys, transaction }) =>
    keys.map((key) => ({ key, waitingFor: transaction.home })),
  );
  return {
    shard: state.shard,
    shardCount: state.shardCount,
    state: conditionOf(state),
    stateVersion,
    keys: countKeys(state),
    lockedKeys: state.lockedKeys.size,
    locks: locks.slice(0, MAX_LISTED_KEYS),
    waitingCalls: state.waiters.size,
    decisions: state.decisions.size,
  };
}

function conditionOf(state: ShardState): ShardStatus['state'] {
  if (!state.isOpen) return state.inconsistentWith.length > 0 ? 'inconsistent' : 'opening';
  if (state.pauses.size > 0) return 'paused';
  if (isImporting(state)) return 'importing';
  return state.frozenAt === undefined ? 'open' : 'frozen';
}
