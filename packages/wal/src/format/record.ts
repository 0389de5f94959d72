/**
 * The record format. A record is padded with zeros to a multiple of 8 bytes:
 *
 *     0          8        12     16              23    24
 *     │ checksum │ length │ boot │ position, 56b │type │ payload …           │ zeros │
 *                └──────────────────── covered by the checksum ──────────────────────┘
 *
 * The checksum is XXH64 with the segment's seed. `boot` counts how often the log has been opened. Each opening first
 * writes a mark with a higher boot, and a record is valid only if its boot equals that of the preceding mark. A
 * truncated record can therefore never reappear:
 *
 *     ┌ mark 4 ┬ A ┬ torn ┬ C (boot 4, intact) │    after the crash: C was never acknowledged, and is truncated
 *     ┌ mark 4 ┬ A ┬ mark 5 ┬ B ┬ C (boot 4)   │    later: C follows B and has the right position, but the wrong boot
 *
 * A **mark** is a 40-byte metadata record that starts each flush and each segment. It states two facts that were true
 * before it was written: all records up to `frontier` are durable, and no record before `start` is needed. Both remain
 * true forever, so any mark with a valid checksum can be trusted, even after a gap. Its position is that of the next
 * record.
 *
 * `docs/decisions/0008-wal-format.md` has the reasons and the rejected alternatives.
 */
import { xxh64Bytes } from '@dsys/hash';
import { getU64, type Seed, setU64 } from './segment.ts';

/** Size of a record header in bytes. */
export const RECORD_HEADER_BYTES = 24;

/** Record type of application data. */
export const DATA = 1;
/** Record type of a mark: the metadata record that starts each flush and each segment. */
export const MARK = 2;

/** The payload of a mark: frontier and start, a u64 each. */
export const MARK_PAYLOAD_BYTES = 16;
/** Size of a mark on disk, in bytes. */
export const MARK_BYTES: number = RECORD_HEADER_BYTES + MARK_PAYLOAD_BYTES;

/** 2^53 − 1, as positions are JavaScript's safe integers. */
export const MAX_POSITION: number = Number.MAX_SAFE_INTEGER;

/** Maximum boot count: enough to open a log ten times per second for eleven years. */
export const MAX_BOOT = 0xffff_ffff;

/** Returns the size of a record on disk, including its header and padding. */
export function bytesOnDisk(payloadBytes: number): number {
  return (RECORD_HEADER_BYTES + payloadBytes + 7) & ~7;
}

/** The header fields that identify a record. */
export interface RecordPlace {
  /** Boot count of the log when the record was written. */
  readonly boot: number;
  /** Position of the record in the log. */
  readonly position: number;
}

const sum = /* @__PURE__ */ new Uint32Array(2);

/** Encodes a data record at offset `at`, and returns the offset after it. The target need not be zeroed. */
export function writeData(
  target: Uint8Array,
  view: DataView,
  at: number,
  { boot, position }: RecordPlace,
  payload: Uint8Array,
  seed: Seed,
): number {
  const payloadEnd = at + RECORD_HEADER_BYTES + payload.length;
  const end = at + bytesOnDisk(payload.length);
  target.set(payload, at + RECORD_HEADER_BYTES);
  for (let i = payloadEnd; i < end; i++) target[i] = 0;
  writeHeader(target, view, at, payload.length, boot, position, DATA);
  seal(target, view, at, end, seed);
  return end;
}

/** The payload of a mark. */
export interface MarkPayload {
  /** All records up to this position are durable. */
  readonly frontier: number;
  /** No record before this position is needed. */
  readonly start: number;
}

/** Writes a mark at `at`, and returns the offset of its end. */
export function writeMark(
  target: Uint8Array,
  view: DataView,
  at: number,
  { boot, position }: RecordPlace,
  { frontier, start }: MarkPayload,
  seed: Seed,
): number {
  setU64(view, at + RECORD_HEADER_BYTES, frontier);
  setU64(view, at + RECORD_HEADER_BYTES + 8, start);
  writeHeader(target, view, at, MARK_PAYLOAD_BYTES, boot, position, MARK);
  seal(target, view, at, at + MARK_BYTES, seed);
  return at + MARK_BYTES;
}

