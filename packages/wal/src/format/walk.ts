/**
 * Scans a log to find its end and any corruption. The scan continues into the next segment if that starts with a mark for the next position:
 *
 *     segment 7  │ mark ▸ 41 ▸ 42 │ mark ▸ 43 ▸ 44 │ blank ……      segment 8  │ mark(45) ▸ 45 ▸ 46 │ ✗ …
 *
 * If the next record is missing, the scan searches the rest of the log for valid records. If any mark records the missing position as durable, the log is **corrupted**: the scan reports a fault and resumes at the next valid record. Otherwise the log ends there, and any following data is a **torn write**. Records below `start` have been compacted and may be invalid or missing.
 *
 * Segments are numbered consecutively, and the next one is prepared in advance. If a number is skipped where the log seems to end, a segment has been deleted, which is corruption too.
 */
import { wrongType } from '@dsys/codec';
import type { Damage } from '../errors.ts';
import { DATA, MARK, type MarkPayload, RECORD_HEADER_BYTES, RecordReader } from './record.ts';
import { decodeSegmentHeader, RECORDS_OFFSET, segmentSeed } from './segment.ts';

/** A segment's file. */
export interface SegmentFile {
  /** File name in the log directory. */
  readonly name: string;
  /** Segment number. */
  readonly number: number;
}

/** The contents of a segment file. */
export interface SegmentBytes {
  /** The file's bytes. They are shorter than a segment if the file was truncated. */
  readonly bytes: Uint8Array;
  /**
   * Offset of the first unreadable block, or `null` if the whole file was read. Unreadable blocks are replaced by
   * filler bytes.
   */
  readonly unreadableFrom: number | null;
  /** @internal An offset from which all bytes are known to be zero, so that no record is searched for there. */
  readonly zerosFrom?: number;
}

/** The input of {@link walkLog}. */
export interface LogSource {
  /** The log's 16-byte ID. */
  readonly logId: Uint8Array;
  /** Segment size in bytes. */
  readonly segmentBytes: number;
  /** Sorted by number, the lowest first. */
  readonly segments: readonly SegmentFile[];
  /** Reads the file from its beginning. It is called again for the same segment when the walk looks ahead. */
  read(segment: SegmentFile): Promise<SegmentBytes>;
  /**
   * Awaited after every 4 MiB of records within a segment, to let the event loop run.
   *
   * @defaultValue none
   */
  pause?(): Promise<void>;
}

/** A corrupted region. It has no `resumeAt`, because that depends on where the log ends. */
export type Fault = Omit<Damage, 'resumeAt'>;

/** The records, marks and faults of a log, in order. */
export type WalkEvent =
  | {
      readonly type: 'record';
      readonly segment: SegmentFile;
      readonly offset: number;
      /** Where the next record begins. */
      readonly endOffset: number;
      readonly position: number;
      readonly boot: number;
      readonly bytes: Uint8Array;
    }
  | {
      readonly type: 'mark';
      readonly segment: SegmentFile;
      readonly offset: number;
      /** Where the next record begins. */
      readonly endOffset: number;
      readonly position: number;
      readonly boot: number;
      readonly frontier: number;
      readonly start: number;
    }
  | { readonly type: 'fault'; readonly fault: Fault };

/** The result of {@link walkLog}. */
export interface WalkEnd {
  /** Index of the last segment in use, or −1 if no segment has a record. */
  readonly segmentIndex: number;
  /** Offset at which the next record would begin. */
  readonly offset: number;
  /** Position of the first record found, which may be below `start`. */
  readonly firstPosition: number;
  /** Position that the next record would get. */
  readonly nextPosition: number;
  /** The highest position seen anywhere, lost and torn ones included. */
  readonly highestPosition: number;
  /** Boot count of the last record or mark. */
  readonly boot: number;
  /** Highest durable frontier in any mark. */
  readonly frontier: number;
  /** Highest compaction point in any mark. Earlier records are not needed. */
  readonly start: number;
  /** Whether the log ends in a torn write. */
  readonly torn: boolean;
  /** The segment with unreadable data where the log may end, or `null`. */
  readonly unreadable: SegmentFile | null;
}

