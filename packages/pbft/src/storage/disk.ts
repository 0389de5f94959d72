import { wrongType } from '@dsys/codec';
import type { Identity } from '@dsys/core';
import type { StoredRecord } from '@dsys/wal';
import { replay } from './replay.ts';

/** A summary of a replica's storage, as plain data. */
export interface DiskState {
  /** The replica that owns the storage, or null if it is not initialized. */
  readonly identity: Identity | null;
  /** Whether the log has ever lost records. If so, the replica never votes again. */
  readonly hasLostState: boolean;
  /** The replica's view. It does not vote in any lower view. */
  readonly view: number;
  /** Sequence number of the checkpoint from which the replica restarts, or 0 if there is none. */
  readonly stable: number;
  /** The highest slot in the log, and the numbers of prepared and decided slots after the checkpoint. */
  readonly slots: { readonly last: number; readonly prepared: number; readonly decided: number };
}

/**
 * Summarizes the log records of a stopped replica.
 *
 * @throws `DecodeError` if a record was not written by PBFT, or {@link NewerDisk} if it has a newer format.
 * @example
 * ```ts
 * import { readDisk } from '@dsys/pbft';
 * import type { StoredRecord } from '@dsys/wal';
 *
 * declare const records: StoredRecord[];
 * const { view, stable, slots } = readDisk(records);
 * console.log(`view ${view}, checkpoint ${stable}, last slot ${slots.last}`);
 * ```
 */
export function readDisk(records: readonly StoredRecord[]): DiskState {
  if (!Array.isArray(records)) throw wrongType('records', 'an array of records', records);

  const { identity, hasLostState, view, base, slots } = replay(records);
  const all = [...slots.values()];
  const stable = base?.stable.sequence ?? 0;
  return {
    identity,
    hasLostState,
    view,
    stable,
    slots: {
      last: all.at(-1)?.sequence ?? stable,
      prepared: all.filter(({ prepared }) => prepared !== null).length,
      decided: all.filter(({ decided }) => decided !== null).length,
    },
  };
}
