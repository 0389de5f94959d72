/** Offline inspection of a CASPaxos node's storage. */
import type { Identity } from '@dsys/core';
import { checkRecords } from '@dsys/core/format';
import type { StoredRecord } from '@dsys/wal';
import { replay } from './replay.ts';

/** The state that a CASPaxos node would recover from its storage. */
export interface RegisterDiskState {
  /** The node that owns this storage, or `null` if it is uninitialized. */
  readonly identity: Identity | null;
  /** Number of keys for which the node has accepted a value. An accepted value is not necessarily chosen. */
  readonly keys: number;
  /** Total size of those values in bytes. */
  readonly valueBytes: number;
  /** Number of tombstones: keys that were deleted, or read while empty. */
  readonly emptyKeys: number;
  /** Whether records were ever lost. If so, the node never votes again. */
  readonly hasLostState: boolean;
}

/**
 * Summarizes the storage of a stopped `CasRegister`.
 *
 * @param records - The records from `Storage.load`, which end at the first corruption.
 * @throws {@link NewerDisk} if a newer release wrote the records.
 * @throws `WrongProtocolLog` if another protocol wrote them.
 * @example
 * ```ts
 * import { readRegisterDisk } from '@dsys/paxos';
 * import type { StoredRecord } from '@dsys/wal';
 *
 * declare const records: StoredRecord[];
 *
 * const { keys, valueBytes } = readRegisterDisk(records);
 * ```
 */
export function readRegisterDisk(records: readonly StoredRecord[]): RegisterDiskState {
  checkRecords('records', records);
  const { identity, cells, hasLostState } = replay(records);
  let [keys, valueBytes, emptyKeys] = [0, 0, 0];
  for (const { vote } of cells.values()) {
    if (vote === null) continue;
    if (vote.value === null) {
      emptyKeys++;
    } else {
      keys++;
      valueBytes += vote.value.length;
    }
  }
  return { identity, keys, valueBytes, emptyKeys, hasLostState };
}
