/**
 * Plays a disk's records, from the first to the last. Compaction frees old records and repeats their facts behind those
 * that are left. So a log may begin at any index, and the snapshot that covers the missing entries comes later:
 *
 *     entries 90..99 │ entries 100..120 │ identity │ hardState │ snapshot up to 95        the log is 96..120
 */
import { isDecodeError, unreachable, wrongType } from '@dsys/codec';
import { inOneGo, OtherLog } from '@dsys/core';
import type { StoredRecord } from '@dsys/wal';
import { VERSION } from './codec/limits.js';
import { decodeRecord } from './codec/records.js';
import { decodeVersion } from './codec/version.js';
import type { Spelling } from './codec/versioned-codec.js';
import type { LogEntry } from './entry.js';
import { NOTHING_BEFORE, RaftLog } from './log.js';
import type { Identity, RaftRecord } from './record.js';
import type { SnapshotPoint } from './snapshot-point.js';

/** Everything up to `index` is in records up to `position`; all entries behind it are in later ones. */
export interface Mark {
  readonly index: number;
  readonly position: number;
}

/** The state that a disk's records add up to. */
export interface Past {
  identity: Identity | null;
  term: number;
  votedFor: string | null;
  snapshot: SnapshotPoint | null;
  /** The entries behind the snapshot, without a gap. */
  entries: LogEntry[];
  marks: Mark[];
  /** Where the disk was damaged and its node is not whole again: the last entry that was left. Else null. */
  doubtIndex: number | null;
  /** If the log up to here says a number of the cluster, that is settled. */
  settledIndex: number;
}

/** Records contradict one another: they are not all of one disk, or the disk lies. */
export class ImpossibleLog extends Error {
  override readonly name: string = 'ImpossibleLog';
  readonly code = 'raft-impossible-log';
  /** The record that doesn't fit to those before it. */
  readonly position: number;

  constructor(position: number, what: string) {
    super(
      `The record at position ${position} does not fit to those before it: ${what}. The disk holds records of something else, or has lost some: start this node anew, under a new incarnation and with an empty disk.`,
    );
    this.position = position;
  }
}

/** The disk has records of a newer release, or its node has agreed to read such records. */
export class NewerDisk extends Error {
  override readonly name: string = 'NewerDisk';
  readonly code = 'raft-newer-disk';
  /** The version that must be read here, and the highest that this software reads. */
  readonly version: number;
  readonly highest: number;

  constructor(version: number, highest: number) {
    super(
      `The log on this disk needs software that reads version ${version}, and this one reads up to ${highest}. Nothing was changed: start the newer software again. To go back to this one, first run the newer one with maxVersion ${highest} until the cluster speaks that, and take a snapshot.`,
    );
    this.version = version;
    this.highest = highest;
  }
}

/** The part of a release that plays records. */
export type ReadsRecords = Pick<Spelling, 'highest' | 'decodeRecord'>;
export const THIS_RELEASE: ReadsRecords = { highest: VERSION, decodeRecord };

/** Refuses records that are no list. */
export function checkRecords(argument: string, records: readonly StoredRecord[]): void {
  if (typeof records !== 'object' || typeof records?.[Symbol.iterator] !== 'function')
    throw wrongType(argument, 'an array of { position, bytes }', records);
}

/** Yields after so many entries, where it looks at each. */
const PIECE = 16_384;

/** As `replaying`, in one go. */
export const replay = (records: readonly StoredRecord[], isDamaged?: boolean, spelling?: ReadsRecords): Past =>
  inOneGo(replaying(records, isDamaged, spelling));

/**
 * Plays the records, and yields after each. Throws `NewerDisk` for those of a later version, `ImpossibleLog` for a gap or a contradiction, and
 * `DecodeError` for bytes that are no record. On a damaged disk the snapshot in front of the entries may be lost too:
 * then they are of no use.
 */
