/** The arguments and replies of a shard's commands. */
import type { KeyValue, Part, ShardTime, Transaction } from './state.ts';

/** A granted lock, with the values of its keys. */
export interface Held {
  readonly type: 'held';
  readonly transaction: Transaction;
  readonly shard: number;
  readonly ticket: number;
  readonly stateVersion: number;
  readonly values: readonly KeyValue[];
  /** Whether the shard's format level allows Temporal values. Each shard has its own level. */
  readonly hasTemporal?: true;
}

/** A key is locked. The caller repeats its request with `place`. */
export interface Blocked {
  readonly type: 'blocked';
  readonly place: number;
  /** Number of earlier calls that wait for one of the keys. */
  readonly ahead: number;
}

/** The request had no effect. The caller releases its locks, and may start again. */
export interface Refused {
  readonly type: 'refused';
  readonly reason: 'opening' | 'inconsistent' | 'paused' | 'migrating' | 'expired' | 'frozen' | 'importing';
}

export interface Committed {
  readonly type: 'committed';
  readonly result: Uint8Array;
  readonly parts: readonly Part[];
  readonly time: ShardTime;
}

/** The result of a command on one key. It is encoded in advance only if that could fail, or exceed the limit. */
export type ShortResult = Uint8Array | number | boolean | undefined;

/** Encoded values of one state version. */
export interface Values {
  readonly type: 'values';
  readonly stateVersion: number;
  readonly values: readonly KeyValue[];
}

/** The writes of a committed transaction, or null to unlock without any. */
export type Resolution = readonly KeyValue[] | null;

export const refused = (reason: Refused['reason']): Refused => ({ type: 'refused', reason });
