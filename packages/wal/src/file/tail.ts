/**
 * The tail of the log, where records are encoded and flushed. Records that arrive during a flush are encoded immediately into the next flush's buffer (its image), so that encoding overlaps with I/O:
 *
 *     image in flight  │ old records │ mark │ r r r │ zeros │        image being gathered  │ r │ mark │ r r …
 *                      └ block                     block ┘                                 └ block
 *
 * An image is block-aligned. It repeats the durable bytes at the start of its first block, so a torn write cannot change them. It ends in at least 24 zeros, unless the segment ends there.
 */
import { assert } from '@dsys/codec';
import {
  bytesOnDisk,
  MARK_BYTES,
  type MarkPayload,
  RECORD_HEADER_BYTES,
  writeData,
  writeMark,
} from '../format/record.ts';
import { BLOCK_BYTES, RECORDS_OFFSET } from '../format/segment.ts';
import { durably, type OpenSegment } from './pool.ts';

/** The bytes that one flush writes to one segment. */
export interface Image {
  readonly segment: OpenSegment;
  /** Offset in the segment of the image's first byte. */
  readonly base: number;
  bytes: Uint8Array;
  view: DataView;
  /** Offset of the next record within the image. */
  at: number;
  /**
   * Offset of the mark in the image. The mark is encoded last, because it records the frontier at the time of the
   * flush.
   */
  readonly markAt: number;
  /** Position of the first record after the mark. */
  readonly position: number;
}

/** Records that will be flushed together. */
export interface Flush {
  readonly images: readonly Image[];
  /** The last position that this flush makes durable. */
  last: number;
  records: number;
}

interface PendingFlush extends Flush {
  readonly images: Image[];
}

export interface TailOptions {
  readonly segmentBytes: number;
  readonly boot: number;
  readonly nextPosition: number;
  /**
   * The segment and offset at which to append, and the bytes that precede the offset in its block. `null` starts a new
   * segment.
   */
  readonly place: { readonly segment: OpenSegment; readonly offset: number; readonly block: Uint8Array } | null;
}

const IMAGE_BYTES = 64 * 1024;
const MAX_REUSED_IMAGE_BYTES = 1024 * 1024;

export class LogTail {
  /** Boot count written into new records. */
  boot: number;
  private readonly segmentBytes: number;
  private segment: OpenSegment | null = null;
  private offset: number;
  /** The bytes before `offset` in its block. */
  private readonly block: Uint8Array = new Uint8Array(BLOCK_BYTES);
  private pending: PendingFlush | null = null;
  private readonly idleBuffers: Uint8Array[] = [];
  /** The position that the next record gets. */
  nextPosition: number;

  constructor({ segmentBytes, boot, nextPosition, place }: TailOptions) {
    this.segmentBytes = segmentBytes;
    this.boot = boot;
    this.nextPosition = nextPosition;
    this.offset = place?.offset ?? segmentBytes;
    this.segment = place?.segment ?? null;
    if (place !== null) this.block.set(place.block);
  }

  /** Whether a flush could begin now. */
  get isGathering(): boolean {
    return this.pending !== null;
  }

  /** The images of the next flush, segment by segment. */
  get images(): readonly Image[] {
    return this.pending?.images ?? [];
  }

  /** The location after the last encoded record. */
  get end(): { readonly segment: OpenSegment | null; readonly offset: number } {
    return { segment: this.segment, offset: this.offset };
  }

  /** Makes the next record begin a new segment. */
  leaveSegment(): void {
    this.offset = this.segmentBytes;
  }

  /** Whether records with this encoded size, plus the preceding mark, fit in the segment. */
  fits(recordBytes: number): boolean {
    const mark = this.pending === null ? MARK_BYTES : 0;
    return this.segment !== null && this.offset + mark + recordBytes <= this.segmentBytes;
  }

  /**
   * Encodes records at the end of the log. If they overflow the segment, it calls `next` for a new segment and returns
   * it. An empty list creates a flush with only a mark.
   */
  place(records: readonly Uint8Array[], next: () => OpenSegment): OpenSegment | null {
    let entered: OpenSegment | null = null;
    if (records.length === 0 && !this.fits(0)) entered = this.enter(next());
    if (records.length === 0 && this.pending === null) this.begin();

    for (const record of records) {
      const bytes = bytesOnDisk(record.length);
      if (!this.fits(bytes)) {
        assert(entered === null, 'one append fits in one segment');
        entered = this.enter(next());
      } else if (this.pending === null) {
        this.begin();
      }

      const image = this.imageWithSpace(bytes);
      const { segment, view, at } = image;
      const place = { boot: this.boot, position: this.nextPosition };
      image.at = writeData(image.bytes, view, at, place, record, segment.seed);
      this.offset += bytes;
      this.pending!.last = this.nextPosition++;
      this.pending!.records++;
    }

    return entered;
  }

