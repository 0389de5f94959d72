/** Tracks durable and in-flight writes. */
import type { Position } from '@dsys/wal';
import type { Ballot } from '../ballot.ts';
import { answerDurable, isImpliedByVote, noteDeleted, UNWRITTEN } from './acceptor.ts';
import type { CasWritten } from './compaction.ts';
import { identityOf } from './group.ts';
import { bytesOfVotes, type CasRecord, voteRecordBytes } from './record.ts';
import type { CasState, Cell, Turn } from './state.ts';
import { ballotBytes } from './vote.ts';

/** The fields of a node's state for its disk. */
export interface StorageFields {
  /** Whether the current identity record is durable or in flight. */
  hasIdentity: boolean;
  inFlight: readonly CasWrite[];
  /** The ID of the latest requested write. */
  lastId: number;
  /** The last durable record. */
  position: Position;
  /** When to retry an identity or compaction write that failed because the disk was full. */
  writeRetryAtMs: number | null;

  /** Records were lost, so the acceptor may have lost a promise. */
  hasLostState: boolean;
  /** The position at which a corrupted log resumes. */
  resumePosition: Position | null;
}

/**
 * An in-flight disk write.
 *
 * @internal
 */
export interface CasWrite {
  readonly id: number;
  readonly wordCount: number;
  readonly byteCount: number;
  /** The cell of each key. Unless `isWhole` is true, the cell also depends on an older record. */
  readonly cells: readonly { readonly key: string; readonly cell: Cell; readonly isWhole: boolean }[];
  readonly hasIdentity: boolean;
  readonly isEssential: boolean;
  /** The configuration epoch in which the write was issued. */
  readonly era: number;
  /** For a compaction, the first write to keep. */
  readonly compactTo: Pick<CasWritten, 'position' | 'wordsBefore'> | null;
}

/** Delay before retrying an identity or compaction write that failed because the disk was full. */
const WRITE_RETRY_MS = 100;

/** Writes all of the step's changes, batched across keys up to `batchBytes`. */
export function persistChanges(s: CasState, t: Turn): void {
  const { batchBytes } = s.settings;
  writeIdentity(s, t);
  if (t.changed.length === 0 && t.dropped.length === 0) return;

  let batch = new Batch([]);
  for (const record of t.dropped) {
    if (!batch.hasCapacity(ballotRecordBytes(record.key, record.ballot), batchBytes)) {
      write(s, t, batch);
      batch = new Batch([]);
    }
    batch.drop(record);
  }

  for (const slot of t.changed) {
    const { key, saved, asked } = slot;
    if (saved === asked) continue;
    if (!batch.maybeAdd(key, saved, asked, batchBytes)) {
      write(s, t, batch);
      batch = new Batch([]);
      batch.maybeAdd(key, saved, asked, batchBytes);
    }
    slot.asked = saved;
  }

  if (batch.records.length > 0) write(s, t, batch);
}

/** The identity and the configuration must be on disk before any vote in that configuration. */
export function writeIdentity(s: CasState, t: Turn): void {
  if (s.hasIdentity || s.writeRetryAtMs !== null) return;
  const compactTo = s.resumePosition === null ? null : { position: s.resumePosition, wordsBefore: s.recordCount };
  write(s, t, new Batch(identityRecords(s)), { hasIdentity: true, compactTo });
}

/** The records of one write, and the cells that they persist. */
export class Batch {
  readonly records: CasRecord[];
  readonly cells: CasWrite['cells'][number][] = [];
  private bytes = 0;

  constructor(records: CasRecord[]) {
    this.records = records;
  }

  /** Whether this many more bytes fit. The first record always fits. */
  hasCapacity(bytes: number, batchBytes: number): boolean {
    return this.bytes === 0 || this.bytes + bytes <= batchBytes;
  }

  /** Adds the removal of a key. */
  drop(record: Extract<CasRecord, { type: 'dropped' }>): void {
    this.records.push(record);
    this.bytes += ballotRecordBytes(record.key, record.ballot);
  }

  /** Adds the changes to a cell since `before`. Returns false if they do not fit. */
  maybeAdd(key: string, cell: Cell, before: Cell, batchBytes: number): boolean {
    const { promised, vote } = cell;
    const isNewVote = vote !== null && vote !== before.vote;
    const isNewPromise = promised !== null && !isImpliedByVote(cell);
    const bytes = (isNewVote ? voteRecordBytes(key, vote) : 0) + (isNewPromise ? ballotRecordBytes(key, promised) : 0);
    if (!this.hasCapacity(bytes, batchBytes)) return false;

    this.bytes += bytes;
    if (isNewVote) this.records.push({ type: 'vote', key, vote });
    if (isNewPromise) this.records.push({ type: 'promise', key, ballot: promised });

    // If the cell has an older vote, the promise record alone cannot restore it.
    this.cells.push({ key, cell, isWhole: isNewVote || vote === null });
    return true;
  }
}

