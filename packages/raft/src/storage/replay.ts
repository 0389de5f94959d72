/**
 * Replays the stored records in order. Compaction frees old records and repeats their state after the remaining ones.
 * So the stored log can start at any index, and the snapshot that covers the missing entries comes later:
 *
 *     entries 90..99 │ entries 100..120 │ identity │ hardState │ snapshot up to 95        the log is 96..120
 */
import { BrandedError, unreachable } from '@dsys/codec';
import { runToCompletion } from '@dsys/core';
import { type LogFormat, readLog } from '@dsys/core/format';
import { addCompactionPoint } from '@dsys/core/snapshots';
import type { StoredRecord } from '@dsys/wal';
import { VERSION } from '../codec/limits.ts';
import { decodeRecord } from '../codec/records.ts';
import { decodeVersion } from '../codec/version.ts';
import type { LogEntry } from '../replication/entry.ts';
import { EMPTY_BASE, RaftLog } from '../replication/log.ts';
import type { SnapshotPoint } from '../snapshots/snapshot-point.ts';
import type { Identity, RaftRecord } from './record.ts';

/**
 * A compaction point: the entries up to `index` are in the records up to `position`, and later entries are in later
 * records.
 *
 * @internal
 */
export interface Mark {
  readonly index: number;
  readonly position: number;
}

/** The state that results from replaying the records. */
export interface ReplayedState {
  identity: Identity | null;
  term: number;
  votedFor: string | null;
  snapshot: SnapshotPoint | null;
  /** The consecutive entries after the snapshot. */
  entries: LogEntry[];
  marks: Mark[];
  /** The last entry that survived an unrepaired corruption, otherwise null. */
  damagedAfterIndex: number | null;
  /** A cluster UID that was assigned at or before this index is settled. */
  settledIndex: number;
}

/**
 * Thrown when stored records contradict each other, because they come from different logs or the storage has lost some.
 */
export class ImpossibleLog extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/raft ImpossibleLog';
  override readonly name: string = 'ImpossibleLog';
  /**
   * The storage has lost records, or contains some from another log. Start this node on empty storage with a new
   * incarnation.
   */
  readonly code = 'raft-impossible-log';
  /** The position of the first inconsistent record. */
  readonly position: number;

  constructor(position: number, what: string) {
    super(
      `The record at position ${position} is inconsistent with the earlier records: ${what}. The storage contains foreign records or has lost some. Start this node on empty storage with a new incarnation.`,
    );
    this.position = position;
  }
}

/**
 * Thrown when the storage has records in a newer format, or its node has agreed to read a newer format.
 *
 * @example
 * ```ts
 * import { NewerDisk } from '@dsys/raft';
 * import { RaftNode } from '@dsys/raft/driver';
 *
 * declare const options: Parameters<typeof RaftNode.restart>[0];
 * try {
 *   await RaftNode.restart(options);
 * } catch (error) {
 *   if (!(error instanceof NewerDisk)) throw error;
 *   console.error(`Upgrade to a release that reads format version ${error.version}.`);
 * }
 * ```
 */
export class NewerDisk extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/raft NewerDisk';
  override readonly name: string = 'NewerDisk';
  /**
   * The log requires a newer release, and is left unchanged. Start that release again. To roll back, run it with the
   * `maxVersion` in the message until the cluster uses that version, and then take a snapshot.
   */
  readonly code = 'raft-newer-disk';
  /** The format version that the storage requires. */
  readonly version: number;
  /** The highest format version that this release reads. */
  readonly highest: number;

  constructor(version: number, highest: number) {
    super(
      `This log requires format version ${version}, but this release reads only up to version ${highest}. ` +
        'Nothing was changed. Start the newer release again. To roll back, see "Protocol formats" in the guide "Upgrading".',
    );
    this.version = version;
    this.highest = highest;
  }
}

/** The part of a codec that replay needs. */
export type RecordDecoder = LogFormat<RaftRecord>;
/** The record decoder of this release. */
export const THIS_RELEASE: RecordDecoder = { highest: VERSION, decodeRecord };

/** Number of entries to process between yields. */
const ENTRIES_PER_YIELD = 16_384;

/** Runs `replaying` to completion. */
export const replay = (records: readonly StoredRecord[], isDamaged?: boolean, codec?: RecordDecoder): ReplayedState =>
  runToCompletion(replaying(records, isDamaged, codec));

/**
 * Replays the records, yielding after each one. Throws `NewerDisk` for a newer format, `ImpossibleLog` for a gap or
 * contradiction, and `DecodeError` for a malformed record. If corruption has destroyed the snapshot that precedes the
 * entries, the entries are dropped.
 */
