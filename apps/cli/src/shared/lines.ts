import { inputError } from './exit.js';

/**
 * Splits a stream of bytes into lines, in batches and in bounded memory. The lines stay bytes, since a key need not be
 * UTF-8, and millions of lines need not be decoded.
 *
 *     chunk 1   "alice\nbob\r\nca"      ──►  [alice, bob]       "ca" is carried over
 *     chunk 2   "rol\n\ndave"           ──►  [carol]            one blank line is counted; "dave" ends with the stream
 *
 * Node's own readline doesn't fit: it has no limit on the length of a line, also breaks at U+2028, and decodes.
 */
export class LineReader {
  /** The number of the last line. Blank lines count. */
  lineCount = 0;
  /** The number of blank lines so far, which are ignored. A line of spaces and tabs is blank. */
  emptyCount = 0;
  /** A sentence about the first line that looks like a mistake; undefined when there is none. */
  remark: string | undefined;
  readonly #name: string;
  readonly #maxBytes: number;
  readonly #keepsBlank: boolean;
  /** `\n`; or `\r` for a text without any `\n`, as old Macs wrote and some spreadsheets still do. */
  #lineEnd = LINE_FEED;
  /** The beginning of a line whose end has not come yet: `#carriedBytes` of a buffer that grows by doubling. */
  #carried: Uint8Array = new Uint8Array(256);
  #carriedBytes = 0;

  /**
   * `name` is the source's name in errors, and `maxBytes` the length of the longest line. With `keepsBlank`, blank
   * lines are returned too, without bytes, so that the caller can number the lines.
   */
  constructor(
    name: string,
    maxBytes: number = MAX_LINE_BYTES,
    { keepsBlank = false }: { readonly keepsBlank?: boolean } = {},
  ) {
    this.#name = name;
    this.#maxBytes = maxBytes;
    this.#keepsBlank = keepsBlank;
  }

  /**
   * Reads the lines, without their ends. Each is a view, valid until the next batch; copy it to keep it. Throws
   * an input error at a line that is too long.
   */
  async *read(source: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array[], void, undefined> {
    for await (const chunk of source) {
      const lines: Uint8Array[] = [];
      this.#split(chunk, lines);
      if (lines.length > 0) yield lines;
    }
    const last: Uint8Array[] = [];
    let rest = this.#completed(EMPTY);
    if (this.#isOfOldMac(rest)) {
      this.#split(rest, last);
      rest = this.#completed(EMPTY);
    }
    // The DOS COPY command appends ^Z to concatenated files.
    if (rest.length > 0 && !(rest.length === 1 && rest[0] === CONTROL_Z)) this.#push(last, rest, isSuspect(rest));
    if (last.length > 0) yield last;
  }

  #split(chunk: Uint8Array, lines: Uint8Array[]): void {
    const suspect = isSuspect(chunk);
    let start = 0;
    for (let end = chunk.indexOf(this.#lineEnd); end >= 0; end = chunk.indexOf(this.#lineEnd, start)) {
      const line = chunk.subarray(start, end);
      this.#push(lines, this.#carriedBytes > 0 ? this.#completed(line) : line, suspect);
      start = end + 1;
    }
    if (start === chunk.length) return;
    const rest = chunk.subarray(start);
    // Allow for a three-byte byte order mark and a \r, which do not count toward the limit.
    if (this.#carriedBytes + rest.length <= this.#maxBytes + 4) return this.#carry(rest);
    const long = this.#completed(rest);
    if (!this.#isOfOldMac(long)) throw this.#tooLong();
    this.#split(long, lines);
  }

  /** Whether the first bytes have no `\n`, but lines that end in `\r`. If so, all later lines are split at `\r` too. */
  #isOfOldMac(bytes: Uint8Array): boolean {
    const at = bytes.indexOf(CARRIAGE_RETURN);
    if (this.#lineEnd !== LINE_FEED || this.lineCount > 0 || at < 0 || at === bytes.length - 1) return false;
    this.#lineEnd = CARRIAGE_RETURN;
    return true;
  }

  #carry(beginning: Uint8Array): void {
    const bytes = this.#carriedBytes + beginning.length;
    if (bytes > this.#carried.length) {
      const larger = new Uint8Array(Math.max(bytes, 2 * this.#carried.length));
      larger.set(this.#carried.subarray(0, this.#carriedBytes));
      this.#carried = larger;
    }
    this.#carried.set(beginning, this.#carriedBytes);
    this.#carriedBytes = bytes;
  }

  #push(lines: Uint8Array[], line: Uint8Array, suspect: boolean): void {
    let end = line.length;
    // A program that turned \n into \r\n may have found a \r there already.
    while (end > 0 && line[end - 1] === CARRIAGE_RETURN) end--;
    // Some programs start a UTF-8 file with U+FEFF, which is not part of the line. In concatenated files it can also
    // appear in the middle.
    const start = line[0] === 0xef && line[1] === 0xbb && line[2] === 0xbf ? 3 : 0;
    const bare = start === 0 && end === line.length ? line : line.subarray(start, end);
    if (bare.length > this.#maxBytes) throw this.#tooLong();
    this.lineCount++;
    if (isBlank(bare)) {
      this.emptyCount++;
      if (this.#keepsBlank) lines.push(EMPTY);
    } else {
      lines.push(bare);
      if (suspect) this.remark ??= remarkOn(bare, `${this.#name}:${this.lineCount}`);
    }
  }

  #completed(end: Uint8Array): Uint8Array {
    // The line is copied, since the rest of this chunk will be carried in the same buffer while the line is still in
    // use.
    const line = Buffer.concat([this.#carried.subarray(0, this.#carriedBytes), end]);
    this.#carriedBytes = 0;
    return line;
  }

  #tooLong(): Error {
    return inputError(
      `${this.#name}:${this.lineCount + 1}: the line is longer than ${this.#maxBytes.toLocaleString('en-US')} bytes`,
      'Write one key per line. Convert other formats (JSON, archives) to lines first.',
    );
  }
}

/** 1 MiB is four times the longest key of any store that we know, and small enough to keep in memory. */
export const MAX_LINE_BYTES: number = 1 << 20;

const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;
const CONTROL_Z = 0x1a;
const EMPTY = new Uint8Array(0);
const MARK = Buffer.from('\ufeff');

function isBlank(line: Uint8Array): boolean {
  let at = 0;
  while (line[at] === 0x20 || line[at] === 0x09) at++;
  return at === line.length;
}

/**
 * Whether these bytes have characters that `remarkOn` looks for. Nearly none do, and checking each line would take as
 * long as reading it.
 */
const isSuspect = (bytes: Uint8Array): boolean =>
  bytes.includes(0) || bytes.includes(CARRIAGE_RETURN) || viewOf(bytes).includes(MARK);

function remarkOn(line: Uint8Array, where: string): string | undefined {
  if (line.includes(CARRIAGE_RETURN)) return `${where}: a carriage return within the line was taken as part of it`;
  if (line.includes(0))
    return `${where}: a NUL within the line was taken as part of it; do NULs end the keys (tr '\\0' '\\n'), or was UTF-16 added?`;
  if (viewOf(line).includes(MARK))
    return `${where}: a byte order mark within the line was taken as part of it; were files joined without a line end between them?`;
  return undefined;
}

const viewOf = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