/** The place of a record, with its position and boot. */
interface Place {
  readonly index: number;
  readonly at: number;
  readonly position: number;
  readonly boot: number;
}

/** Walks a log, and calls `visit` for each event in order. Reads one segment at a time. */
export async function walkLog(source: LogSource, visit: (event: WalkEvent) => void): Promise<WalkEnd> {
  if (typeof source?.read !== 'function') throw wrongType('source', 'an object with `segments` and `read`', source);
  if (typeof visit !== 'function') throw wrongType('visit', 'a function', visit);

  const { segments } = source;
  const walk: Walk = {
    source,
    visit,
    seen: { frontier: 0, start: 1, highest: 0 },
    index: 0,
    at: RECORDS_OFFSET,
    position: 0,
    boot: 0,
    first: 0,
    beginsWithFault: false,
  };
  if (segments.length === 0) return finish(walk, false, null);

  let current = await openSegment(source, segments[0]!);
  reportHeader(walk, current);

  for (;;) {
    while (visitRecords(walk, current.reader)) await source.pause?.();
    const blank = current.reader.isBlank(walk.at);
    const next = await openSuccessor(walk);
    if (next !== null && continuesIn(walk, next, blank)) {
      current = next;
      walk.index++;
      walk.at = RECORDS_OFFSET;
      reportHeader(walk, current);
      continue;
    }

    const gap = await examineGap(walk, current, next, blank);
    if (!isCorruption(walk, gap)) return endAtGap(walk, current, gap);

    const lostTo = reportGap(walk, current, gap);
    const { resume } = gap;
    if (resume === null) {
      walk.position = lostTo + 1;
      return finish(walk, false, null);
    }

    if (resume.index !== walk.index) current = await openSegment(source, segments[resume.index]!);
    Object.assign(walk, resume);
  }
}

/** The progress of a walk. */
interface Walk {
  readonly source: LogSource;
  readonly visit: (event: WalkEvent) => void;
  readonly seen: ScanState;
  /** The segment and the offset in it at which the next record is expected. */
  index: number;
  at: number;
  /** The next expected position, or 0 before the first mark. */
  position: number;
  boot: number;
  /** The position of the first record, or 0 before it. */
  first: number;
  beginsWithFault: boolean;
}

/** A place where the next record is missing. */
interface Gap {
  /** Whether the rest of the segment is blank. */
  readonly blank: boolean;
  /** Whether the file ends here although a segment is longer. */
  readonly isShort: boolean;
  /** Whether the following segment is missing although a later one exists. */
  readonly isNextMissing: boolean;
  /** The next valid record after the gap, if any. */
  readonly resume: Place | null;
}

const PAUSE_BYTES = 4 << 20;

/** Visits the consecutive records of the current segment. Returns true if it has stopped only to pause. */
function visitRecords(walk: Walk, reader: RecordReader): boolean {
  const pauseAt = walk.at + PAUSE_BYTES;
  const { visit, seen } = walk;
  const segment = walk.source.segments[walk.index]!;
  while (reader.read(walk.at) && follows(reader, walk.position, walk.boot)) {
    const { at: offset } = walk;
    const { position, boot, end: endOffset } = reader;
    const isMark = reader.type === MARK;
    const { frontier, start } = learn(seen, reader);
    if (walk.first === 0) walk.first = position;
    walk.at = endOffset;
    walk.boot = boot;
    walk.position = isMark ? position : position + 1;

    if (isMark) {
      visit({ type: 'mark', segment, offset, endOffset, position, boot, frontier, start });
    } else {
      visit({ type: 'record', segment, offset, endOffset, position, boot, bytes: reader.payload() });
    }
    if (endOffset >= pauseAt) return true;
  }
  return false;
}

/** Opens the segment in which the log could continue, if there is one. */
async function openSuccessor({ source, index, position }: Walk): Promise<Opened | null> {
  const next = source.segments[index + 1];
  if (next === undefined || next.number !== source.segments[index]!.number + 1 || position === 0) return null;
  return openSegment(source, next);
}

