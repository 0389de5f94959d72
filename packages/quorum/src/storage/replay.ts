import { BrandedError } from '@dsys/codec';
import { type Identity, runToCompletion } from '@dsys/core';
import { type LogFormat, readLog } from '@dsys/core/format';
import type { NodeId } from '@dsys/transport';
import type { StoredRecord } from '@dsys/wal';
import { CODEC } from '../codec/versioned-codec.ts';
import type { RingPlan } from '../configuration/cluster.ts';
import type { Rings } from '../rebalancing/ring-transition.ts';
import type { StoredTopology } from '../topology/state.ts';
import { type GcState, NOTHING_COLLECTED, type QuorumRecord, type ReplicaHistory } from './disk-record.ts';
import { RecordTable } from './record-table.ts';

/** The state that a node's log describes. */
export interface ReplayedState {
  /** Null if the storage was never initialized. */
  readonly identity: Identity | null;
  /** Hash of the `n` and `prefixes` with which the storage was initialized. */
  readonly mark: bigint;
  readonly memory: ReplicaHistory | null;
  readonly collected: GcState;
  readonly rings: Rings<RingPlan> | null;
  readonly stored: StoredTopology | null;
  /** The latest record of each key: the node's own under null, and hints under the ID of their intended replica. */
  readonly kept: ReadonlyMap<NodeId | null, RecordTable>;
}

/** Thrown on restart if the storage has records in a format version that this release cannot read. */
export class NewerDisk extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/quorum NewerDisk';
  override readonly name: string = 'NewerDisk';
  /** A newer release has written to this storage, which is left unchanged. Start the node with that release again. */
  readonly code = 'quorum-newer-disk';

  constructor(version: number, highest: number) {
    super(
      `The storage has records of format version ${version}, but this release reads only up to version ${highest}. Nothing was changed. Start the node with the newer release.`,
    );
  }
}

/** Runs `replaying` to completion. */
export const replay = (records: readonly StoredRecord[], codec?: LogFormat<QuorumRecord>): ReplayedState =>
  runToCompletion(replaying(records, codec));

/**
 * Replays the records in order, yielding after each. Throws `WrongProtocolLog` for an invalid record, and `NewerDisk` for a
 * newer format.
 */
export function* replaying(
  records: readonly StoredRecord[],
  format: LogFormat<QuorumRecord> = CODEC,
): Generator<undefined, ReplayedState> {
  let identity: Identity | null = null;
  let mark = 0n;
  let memory: ReplicaHistory | null = null;
  let collected = NOTHING_COLLECTED;
  let rings: ReplayedState['rings'] = null;
  let stored: StoredTopology | null = null;
  const kept = new Map<NodeId | null, RecordTable>();

  for (const { record } of readLog('quorum', records, format, NewerDisk)) {
    switch (record.type) {
      case 'identity':
        ({ identity, mark, memory } = record);
        break;
      case 'keep':
        if (!kept.has(record.home)) kept.set(record.home, new RecordTable());
        kept.get(record.home)!.set(record.key, record.record);
        break;
      case 'drop':
        kept.get(record.home)?.delete(record.key);
        break;
      case 'forget':
        kept.get(null)?.delete(record.key);
        break;
      case 'collected':
        ({ collected } = record);
        break;
      case 'rings':
        ({ rings } = record);
        break;
      case 'topology':
        ({ stored } = record);
        break;
    }
    yield;
  }

  return { identity, mark, memory, collected, rings, stored, kept };
}
