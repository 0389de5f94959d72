import { type Identity, inOneGo } from '@dsys/core';
import type { StoredRecord } from '@dsys/wal';
import type { RingPlan } from './cluster.js';
import { SPELLING, type Spelling } from './codec/versioned-codec.js';
import { type GcState, NOTHING_COLLECTED, type QuorumRecord, type ReplicaHistory } from './disk-record.js';
import type { Rings } from './ring-transition.js';

type Kept = Extract<QuorumRecord, { type: 'keep' }>;

/** The past of a node, as its disk tells it. */
export interface Past {
  /** Null where nobody has begun on this disk. */
  readonly identity: Identity | null;
  /** Stands for the copies and ranges with which it began. */
  readonly mark: bigint;
  readonly memory: ReplicaHistory | null;
  readonly collected: GcState;
  readonly rings: Rings<RingPlan> | null;
  /** The latest record of each key, by home and key. */
  readonly kept: ReadonlyMap<string, Kept>;
}

/** The disk has records that only a newer release reads. */
export class NewerDisk extends Error {
  override readonly name: string = 'NewerDisk';
  readonly code = 'quorum-newer-disk';

  constructor(version: number, highest: number) {
    super(
      `The records on this disk are of version ${version}, and this release reads version ${highest}. Nothing was changed: start the newer release again.`,
    );
  }
}

type ReadsRecords = Pick<Spelling, 'highest' | 'decodeRecord'>;

/** As `replaying`, in one go. */
export const replay = (records: readonly StoredRecord[], spelling?: ReadsRecords): Past =>
  inOneGo(replaying(records, spelling));

/** Plays the records in order, and yields after each. Throws `DecodeError` for what is no record, and `NewerDisk`. */
export function* replaying(
  records: readonly StoredRecord[],
  { highest, decodeRecord }: ReadsRecords = SPELLING,
): Generator<undefined, Past> {
  let identity: Identity | null = null;
  let mark = 0n;
  let memory: ReplicaHistory | null = null;
  let collected = NOTHING_COLLECTED;
  let rings: Past['rings'] = null;
  const kept = new Map<string, Kept>();
  for (const { bytes } of records) {
    if (bytes[0]! > highest) throw new NewerDisk(bytes[0]!, highest);
    const record = decodeRecord(bytes);
    switch (record.type) {
      case 'identity':
        ({ identity, mark, memory } = record);
        break;
      case 'keep':
        kept.set(placeOf(record), record);
        break;
      case 'drop':
        kept.delete(placeOf(record));
        break;
      case 'forget':
        kept.delete(placeOf({ home: null, key: record.key }));
        break;
      case 'collected':
        ({ collected } = record);
        break;
      case 'rings':
        ({ rings } = record);
        break;
    }
    yield;
  }
  return { identity, mark, memory, collected, rings, kept };
}

const placeOf = ({ home, key }: { readonly home: string | null; readonly key: string }): string =>
  `${home?.length ?? 0} ${home ?? ''}${key}`;