/** Whether the log continues at the start of the next segment. */
function continuesIn({ position, boot }: Walk, opened: Opened, blank: boolean): boolean {
  const continues = opened.reader.read(RECORDS_OFFSET) && follows(opened.reader, position, boot);
  // After a torn write, only a later boot can have continued the log: it truncated the tail, and its mark did not
  // fit in this segment.
  return continues && opened.reader.type === MARK && (blank || opened.reader.boot > boot);
}

async function examineGap(walk: Walk, current: Opened, successor: Opened | null, blank: boolean): Promise<Gap> {
  const { reader } = current;
  const { source, index, at, position, seen } = walk;
  const resume = await lookAhead(source, walk, [current, successor], seen);
  const isShort =
    reader.bytes.length < source.segmentBytes && (!blank || at + RECORD_HEADER_BYTES > reader.bytes.length);
  const next = source.segments[index + 1];
  const isNextMissing = position > 0 && next !== undefined && next.number > source.segments[index]!.number + 1;
  return { blank, isShort, isNextMissing, resume };
}

/** A gap is corruption if a file was truncated or deleted, or if a mark records the missing position as durable. */
const isCorruption = ({ position, seen }: Walk, { isShort, isNextMissing, resume }: Gap): boolean =>
  isShort || isNextMissing || (position === 0 ? resume !== null || seen.frontier > 0 : seen.frontier >= position);

/** Ends the log at a gap that is not corruption. Any data after it is a torn write. */
function endAtGap(walk: Walk, current: Opened, { blank, resume }: Gap): WalkEnd {
  const { position, at } = walk;
  const torn = position > 0 && (!blank || resume !== null);
  const isUnreadable = torn && current.unreadableFrom !== null && current.unreadableFrom >= at;
  return finish(walk, torn, isUnreadable ? walk.source.segments[walk.index]! : null);
}

/** Reports a corrupted region, and returns the last position that it lost. */
function reportGap(walk: Walk, current: Opened, gap: Gap): number {
  const { index, at, position, seen } = walk;
  const { resume } = gap;
  const isCutOff = gap.isShort || gap.isNextMissing;
  const lostTo = resume !== null ? resume.position - 1 : Math.max(seen.frontier, isCutOff ? position : 0);

  // Corruption between two records loses nothing, but is still reported. Corruption among compacted records is ignored.
  const compacted = resume !== null ? resume.position <= seen.start : lostTo < seen.start && !isCutOff;
  if (!compacted) {
    const endOffset = resume?.index === index ? resume.at : Math.max(current.reader.bytes.length, at + 1);
    const reason = reasonFor(current, gap);
    report(walk, { offset: at, endOffset, first: Math.max(position, seen.start), last: lostTo, reason });
  }

  return lostTo;
}

function reportHeader(walk: Walk, { headerFault: reason }: Opened): void {
  const first = Math.max(walk.position, 1);
  if (reason !== null) report(walk, { offset: 0, endOffset: RECORDS_OFFSET, first, last: first - 1, reason });
}

function report(walk: Walk, fault: Omit<Fault, 'segment'>): void {
  if (walk.first === 0) walk.beginsWithFault = true;
  walk.visit({ type: 'fault', fault: { segment: walk.source.segments[walk.index]!.name, ...fault } });
}

function finish(walk: Walk, torn: boolean, unreadable: SegmentFile | null): WalkEnd {
  const { source, visit, seen, index, at, position, boot, first, beginsWithFault } = walk;
  const { frontier, start, highest } = seen;
  if (first > start && !beginsWithFault) {
    const place = { segment: source.segments[0]!.name, offset: RECORDS_OFFSET, endOffset: RECORDS_OFFSET };
    visit({
      type: 'fault',
      fault: { ...place, first: start, last: first - 1, reason: 'segments before it are missing' },
    });
  }

  const nextPosition = Math.max(position, 1);
  const claims = { frontier, start, boot, torn, unreadable };
  const positions = { firstPosition: Math.max(first, 1), nextPosition, highestPosition: Math.max(highest, frontier) };
  return position > 0
    ? { segmentIndex: index, offset: at, ...positions, ...claims }
    : { segmentIndex: -1, offset: RECORDS_OFFSET, ...positions, ...claims };
}

/**
 * Whether the reader's record is the next one of the log. Data must have the boot of the mark before it; a mark may
 * raise the boot.
 */
