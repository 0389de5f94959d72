/** The state of a register's node as its disk has it, for people who look at the disk while the node doesn't run. */
import { wrongType } from '@dsys/codec';
import type { Identity } from '@dsys/core';
import type { StoredRecord } from '@dsys/wal';
import { replay } from './cas/replay.js';

/** A node that keeps registers, as it would come back. */
export interface RegisterDiskState {
  /** The node that has begun on this disk; null where none has. */
  readonly identity: Identity | null;
  /** Count of the keys for which the node has voted for a value, and the bytes of those. It need not be the one that was decided. */
  readonly keys: number;
  readonly valueBytes: number;
  /** Count of the keys for which it has voted for none: they were deleted, or only read. */
  readonly emptyKeys: number;
  /** Records were lost once, so the node never votes again. */
  readonly hasLostState: boolean;
  /** @deprecated Use `hasLostState`. */
  readonly hasForgotten: boolean;
}

/**
 * Reads the records of `Storage.load`, up to the damage if there is any. Throws `NewerDisk`, and `OtherLog` for records that no
 * `CasRegister` has written.
 */
export function readRegisterDisk(records: readonly StoredRecord[]): RegisterDiskState {
  if (typeof records !== 'object' || typeof records?.[Symbol.iterator] !== 'function')
    throw wrongType('records', 'an array of { position, bytes }', records);
  const { identity, cells, hasForgotten } = replay(records);
  let [keys, valueBytes, emptyKeys] = [0, 0, 0];
  for (const { vote } of cells.values()) {
    if (vote === null) continue;
    if (vote.value === null) emptyKeys++;
    else {
      keys++;
      valueBytes += vote.value.length;
    }
  }
  return { identity, keys, valueBytes, emptyKeys, hasLostState: hasForgotten, hasForgotten };
}
