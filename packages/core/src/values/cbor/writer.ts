/** Writes CBOR items into a buffer that grows. Integers and lengths have their shortest form, and floats have 64 bits. */
import { MAJOR, SIMPLE } from './format.ts';

const MAX_HEAD_BYTES = 9;
/** The quiet NaN without a sign. The bits of a computed NaN depend on the processor, and on whether V8 optimized the code. */
const CANONICAL_NAN = 0x7ff8_0000_0000_0000n;
const utf8 = /* @__PURE__ */ new TextEncoder();

export class CborWriter {
  length = 0;
  /** If it is set, it receives the offset of each NaN. */
  nanOffsets: number[] | null = null;
  private buffer = new Uint8Array(1_024);
  private view = new DataView(this.buffer.buffer);

  /** Empties the writer, and returns a copy of its bytes. */
  take(): Uint8Array {
    const bytes = this.buffer.slice(0, this.length);
    this.length = 0;
    return bytes;
  }

  /** Removes the bytes from an offset on, and returns a view of them that is valid until the next write. */
  takeView(start = 0): Uint8Array {
    const bytes = this.buffer.subarray(start, this.length);
    this.length = start;
    return bytes;
  }

  head(major: number, argument: number): void {
    this.reserve(MAX_HEAD_BYTES);
    if (argument < 24) {
      this.buffer[this.length++] = (major << 5) | argument;
    } else {
      this.longHead(major << 5, argument);
    }
  }

  number(value: number): void {
    if (!Number.isSafeInteger(value) || Object.is(value, -0)) {
      this.float(value);
    } else if (value >= 0) {
      this.head(MAJOR.uint, value);
    } else {
      this.head(MAJOR.negint, -1 - value);
    }
  }

  bytes(bytes: Uint8Array): void {
    this.head(MAJOR.bytes, bytes.length);
    this.reserve(bytes.length);
    this.buffer.set(bytes, this.length);
    this.length += bytes.length;
  }

  /** Writes a string if it is ASCII, and returns whether it was. For short strings, it is faster than `string`. */
  tryAscii(text: string): boolean {
    const start = this.length;
    const count = text.length;
    this.head(MAJOR.string, count);
    this.reserve(count);

    const { buffer, length } = this;
    let bits = 0;
    for (let i = 0; i < count; i++) {
      const code = text.charCodeAt(i);
      bits |= code;
      buffer[length + i] = code;
    }

    const isAscii = bits < 0x80;
    this.length = isAscii ? length + count : start;
    return isAscii;
  }

  /** Writes a string that has no lone surrogate. */
  string(text: string): void {
    // The size of the head depends on the number of bytes, so they are encoded first, and then moved next to it.
    this.reserve(MAX_HEAD_BYTES + 3 * text.length);
    const at = this.length + MAX_HEAD_BYTES;
    const { written } = utf8.encodeInto(text, this.buffer.subarray(at, at + 3 * text.length));
    this.head(MAJOR.string, written);
    this.buffer.copyWithin(this.length, at, at + written);
    this.length += written;
  }

  private longHead(typeBits: number, argument: number): void {
    const { view, length } = this;
    if (argument < 2 ** 8) {
      view.setUint8(length, typeBits | 24);
      view.setUint8(length + 1, argument);
      this.length += 2;
    } else if (argument < 2 ** 16) {
      view.setUint8(length, typeBits | 25);
      view.setUint16(length + 1, argument);
      this.length += 3;
    } else if (argument < 2 ** 32) {
      view.setUint8(length, typeBits | 26);
      view.setUint32(length + 1, argument);
      this.length += 5;
    } else {
      view.setUint8(length, typeBits | 27);
      view.setUint32(length + 1, Math.floor(argument / 2 ** 32));
      view.setUint32(length + 5, argument >>> 0);
      this.length += 9;
    }
  }

  private float(value: number): void {
    this.reserve(9);
    this.view.setUint8(this.length, (MAJOR.simple << 5) | SIMPLE.float64);
    if (Number.isNaN(value)) {
      this.view.setBigUint64(this.length + 1, CANONICAL_NAN);
      this.nanOffsets?.push(this.length + 1);
    } else {
      this.view.setFloat64(this.length + 1, value);
    }
    this.length += 9;
  }

  private reserve(byteCount: number): void {
    if (this.length + byteCount > this.buffer.length) this.grow(byteCount);
  }

  private grow(byteCount: number): void {
    const larger = new Uint8Array(Math.max(2 * this.buffer.length, this.length + byteCount));
    larger.set(this.buffer.subarray(0, this.length));
    this.buffer = larger;
    this.view = new DataView(larger.buffer);
  }
}
