/** Reads a log from end to end, and finds its end and its damage. Changes nothing. */
import { join } from 'node:path';
import { type Damage, DamagedLog, WalError } from '../errors.js';
import { RECORD_HEADER_BYTES } from '../format/record.js';
import { decodeSegmentHeader, RECORDS_OFFSET } from '../format/segment.js';
import {
  type LogSource,
  type SegmentBytes,
  type SegmentFile,
  type WalkEnd,
  type WalkEvent,
  walkLog,
} from '../format/walk.js';
import { errorCode, type FileSystem } from './filesystem.js';
import type { Manifest } from './folder.js';

/** A segment that holds records, with the position of the first and the offset of their end. */
export interface UsedSegment extends SegmentFile {
  readonly first: number;
  end: number;
}

/** The beginning of a flush whose records no mark calls durable yet. */
interface FlushStart {
  readonly segment: SegmentFile;
  readonly offset: number;
  readonly position: number;
}

export interface Survey {
  readonly end: WalkEnd;
  /** The segments with records that are still needed. */
  readonly segments: readonly UsedSegment[];
  readonly damage: DamagedLog | null;
  /** Bytes from here on may be only in the system's memory, and not on the disk. */
  readonly unsettledFrom: FlushStart | null;
}

/** Makes a log's files readable for `walkLog`. */
export function sourceOf(
  files: FileSystem,
  folder: string,
  { logId, segmentBytes }: Manifest,
  segments: readonly SegmentFile[],
): LogSource {
  return { logId, segmentBytes, segments, read: ({ name }) => readSegment(files, join(folder, name), segmentBytes) };
}

/**
 * Walks the whole log. Rejects with `log-newer-version`, or with `log-failed` when the bytes that decide where the log
 * ends can't be read.
 */
export async function surveyLog(source: LogSource): Promise<Survey> {
  const segments: UsedSegment[] = [];
  let damage: Damage | null = null;
  let frontier = 0;
  let flushes: FlushStart[] = [];
  const use = (segment: SegmentFile, first: number, end: number): void => {
    const last = segments.at(-1);
    if (last?.number === segment.number) last.end = end;
    else segments.push({ ...segment, first, end });
  };
  const visit = (event: WalkEvent): void => {
    if (event.type === 'fault') {
      damage = earlier(damage, { ...event.fault, resumeAt: 0 });
      return;
    }
    use(event.segment, event.position, event.endOffset);
    if (event.type === 'record') return;
    frontier = Math.max(frontier, event.frontier);
    flushes.push({ segment: event.segment, offset: event.offset, position: event.position });
    // Unsettled bytes begin at the earliest with the last flush that begins at or below `frontier + 1`.
    while (flushes.length > 1 && flushes[1]!.position <= frontier + 1) flushes = flushes.slice(1);
  };
  const end = await walkLog(source, visit);
  if (segments.length === 0) damage ??= nothingThere(source);
  // A crash during a compaction may have left some of the segments that it was freeing.
  while (segments.length > 1 && segments[1]!.first <= end.start) segments.shift();
  if (end.unreadable !== null && damage === null) {
    const what = `${end.unreadable.name} can't be read where the log may end, so nothing was cut`;
    throw new WalError('log-failed', `${what}: mend the disk, or restore the file`);
  }
  return {
    end,
    segments,
    damage: damage === null ? null : resumable(damage, end, source),
    unsettledFrom: flushes[0] ?? null,
  };
}

/** Damage of a log without any record. A log that was once complete holds at least a mark. */
function nothingThere({ segments }: LogSource): Damage {
  const reason = segments.length === 0 ? 'there is no segment at all' : 'no segment holds a record';
  return {
    segment: segments[0]?.name ?? null,
    offset: RECORDS_OFFSET,
    endOffset: RECORDS_OFFSET,
    first: 1,
    last: 1,
    resumeAt: 0,
    reason,
  };
}

function earlier(a: Damage | null, b: Damage): Damage {
  return a === null || b.first < a.first ? b : a;
}

/**
 * Chooses the position at which the log can resume. It lies above all positions that may have been acknowledged and
 * left no trace; a segment limits how many those can be.
 */
function resumable(damage: Damage, end: WalkEnd, { segmentBytes }: LogSource): DamagedLog {
  const highest = Math.max(end.highestPosition, end.nextPosition - 1, damage.last);
  return new DamagedLog({ ...damage, resumeAt: highest + 1 + Math.floor(segmentBytes / RECORD_HEADER_BYTES) });
}

const UNREADABLE = 0xff;
const PIECE_BYTES = 4096;

async function readSegment(files: FileSystem, path: string, segmentBytes: number): Promise<SegmentBytes> {
  const file = await files.open(path, 'read');
  try {
    const bytes = new Uint8Array(Math.min(await file.size(), segmentBytes));
    try {
      const count = await file.read(bytes, 0);
      const read = { bytes: bytes.subarray(0, count), unreadableFrom: null };
      if (decodeSegmentHeader(read.bytes) === 'newer') throw newer(path);
      return read;
    } catch (error) {
      if (errorCode(error) !== 'EIO') throw error;
    }
    // Bad sectors are ordinary damage if they lie at or below the frontier. So the rest of the segment is read piece by
    // piece.
    let unreadableFrom: number | null = null;
    for (let at = 0; at < bytes.length; at += PIECE_BYTES) {
      const piece = bytes.subarray(at, at + PIECE_BYTES);
      try {
        await file.read(piece, at);
      } catch (error) {
        if (errorCode(error) !== 'EIO') throw error;
        piece.fill(UNREADABLE);
        unreadableFrom = unreadableFrom === null ? at : Math.min(unreadableFrom, at);
      }
    }
    return { bytes, unreadableFrom };
  } finally {
    await file.close();
  }
}

function newer(path: string): WalError {
  return new WalError('log-newer-version', `a later release wrote ${path}: upgrade @dsys/wal to open it`);
}