function follows(reader: RecordReader, position: number, boot: number): boolean {
  if (reader.type === MARK) return (position === 0 || reader.position === position) && reader.boot >= boot;
  return reader.position === position && reader.boot === boot;
}

interface Opened {
  readonly reader: RecordReader;
  readonly unreadableFrom: number | null;
  readonly zerosFrom: number;
  readonly headerFault: string | null;
}

async function openSegment(source: LogSource, segment: SegmentFile): Promise<Opened> {
  const { bytes, unreadableFrom, zerosFrom = bytes.length } = await source.read(segment);
  const reader = new RecordReader(bytes, segmentSeed(source.logId, segment.number));
  return { reader, unreadableFrom, zerosFrom, headerFault: headerFault(bytes, source, segment) };
}

/** Validates a segment header. Returns a description of the problem, or `null`. */
export function headerFault(bytes: Uint8Array, source: LogSource, segment: SegmentFile): string | null {
  const header = decodeSegmentHeader(bytes);
  if (header === 'newer') return 'a later release wrote this segment';
  if (header === 'foreign' || header === 'bad') return 'the first block is not a segment header';
  if (header.number !== segment.number) return `the file is segment ${header.number}, which is not the one in its name`;
  if (header.segmentBytes !== source.segmentBytes) {
    return `the file was made for segments of ${header.segmentBytes} bytes`;
  }

  for (let i = 0; i < header.logId.length; i++) {
    if (header.logId[i] !== source.logId[i]) return 'the segment belongs to another log';
  }
  return null;
}

function reasonFor(current: Opened, { isShort, isNextMissing, blank }: Gap): string {
  if (current.unreadableFrom !== null) return 'the disk can’t read these bytes';
  if (isShort) return 'the file has been cut short';
  if (isNextMissing && blank) return 'the segment after it is missing';
  return blank ? 'records that were durable are not there' : 'the bytes differ from the ones written';
}

/** The highest durable frontier, compaction point and record position found so far in the log. */
interface ScanState {
  frontier: number;
  start: number;
  highest: number;
}

/** Updates `seen` from the current record, and returns the payload if it is a mark. */
function learn(seen: ScanState, reader: RecordReader): MarkPayload {
  if (reader.type === DATA) {
    seen.highest = Math.max(seen.highest, reader.position);
    return EMPTY_MARK;
  }
  const claims = reader.claims();
  seen.frontier = Math.max(seen.frontier, claims.frontier);
  seen.start = Math.max(seen.start, claims.start);
  return claims;
}

const EMPTY_MARK: MarkPayload = { frontier: 0, start: 1 };

/**
 * Searches every 8-byte offset after `from`, in this and all later segments, and updates `seen` from each valid record.
 * Returns the first record at which the scan can resume.
 *
 * The old payloads in a recycled segment can resemble thousands of headers, each with a length of megabytes. Verifying
 * their checksums would take minutes, so data is skipped if its position is further ahead than all segments so far can hold.
 *
 * @param opened - The segments from `from.index` on that have been read already.
 */
async function lookAhead(
  source: LogSource,
  from: Place,
  opened: readonly (Opened | null)[],
  seen: ScanState,
): Promise<Place | null> {
  let resume: Place | null = null;
  let knownPosition = from.position;
  for (let index = from.index; index < source.segments.length; index++) {
    const { reader, zerosFrom } = opened[index - from.index] ?? (await openSegment(source, source.segments[index]!));
    let at = index === from.index ? from.at : RECORDS_OFFSET;
    const maxRecords = (source.segments[index]!.number * source.segmentBytes) / RECORD_HEADER_BYTES;
    // The last byte of a header is its type, which is never zero.
    while (at + RECORD_HEADER_BYTES <= zerosFrom) {
      if (!reader.isPlausible(at, knownPosition + maxRecords) || !reader.read(at)) {
        at += 8;
        continue;
      }
      learn(seen, reader);
      const { position, boot } = reader;
      knownPosition = Math.max(knownPosition, position);
      if (resume === null && position >= from.position && boot >= from.boot) resume = { index, at, position, boot };
      at = reader.end;
    }
  }
  return resume;
}
