/**
 * Lines stored back to back in one array, which is the layout of the sketches' `PackedKeys`. Creating a view per line
 * would cost more than hashing the line.
 *
 *     bytes      a l i c e b o b
 *     offsets    0         5     8       line i is bytes[offsets[i], offsets[i + 1])
 *
 * `joinMarked` copies in steps of two 32-bit words, so it may read and write up to seven bytes past the end of a line.
 */

/** Lines without their ends. `bytes` has room for one more step after the last line. */
export interface PackedLines {
  readonly bytes: Uint8Array;
  readonly offsets: Uint32Array;
}

export const LINE_FEED = 0x0a;
export const CARRIAGE_RETURN = 0x0d;
export const TAB = 0x09;
const SPACE = 0x20;
const STEP_BYTES = 8;

/** Collects lines into batches. All batches share its memory. */
export class LinePacker {
  /** The number of lines in the current batch. */
  count = 0;
  private bytes = new Uint8Array(STEP_BYTES);
  private offsets = new Uint32Array(1);

  /** The size of the current batch. */
  get byteLength(): number {
    return this.offsets[this.count]!;
  }

  /** The current batch, which is valid until `clear` is called. */
  get lines(): PackedLines {
    return { bytes: this.bytes, offsets: this.offsets.subarray(0, this.count + 1) };
  }

  /** Starts the next batch. */
  clear(): void {
    this.count = 0;
  }

  add(line: Uint8Array): void {
    const start = this.byteLength;
    this.reserve(1, line.length);
    this.bytes.set(line, start);
    this.offsets[++this.count] = start + line.length;
  }

  /** Adds a batch of another packer. */
  addAll({ bytes, offsets }: PackedLines): void {
    const start = this.byteLength;
    this.reserve(offsets.length - 1, offsets.at(-1)!);
    this.bytes.set(bytes.subarray(0, offsets.at(-1)), start);

    const { count, offsets: all } = this;
    for (let i = 1; i < offsets.length; i++) all[count + i] = start + offsets[i]!;
    this.count += offsets.length - 1;
  }

  /** Adds the lines in `bytes`. `ends` has their end offsets in this batch, so it continues from `byteLength`. */
  addPacked(bytes: Uint8Array, ends: Uint32Array): void {
    this.reserve(ends.length, bytes.length);
    this.bytes.set(bytes, this.byteLength);
    this.offsets.set(ends, this.count + 1);
    this.count += ends.length;
  }

  private reserve(moreLines: number, moreBytes: number): void {
    const lines = this.count + 1 + moreLines;
    if (lines > this.offsets.length) this.offsets = copyInto(new Uint32Array(2 * lines), this.offsets);
    const size = this.byteLength + moreBytes + STEP_BYTES;
    if (size > this.bytes.length) this.bytes = copyInto(new Uint8Array(2 * size), this.bytes);
  }
}

function copyInto<A extends Uint8Array | Uint32Array>(larger: A, array: A): A {
  larger.set(array);
  return larger;
}

/** Whether `bytes[start, end)` has only spaces and tabs. */
export function isBlank(bytes: Uint8Array, start: number, end: number): boolean {
  for (let at = start; at < end; at++) if (bytes[at] !== SPACE && bytes[at] !== TAB) return false;
  return true;
}

/** Returns an array per line. The arrays are views of a copy, so they outlive the batch. */
export function unpack({ bytes, offsets }: PackedLines): Uint8Array[] {
  const copy = bytes.slice(0, offsets.at(-1));
  const lines: Uint8Array[] = [];
  for (let i = 1; i < offsets.length; i++) lines.push(copy.subarray(offsets[i - 1], offsets[i]));
  return lines;
}

/** Whether no line is longer than `maxBytes`. */
export function allFit({ offsets }: PackedLines, maxBytes: number): boolean {
  if (offsets.at(-1)! <= maxBytes) return true;
  for (let i = 1; i < offsets.length; i++) if (offsets[i]! - offsets[i - 1]! > maxBytes) return false;
  return true;
}

/** Returns a text of the lines for which `marks[i]` is `wanted`, each followed by `\n`. */
export function joinMarked({ bytes, offsets }: PackedLines, marks: Uint8Array, wanted: number): Uint8Array {
  const text = Buffer.allocUnsafe(offsets.at(-1)! + marks.length + STEP_BYTES);
  const [input, output] = [wordsOf(bytes), wordsOf(text)];
  let to = 0;
  for (let i = 0; i < marks.length; i++) {
    if (marks[i] !== wanted) continue;
    const from = offsets[i]!;
    const length = offsets[i + 1]! - from;
    for (let at = 0; at < length; at += STEP_BYTES) {
      output.setInt32(to + at, input.getInt32(from + at, true), true);
      output.setInt32(to + at + 4, input.getInt32(from + at + 4, true), true);
    }
    to += length;
    text[to++] = LINE_FEED;
  }
  return text.subarray(0, to);
}

const wordsOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
