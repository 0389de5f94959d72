/** Inspects the storage of a stopped node. */
import { resolveOptions } from '@dsys/codec';
import { checkRecords } from '@dsys/core/format';
import type { StoredRecord } from '@dsys/wal';
import { decodeConfiguration } from '../codec/configuration.ts';
import type { Configuration } from '../membership/configuration.ts';
import type { SnapshotPoint } from '../snapshots/snapshot-point.ts';
import type { Identity } from './record.ts';
import { type ReplayedState, replay } from './replay.ts';

/**
 * The state that a node would recover from its storage. The commit index is not stored; a node learns it from the
 * leader.
 */
export interface DiskState {
  /** The node that initialized this storage, or `null` if it is uninitialized. */
  readonly identity: Identity | null;
  /** The current term. */
  readonly term: number;
  /** The node that received the vote in `term`, or `null`. */
  readonly votedFor: string | null;
  /** The index of the first entry. It is `lastIndex + 1` if the log has no entries. */
  readonly firstIndex: number;
  /** The index of the last entry, or of the snapshot if the log has no entries. */
  readonly lastIndex: number;
  /** The term of the last entry, or of the snapshot if the log has no entries. */
  readonly lastTerm: number;
  /** The snapshot that covers all entries before `firstIndex`. */
  readonly snapshot: SnapshotPoint | null;
  /** The latest stored configuration, whether or not it is committed. */
  readonly configuration: Configuration | null;
  /** The index of the entry that holds `configuration`. */
  readonly configurationIndex: number;
  /** The last entry that survived a corruption that has not been repaired yet, otherwise `null`. */
  readonly doubtIndex: number | null;
}

/**
 * Summarizes the storage of a stopped node.
 *
 * @param records - The records from `Storage.load`, up to any corruption.
 * @param options - Set `isDamaged` if the storage reported corruption.
 * @throws {@link ImpossibleLog} if the records are inconsistent.
 * @throws DecodeError if a record is malformed.
 * @example
 * ```ts
 * import { readDisk } from '@dsys/raft';
 * import type { StoredRecord } from '@dsys/wal';
 *
 * declare const records: StoredRecord[];
 * const { term, lastIndex } = readDisk(records);
 * console.log(term, lastIndex);
 * ```
 */
export function readDisk(
  records: readonly StoredRecord[],
  options: {
    /**
     * Whether the storage reported corruption.
     *
     * @defaultValue false
     */
    readonly isDamaged?: boolean;
  } = {},
): DiskState {
  checkRecords('records', records);

  // `disks.map(readDisk)` passes the array index as the second argument.
  const { isDamaged = false } =
    typeof options === 'number' ? {} : resolveOptions('readDisk', options, { isDamaged: true });
  const replayed = replay(records, isDamaged);
  const { identity, term, votedFor, snapshot, entries, damagedAfterIndex } = replayed;
  const before = snapshot?.index ?? 0;

  return {
    identity,
    term,
    votedFor,
    firstIndex: before + 1,
    lastIndex: entries.at(-1)?.index ?? before,
    lastTerm: entries.at(-1)?.term ?? snapshot?.term ?? 0,
    snapshot,
    ...newestConfiguration(replayed),
    doubtIndex: damagedAfterIndex,
  };
}

/** Returns the latest configuration in the entries or the snapshot. */
export function newestConfiguration({
  entries,
  snapshot,
}: Pick<ReplayedState, 'entries' | 'snapshot'>): Pick<DiskState, 'configuration' | 'configurationIndex'> {
  const change = entries.findLast(({ kind }) => kind === 'configuration');
  if (change !== undefined) {
    return { configuration: decodeConfiguration(change.bytes), configurationIndex: change.index };
  }
  return { configuration: snapshot?.configuration ?? null, configurationIndex: snapshot?.configurationIndex ?? 0 };
}
