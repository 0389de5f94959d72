/** The state of a node as its disk has it, for people who look at the disk while the node doesn't run. */
import { resolveOptions } from '@dsys/codec';
import type { StoredRecord } from '@dsys/wal';
import { decodeConfiguration } from './codec/configuration.js';
import type { Configuration } from './configuration.js';
import type { Identity } from './record.js';
import { checkRecords, type Past, replay } from './replay.js';
import type { SnapshotPoint } from './snapshot-point.js';

/** A node as it would come back. The commit index is not on the disk: a leader says it. */
export interface DiskState {
  /** The node that has begun on this disk; null where none has. */
  readonly identity: Identity | null;
  readonly term: number;
  readonly votedFor: string | null;
  /** Entries `firstIndex..lastIndex` are there, both included; without entries `firstIndex` is `lastIndex + 1`. */
  readonly firstIndex: number;
  readonly lastIndex: number;
  /** The term of the last entry, or of the snapshot where there is no entry. */
  readonly lastTerm: number;
  /** The snapshot with everything up to `firstIndex − 1`. */
  readonly snapshot: SnapshotPoint | null;
  /** The newest configuration on the disk, committed or not, and the index of its entry. */
  readonly configuration: Configuration | null;
  readonly configurationIndex: number;
  /**
   * Where durable records were lost, and no leader has made the node whole since: the last entry that was left. Else
   * null.
   */
  readonly doubtIndex: number | null;
}

/**
 * Reads the records of `Storage.load`, up to the damage if there is any. Throws `ImpossibleLog` for records that
 * contradict one another, and `DecodeError` for bytes that are no record.
 */
export function readDisk(records: readonly StoredRecord[], options: { readonly isDamaged?: boolean } = {}): DiskState {
  checkRecords('records', records);
  // `disks.map(readDisk)` hands each index on in the place of the options.
  const { isDamaged = false } =
    typeof options === 'number' ? {} : resolveOptions('readDisk', options, { isDamaged: true });
  const past = replay(records, isDamaged);
  const { identity, term, votedFor, snapshot, entries, doubtIndex } = past;
  const before = snapshot?.index ?? 0;
  return {
    identity,
    term,
    votedFor,
    firstIndex: before + 1,
    lastIndex: entries.at(-1)?.index ?? before,
    lastTerm: entries.at(-1)?.term ?? snapshot?.term ?? 0,
    snapshot,
    ...newestConfiguration(past),
    doubtIndex,
  };
}

/** The newest configuration that these records know. */
export function newestConfiguration({
  entries,
  snapshot,
}: Pick<Past, 'entries' | 'snapshot'>): Pick<DiskState, 'configuration' | 'configurationIndex'> {
  const change = entries.findLast(({ kind }) => kind === 'configuration');
  if (change !== undefined)
    return { configuration: decodeConfiguration(change.bytes), configurationIndex: change.index };
  return { configuration: snapshot?.configuration ?? null, configurationIndex: snapshot?.configurationIndex ?? 0 };
}