/** Upper bound on the size of a record with a key and a ballot. */
const ballotRecordBytes = (key: string, ballot: Ballot): number => 4 + 3 * key.length + ballotBytes(ballot);

/** Issues a write. */
export function write(
  s: CasState,
  t: Turn,
  { records, cells }: Batch,
  { hasIdentity = false, compactTo = null }: Partial<Pick<CasWrite, 'hasIdentity' | 'compactTo'>> = {},
): void {
  const id = ++s.lastId;
  s.hasIdentity ||= hasIdentity;

  // Essential writes succeed on a nearly full disk. Votes are not essential, because values can be large. The two kinds
  // never share a flush, so promises that queue behind votes are not essential either: a full disk would discard them
  // with those votes, and alternating kinds would defeat group commit.
  const followsVotes = !hasIdentity && compactTo === null && s.inFlight.some(({ isEssential }) => !isEssential);
  const isEssential = !followsVotes && records.every(({ type }) => type !== 'vote');
  const { era } = s.members;
  s.inFlight = [
    ...s.inFlight,
    {
      id,
      wordCount: records.length,
      byteCount: bytesOfVotes(records),
      cells,
      hasIdentity,
      isEssential,
      era,
      compactTo,
    },
  ];

  t.out.push({
    type: 'persist',
    id,
    writes: records,
    essential: isEssential,
    ...(compactTo !== null && { compactTo: compactTo.position }),
  });
}

/** Returns the records that start a new log and every compaction. */
export function identityRecords(s: CasState): CasRecord[] {
  const { id, group, settings, hasLostState, floor, configurationHash, members } = s;
  const identity = identityOf(group, id, settings.incarnation);
  return [
    { type: 'identity', identity, mark: configurationHash, members },
    ...(hasLostState ? [{ type: 'forgot' } as const] : []),
    ...(floor === null ? [] : [{ type: 'floor', ballot: floor } as const]),
  ];
}

/** Marks all writes up to `id` as durable and sends the responses that waited for them. */
export function onPersisted(s: CasState, t: Turn, id: number, position: Position): void {
  const { inFlight } = s;
  const count = inFlight.findIndex((each) => each.id > id);
  const done = count === -1 ? inFlight : inFlight.slice(0, count);
  if (done.length === 0) return;

  s.inFlight = count === -1 ? [] : inFlight.slice(count);
  let at = position - done.length;
  for (const { cells, wordCount, byteCount, hasIdentity, era, compactTo } of done) {
    const keys: string[] = [];
    const written: CasWritten = { position: ++at, wordsBefore: s.recordCount, bytesBefore: s.byteCount, keys };
    s.recordCount += wordCount;
    s.byteCount += byteCount;

    for (const { key, cell, isWhole } of cells) {
      const slot = s.slots.get(key);
      if (slot === undefined) continue; // The key was collected after compaction rewrote it.
      if (isWhole) {
        slot.written = written;
        keys.push(key);
      }
      const before = slot.durable;
      slot.durable = cell;
      s.liveBytes += voteRecordBytes(key, cell.vote) - voteRecordBytes(key, before.vote);
      answerDurable(s, t, key, cell, before);
    }

    s.written.push(written);
    if (hasIdentity) {
      s.durableEpoch = era;
      s.resumePosition = null;
    }

    if (compactTo !== null) {
      s.freedRecordCount = compactTo.wordsBefore;
      const kept = s.written.filter((each) => each.position >= compactTo.position);
      s.rewrittenCount = Math.max(0, s.rewrittenCount - (s.written.length - kept.length));
      s.written = kept;
    }
  }

  s.position = position;
}

/**
 * Handles a full disk, which rejected this write and all later ones. No message depends on them yet, so their promises
 * and votes are rolled back as in a crash. The proposers retry and may succeed with other acceptors.
 */
export function onWriteRefused(s: CasState, t: Turn, id: number): void {
  const refused = s.inFlight.filter((each) => each.id >= id);
  s.inFlight = s.inFlight.filter((each) => each.id < id);
  for (const { cells, hasIdentity, compactTo } of refused) {
    if (hasIdentity) s.hasIdentity = false;
    if (hasIdentity || compactTo !== null) s.writeRetryAtMs = t.now + WRITE_RETRY_MS;
    for (const { key } of cells) rollBack(s, t, key);
  }
}

/** Rolls a key back to its latest durable or in-flight cell. */
function rollBack(s: CasState, t: Turn, key: string): void {
  const slot = s.slots.get(key);
  if (slot === undefined) return;

  let saved = slot.durable;
  for (const { cells } of s.inFlight) saved = cells.find((each) => each.key === key)?.cell ?? saved;
  if (saved === UNWRITTEN) {
    s.slots.delete(key);
    s.tombstones.delete(key);
    return;
  }

  slot.saved = saved;
  slot.asked = saved;
  noteDeleted(s, t.now, key, saved);
}