function writeHeader(
  target: Uint8Array,
  view: DataView,
  at: number,
  length: number,
  boot: number,
  position: number,
  type: number,
): void {
  view.setUint32(at + 8, length, true);
  view.setUint32(at + 12, boot, true);
  setU64(view, at + 16, position);
  target[at + 23] = type; // positions have 53 bits, so the last of their eight bytes is free
}

function seal(target: Uint8Array, view: DataView, at: number, end: number, seed: Seed): void {
  xxh64Bytes(target, at + 8, end, sum, seed[0]!, seed[1]!);
  view.setUint32(at, sum[0]!, true);
  view.setUint32(at + 4, sum[1]!, true);
}

/**
 * Decodes and verifies records at given offsets of a segment. `read` fills the public fields, which are meaningless if
 * it returns `false`. One reader serves a whole segment, so reading does not allocate.
 */
export class RecordReader {
  /** The segment's contents. */
  readonly bytes: Uint8Array;
  private readonly view: DataView;
  private readonly seed: Seed;
  /** Type of the current record: `DATA` or `MARK`. */
  type = 0;
  /** Boot count of the current record. */
  boot = 0;
  /** Position of the current record. */
  position = 0;
  /** Payload length of the current record, in bytes. */
  length = 0;
  /** Offset of the next record. */
  end = 0;

  constructor(bytes: Uint8Array, seed: Seed) {
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.seed = seed;
  }

  /** Whether an intact record begins at `at`. */
  read(at: number): boolean {
    const { bytes, view, seed } = this;
    if (at + RECORD_HEADER_BYTES > bytes.length) return false;

    const type = bytes[at + 23]!;
    if (type !== DATA && type !== MARK) return false;

    const length = view.getUint32(at + 8, true);
    if (length > bytes.length - at - RECORD_HEADER_BYTES) return false;

    const end = at + bytesOnDisk(length);
    if (end > bytes.length || (type === MARK && length !== MARK_PAYLOAD_BYTES)) return false;

    xxh64Bytes(bytes, at + 8, end, sum, seed[0]!, seed[1]!);
    if (view.getUint32(at, true) !== sum[0] || view.getUint32(at + 4, true) !== sum[1]) return false;

    this.type = type;
    this.length = length;
    this.boot = view.getUint32(at + 12, true);
    this.position = this.positionAt(at);
    this.end = end;
    return this.position >= 1 && this.position <= MAX_POSITION;
  }

  /** @internal Whether the header at `at` could be that of a mark, or of data up to `maxPosition`. It computes no checksum. */
  isPlausible(at: number, maxPosition: number): boolean {
    const type = this.bytes[at + 23];
    if (type !== DATA) return type === MARK;
    const position = this.positionAt(at);
    return position >= 1 && position <= maxPosition;
  }

  private positionAt(at: number): number {
    return this.view.getUint32(at + 16, true) + (this.view.getUint32(at + 20, true) & 0xff_ffff) * 0x1_0000_0000;
  }

  /** Returns the current record's payload as a view. */
  payload(): Uint8Array {
    const start = this.end - bytesOnDisk(this.length) + RECORD_HEADER_BYTES;
    return new Uint8Array(this.bytes.buffer, this.bytes.byteOffset + start, this.length);
  }

  /** Returns the current mark's payload. */
  claims(): MarkPayload {
    const at = this.end - MARK_PAYLOAD_BYTES;
    return { frontier: getU64(this.view, at), start: getU64(this.view, at + 8) };
  }

  /**
   * Whether the header bytes at `at` are zero. Each flush ends with at least 24 zeros or at the end of the segment, so
   * anything else indicates a torn write or corruption.
   */
  isBlank(at: number): boolean {
    const { bytes } = this;
    const end = Math.min(at + RECORD_HEADER_BYTES, bytes.length);
    for (let i = at; i < end; i++) if (bytes[i] !== 0) return false;
    return true;
  }
}