  /** Finalizes the pending flush by adding its marks and padding. Pass the result to `write`. */
  seal(claims: MarkPayload): Flush {
    const flush = this.pending!;
    assert(flush !== null, 'a flush is pending when it is sealed');
    for (const image of flush.images) {
      const { segment, base, markAt, position } = image;
      writeMark(image.bytes, image.view, markAt, { boot: this.boot, position }, claims, segment.seed);
      const end = image.at;
      let padded = roundUp(end);
      if (padded - end < RECORD_HEADER_BYTES && base + padded < this.segmentBytes) padded += BLOCK_BYTES;
      reserve(image, padded);
      image.bytes.fill(0, end, padded);
      image.at = padded;

      if (image === flush.images.at(-1)) {
        const from = roundDown(end);
        this.block.set(image.bytes.subarray(from, end));
      }
    }

    this.pending = null;
    return flush;
  }

  /** Writes the images one after the other, each durable before the next begins. */
  write(flush: Flush, done: (error: Error | null) => void, from = 0): void {
    const image = flush.images[from];
    if (image === undefined) {
      for (const { bytes } of flush.images) {
        if (bytes.length <= MAX_REUSED_IMAGE_BYTES && this.idleBuffers.length < 2) this.idleBuffers.push(bytes);
      }
      done(null);
      return;
    }

    const bytes = new Uint8Array(image.bytes.buffer, 0, image.at);
    image.segment.file.writeDurably(bytes, image.base, (error) => {
      if (error !== null) {
        done(error);
      } else {
        this.write(flush, done, from + 1);
      }
    });
  }

  /**
   * Rolls back a flush that ran out of space, and all records after it. If part of it reached the disk, later records
   * get a higher boot count, so that recovery ignores that part.
   */
  retreat({ images }: Flush, isPresent: boolean): void {
    const { segment, base, bytes, markAt, position } = images[0]!;
    this.segment = segment;
    this.offset = base + markAt;
    this.block.set(bytes.subarray(0, markAt));
    this.nextPosition = position;
    this.pending = null;
    if (isPresent) this.boot++;
  }

  private enter(segment: OpenSegment): OpenSegment {
    this.segment = segment;
    this.offset = RECORDS_OFFSET;
    this.begin();
    return segment;
  }

  /** Starts an image at the current offset, and reserves space for the mark. */
  private begin(): void {
    const segment = this.segment!;
    const base = roundDown(this.offset);
    const kept = this.offset - base;
    const bytes = this.idleBuffers.pop() ?? new Uint8Array(IMAGE_BYTES);
    const isContinued = this.pending === null;
    if (isContinued) bytes.set(this.block.subarray(0, kept));

    const view = new DataView(bytes.buffer);
    const position = this.nextPosition;
    this.pending ??= { images: [], last: position - 1, records: 0 };
    this.pending.images.push({ segment, base, bytes, view, at: kept + MARK_BYTES, markAt: kept, position });
    this.offset += MARK_BYTES;
  }

  private imageWithSpace(bytes: number): Image {
    const image = this.pending!.images.at(-1)!;
    reserve(image, image.at + bytes);
    return image;
  }
}

/**
 * Erases the first mark of a partly written flush, which invalidates the records after it. Returns whether the mark was
 * on disk.
 */
export async function eraseFlush({ images }: Flush): Promise<boolean> {
  const { segment, base, bytes, markAt } = images[0]!;
  const onDisk = new Uint8Array(MARK_BYTES);
  await segment.file.read(onDisk, base + markAt);
  if (onDisk.some((byte, i) => byte !== bytes[markAt + i])) return false;
  const before = new Uint8Array(roundUp(markAt + RECORD_HEADER_BYTES));
  before.set(bytes.subarray(0, markAt));
  await durably(segment.file, before, base);
  return true;
}

/** Makes the image's memory at least this large. */
function reserve(image: Image, bytes: number): void {
  if (bytes <= image.bytes.length) return;
  const larger = new Uint8Array(Math.max(bytes, image.bytes.length * 2));
  larger.set(image.bytes.subarray(0, image.at));
  image.bytes = larger;
  image.view = new DataView(larger.buffer);
}

const roundDown = (offset: number): number => offset - (offset % BLOCK_BYTES);
const roundUp = (offset: number): number => roundDown(offset + BLOCK_BYTES - 1);
