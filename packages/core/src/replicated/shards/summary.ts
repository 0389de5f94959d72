/** Describes a shard without its values, for recovery and for operators. */
import type { MigrationStatus } from '../releases/attempts.js';
import type { ShardState, Transaction } from './state.js';
import type { ShardStatus } from './types.js';

const MAX_LISTED_KEYS = 100;

export interface Summary extends Pick<ShardState, 'committed' | 'finished' | 'inconsistentWith' | 'migration'> {
  readonly status: ShardStatus;
  readonly isOpen: boolean;
  /** It is absent below format level 5. */
  readonly attempts?: MigrationStatus;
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
    keys: [...state.buckets.values()].reduce((sum, { size }) => sum + size, 0),
    lockedKeys: state.lockedKeys.size,
    locks: locks.slice(0, MAX_LISTED_KEYS),
    waitingCalls: state.waiters.size,
    decisions: state.decisions.size,
  };
}

function conditionOf({ isOpen, inconsistentWith, pauses }: ShardState): ShardStatus['state'] {
  if (isOpen) return pauses.size > 0 ? 'paused' : 'open';
  return inconsistentWith.length > 0 ? 'inconsistent' : 'opening';
}