export function* replaying(
  records: readonly StoredRecord[],
  isDamaged = false,
  { highest, decodeRecord }: ReadsRecords = THIS_RELEASE,
): Generator<undefined, Past> {
  const past: Past = {
    identity: null,
    term: 0,
    votedFor: null,
    snapshot: null,
    entries: [],
    marks: [],
    doubtIndex: null,
    settledIndex: 0,
  };
  let before: RaftRecord['type'] | null = null;
  for (const { position, bytes } of records) {
    const version = bytes[0];
    if (version !== undefined && version > highest) throw new NewerDisk(version, highest);
    const record = read(decodeRecord, position, bytes);
    switch (record.type) {
      case 'identity':
        past.identity = record.identity;
        if (before === 'identity') past.settledIndex = past.entries.at(-1)?.index ?? 0;
        break;
      case 'hardState':
        if (record.term < past.term) throw new ImpossibleLog(position, `term ${record.term} after ${past.term}`);
        past.term = record.term;
        past.votedFor = record.votedFor;
        break;
      case 'truncate':
        truncate(past, record.fromIndex, position);
        break;
      case 'entries':
        append(past, record.entries, position);
        break;
      case 'snapshot':
        cover(past, record.snapshot, position);
        break;
      case 'doubt':
        past.doubtIndex = record.keptIndex;
        break;
      default:
        unreachable(record);
    }
    before = record.type;
    yield;
  }
  const first = past.entries[0];
  const isOpen = first !== undefined && first.index !== (past.snapshot?.index ?? 0) + 1;
  if (isOpen && isDamaged) past.entries = [];
  else if (isOpen)
    throw new ImpossibleLog(
      records.at(-1)!.position,
      `the log begins at ${first.index}, and nothing says what was before`,
    );
  const needed = yield* versionNeeded(past);
  if (needed > highest) throw new NewerDisk(needed, highest);
  return past;
}

function read(decodeRecord: ReadsRecords['decodeRecord'], position: number, bytes: Uint8Array): RaftRecord {
  try {
    return decodeRecord(bytes);
  } catch (error) {
    throw isDecodeError(error) ? new OtherLog(error, position, 'a Raft node') : error;
  }
}

/**
 * The version that this node must read. A node that has taken an entry with a version reads it from then on, also after
 * a restart: the others rely on it. An entry that may still fall counts too; an entry that a snapshot covers does not.
 */
function* versionNeeded({ snapshot, entries }: Past): Generator<undefined, number> {
  let needed = snapshot?.version.readable ?? 0;
  for (const { index, kind, bytes } of entries) {
    if (kind === 'version') needed = Math.max(needed, decodeVersion(bytes).readable);
    if (index % PIECE === 0) yield;
  }
  return needed;
}

function truncate(past: Past, fromIndex: number, position: number): void {
  if (past.snapshot !== null && fromIndex <= past.snapshot.index)
    throw new ImpossibleLog(position, `entries from ${fromIndex} on fall, and ${past.snapshot.index} is in a snapshot`);
  while (past.entries.length > 0 && past.entries.at(-1)!.index >= fromIndex) past.entries.pop();
  past.marks = past.marks.map((mark) => (mark.index < fromIndex ? mark : { ...mark, index: fromIndex - 1 }));
}

function append(past: Past, entries: readonly LogEntry[], position: number): void {
  for (const entry of entries) {
    const last = past.entries.at(-1);
    // Where no entry is before this one, earlier entries were freed, and a snapshot that covers them must come.
    if (last !== undefined && (entry.index !== last.index + 1 || entry.term < last.term))
      throw new ImpossibleLog(
        position,
        `entry ${entry.index} of term ${entry.term} after ${last.index} of ${last.term}`,
      );
    past.entries.push(entry);
  }
  past.marks.push({ index: entries.at(-1)!.index, position });
  if (past.marks.length > MOST_MARKS) past.marks = thinned(past.marks);
}

/** A snapshot takes the place of everything up to its index, whether that was in the log or not. */
function cover(past: Past, snapshot: SnapshotPoint, position: number): void {
  if (past.snapshot !== null && snapshot.index < past.snapshot.index)
    throw new ImpossibleLog(position, `a snapshot up to ${snapshot.index} after one up to ${past.snapshot.index}`);
  past.snapshot = snapshot;
  let covered = 0;
  while (covered < past.entries.length && past.entries[covered]!.index <= snapshot.index) covered++;
  past.entries.splice(0, covered);
}

/** The log in memory, and those of its entries that say a configuration or a version. */
export function* logOf({ snapshot, entries }: Past): Generator<undefined, { log: RaftLog; telling: LogEntry[] }> {
  const log = new RaftLog(snapshot ?? NOTHING_BEFORE);
  const telling: LogEntry[] = [];
  for (const entry of entries) {
    log.append(entry);
    if (entry.kind === 'configuration' || entry.kind === 'version') telling.push(entry);
    if (entry.index % PIECE === 0) yield;
  }
  return { log, telling };
}

const MOST_MARKS = 64;

/** Every second mark, the last among them. The records that can be freed are then known a little less exactly. */
export const thinned = (marks: readonly Mark[]): Mark[] => marks.filter((_, i) => (marks.length - 1 - i) % 2 === 0);

/** Adds a mark, and keeps them few. */
export function addMark(marks: Mark[], mark: Mark): Mark[] {
  marks.push(mark);
  return marks.length > MOST_MARKS ? thinned(marks) : marks;
}
