import { wrongType } from '@dsys/codec';
import type { Identity } from '@dsys/core';
import type { StoredRecord } from '@dsys/wal';
import { replay } from './replay.js';

/** The contents of a replica's disk in a few figures, as plain data. */
export interface DiskState {
  /** Null where no replica has begun. */
  readonly identity: Identity | null;
  /** Records were lost once, so this replica never votes again. */
  readonly hasLostState: boolean;
  /** @deprecated Use `hasLostState`. */
  readonly hasForgotten: boolean;
  /** The replica takes part in no view below this one. */
  readonly view: number;
  /** The checkpoint from which it starts again, 0 for none. */
  readonly stable: number;
  /** The slots behind it, and how many of them are prepared and decided, as far as the disk knows. */
  readonly slots: { readonly last: number; readonly prepared: number; readonly decided: number };
}

/** Reads the records of a replica that is stopped. Throws `DecodeError` for those of another program, and `NewerDisk`. */
export function readDisk(records: readonly StoredRecord[]): DiskState {
  if (!Array.isArray(records)) throw wrongType('records', 'an array of records', records);
  const { identity, hasForgotten, view, base, slots } = replay(records);
  const all = [...slots.values()];
  const stable = base?.stable.sequence ?? 0;
  return {
    identity,
    hasLostState: hasForgotten,
    hasForgotten,
    view,
    stable,
    slots: {
      last: all.at(-1)?.sequence ?? stable,
      prepared: all.filter(({ prepared }) => prepared !== null).length,
      decided: all.filter(({ decided }) => decided !== null).length,
    },
  };
}