export function* replaying(
  records: readonly StoredRecord[],
  isDamaged = false,
  format: RecordDecoder = THIS_RELEASE,
): Generator<undefined, ReplayedState> {
  const { highest } = format;
  const replayed: ReplayedState = {
    identity: null,
    term: 0,
    votedFor: null,
    snapshot: null,
    entries: [],
    marks: [],
    damagedAfterIndex: null,
    settledIndex: 0,
  };

  let before: RaftRecord['type'] | null = null;
  for (const { record, position } of readLog('raft', records, format, NewerDisk)) {
    switch (record.type) {
      case 'identity':
        replayed.identity = record.identity;
        if (before === 'identity') replayed.settledIndex = replayed.entries.at(-1)?.index ?? 0;
        break;
      case 'hardState':
        if (record.term < replayed.term) {
          throw new ImpossibleLog(position, `term ${record.term} after ${replayed.term}`);
        }
        replayed.term = record.term;
        replayed.votedFor = record.votedFor;
        break;
      case 'truncate':
        truncate(replayed, record.fromIndex, position);
        break;
      case 'entries':
        append(replayed, record.entries, position);
        break;
      case 'snapshot':
        replaceLogWithSnapshot(replayed, record.snapshot, position);
        break;
      case 'doubt':
        replayed.damagedAfterIndex = record.keptIndex;
        break;
      default:
        unreachable(record);
    }

    before = record.type;
    yield;
  }

  const first = replayed.entries[0];
  const isOpen = first !== undefined && first.index !== (replayed.snapshot?.index ?? 0) + 1;
  if (isOpen && isDamaged) {
    replayed.entries = [];
  } else if (isOpen) {
    throw new ImpossibleLog(
      records.at(-1)!.position,
      `the log starts at ${first.index}, but no snapshot covers the earlier entries`,
    );
  }

  const needed = yield* versionNeeded(replayed);
  if (needed > highest) throw new NewerDisk(needed, highest);
  return replayed;
}

/**
 * Returns the format version that this node must be able to read. Once a node has accepted a version entry, other nodes
 * rely on it to read that version, even after a restart. Uncommitted entries count, but entries that a snapshot covers
 * do not.
 */
function* versionNeeded({ snapshot, entries }: ReplayedState): Generator<undefined, number> {
  let needed = snapshot?.version.readable ?? 0;
  for (const { index, kind, bytes } of entries) {
    if (kind === 'version') needed = Math.max(needed, decodeVersion(bytes).readable);
    if (index % ENTRIES_PER_YIELD === 0) yield;
  }
  return needed;
}

function truncate(replayed: ReplayedState, fromIndex: number, position: number): void {
  if (replayed.snapshot !== null && fromIndex <= replayed.snapshot.index) {
    throw new ImpossibleLog(
      position,
      `truncation from ${fromIndex}, but a snapshot covers up to ${replayed.snapshot.index}`,
    );
  }
  while (replayed.entries.length > 0 && replayed.entries.at(-1)!.index >= fromIndex) replayed.entries.pop();
  replayed.marks = replayed.marks.map((mark) => (mark.index < fromIndex ? mark : { ...mark, index: fromIndex - 1 }));
}

function append(replayed: ReplayedState, entries: readonly LogEntry[], position: number): void {
  for (const entry of entries) {
    const last = replayed.entries.at(-1);
    // If this is the first entry, earlier entries may have been compacted, and a later snapshot record must cover them.
    if (last !== undefined && (entry.index !== last.index + 1 || entry.term < last.term)) {
      throw new ImpossibleLog(
        position,
        `entry ${entry.index} of term ${entry.term} after ${last.index} of ${last.term}`,
      );
    }
    replayed.entries.push(entry);
  }
  replayed.marks = addCompactionPoint(replayed.marks, { index: entries.at(-1)!.index, position });
}

/** Replaces all entries up to the snapshot's index, whether or not the log had them. */
function replaceLogWithSnapshot(replayed: ReplayedState, snapshot: SnapshotPoint, position: number): void {
  if (replayed.snapshot !== null && snapshot.index < replayed.snapshot.index) {
    throw new ImpossibleLog(position, `a snapshot up to ${snapshot.index} after one up to ${replayed.snapshot.index}`);
  }
  replayed.snapshot = snapshot;
  let covered = 0;
  while (covered < replayed.entries.length && replayed.entries[covered]!.index <= snapshot.index) covered++;
  replayed.entries.splice(0, covered);
}

/** Builds the in-memory log, and collects its configuration and version entries. */
export function* logOf({
  snapshot,
  entries,
}: ReplayedState): Generator<undefined, { log: RaftLog; metadataEntries: LogEntry[] }> {
  const log = new RaftLog(snapshot ?? EMPTY_BASE);
  const metadataEntries: LogEntry[] = [];
  for (const entry of entries) {
    log.append(entry);
    if (entry.kind === 'configuration' || entry.kind === 'version') metadataEntries.push(entry);
    if (entry.index % ENTRIES_PER_YIELD === 0) yield;
  }
  return { log, metadataEntries };
}
