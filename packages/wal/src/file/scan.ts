/** Scans a whole log to find its end and any corruption. Read-only. */
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { type Damage, DamagedLog, WalError } from '../errors.ts';
import { RECORD_HEADER_BYTES } from '../format/record.ts';
import { decodeSegmentHeader, RECORDS_OFFSET } from '../format/segment.ts';
import {
  type LogSource,
  type SegmentBytes,
  type SegmentFile,
  type WalkEnd,
  type WalkEvent,
  walkLog,
} from '../format/walk.ts';
import { type DiskFile, errorCode, type FileSystem } from './filesystem.ts';
import type { Manifest } from './folder.ts';

/** A segment that holds records, with the position of the first and the offset of their end. */
export interface UsedSegment extends SegmentFile {
  readonly first: number;
  end: number;
}

/** The start of a flush that no mark has recorded as durable yet. */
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
  /** Data from here on may exist only in the page cache. */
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
export async function scanLog(source: LogSource): Promise<Survey> {
  const segments: UsedSegment[] = [];
  let damage: Damage | null = null;
  let frontier = 0;
  let flushes: FlushStart[] = [];

  const use = (segment: SegmentFile, first: number, end: number): void => {
    const last = segments.at(-1);
    if (last?.number === segment.number) {
      last.end = end;
    } else {
      segments.push({ ...segment, first, end });
    }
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
    // Data that may not be durable starts no earlier than the last flush that begins at or below `frontier + 1`.
    while (flushes.length > 1 && flushes[1]!.position <= frontier + 1) flushes = flushes.slice(1);
  };

  const end = await walkLog({ ...source, pause: () => setImmediate() }, visit);
  if (segments.length === 0) damage ??= emptyLogDamage(source);

  // A crash during a compaction may have left some of the segments that it was freeing.
  while (segments.length > 1 && segments[1]!.first <= end.start) segments.shift();
  if (end.unreadable !== null && damage === null) {
    const what = `cannot read ${end.unreadable.name} near the end of the log, so the log was not truncated`;
    throw new WalError('log-failed', `${what}; repair the disk or restore the file`);
  }

  return {
    end,
    segments,
    damage: damage === null ? null : resumable(damage, end, source),
    unsettledFrom: flushes[0] ?? null,
  };
}

/** Describes a log without any record. That is corruption, because a fully created log has at least one mark. */
function emptyLogDamage({ segments }: LogSource): Damage {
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
 * Computes `resumeAt`. It must be above every position that may have been acknowledged and then lost without a trace.
 * The segment size bounds the number of such records in the last segment, and in each deleted one after it.
 */
function resumable(damage: Damage, end: WalkEnd, { segmentBytes, segments }: LogSource): DamagedLog {
  const rest = segments.slice(Math.max(0, end.segmentIndex));
  const deleted = rest.length === 0 ? 0 : rest.at(-1)!.number - rest[0]!.number + 1 - rest.length;
  const highest = Math.max(end.highestPosition, end.nextPosition - 1, damage.last);
  return new DamagedLog({
    ...damage,
    resumeAt: highest + 1 + (1 + deleted) * Math.floor(segmentBytes / RECORD_HEADER_BYTES),
  });
}

const UNREADABLE = 0xff;
const PIECE_BYTES = 4096;
const CHUNK_BYTES = 1 << 20;

async function readSegment(files: FileSystem, path: string, segmentBytes: number): Promise<SegmentBytes> {
  const file = await files.open(path, 'read');
  try {
    const bytes = new Uint8Array(Math.min(await file.size(), segmentBytes));
    try {
      const read = await readSparsely(file, bytes);
      if (decodeSegmentHeader(read.bytes) === 'newer') throw newer(path);
      return read;
    } catch (error) {
      if (errorCode(error) !== 'EIO') throw error;
    }

    // Bad sectors at or below the frontier are ordinary corruption, so read the segment block by block to recover the
    // rest.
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

/**
 * Reads a whole file into `bytes`, which must be all zeros. Most of a young log is zeros too, and the first write to new
 * memory costs more than the read itself. So a chunk that follows zeros is read into a reused buffer, and is copied only if it has data.
 */
async function readSparsely(file: DiskFile, bytes: Uint8Array): Promise<SegmentBytes> {
  const zeros = new Uint8Array(Math.min(CHUNK_BYTES, bytes.length));
  const scratch = new Uint8Array(zeros.length);
  const isZero = (part: Uint8Array): boolean => Buffer.compare(part, zeros.subarray(0, part.length)) === 0;
  let zerosFrom = 0;
  let at = 0;

  while (at < bytes.length) {
    const followsZeros = zerosFrom < at;
    const target = followsZeros ? scratch.subarray(0, bytes.length - at) : bytes.subarray(at, at + CHUNK_BYTES);
    const chunk = target.subarray(0, await file.read(target, at));
    if (!isZero(chunk)) {
      if (followsZeros) bytes.set(chunk, at);
      zerosFrom = at + chunk.length;
    }

    at += chunk.length;
    if (chunk.length < target.length) break;
  }

  while (zerosFrom >= PIECE_BYTES && isZero(bytes.subarray(zerosFrom - PIECE_BYTES, zerosFrom))) {
    zerosFrom -= PIECE_BYTES;
  }
  return { bytes: bytes.subarray(0, at), unreadableFrom: null, zerosFrom };
}

function newer(path: string): WalError {
  return new WalError('log-newer-version', `${path} was written by a newer release; upgrade @dsys/wal to open it`);
}
