/** Reads CBOR tokens. It checks every length against the input before it allocates. */
import { MAJOR, SIMPLE } from './format.ts';

export const malformed = (reason: string): Error => new Error(`The serialized value is malformed: ${reason}.`);

/** Thrown if the input ends within a token. More input may follow. */
export class EndOfInput extends Error {}

const utf8 = /* @__PURE__ */ new TextDecoder('utf-8', { ignoreBOM: true });
const floatBytes = /* @__PURE__ */ new DataView(/* @__PURE__ */ new ArrayBuffer(8));
/** Earlier releases decode all empty byte strings as one object. Commands can observe that, so a replay must too. */
const NO_BYTES = /* @__PURE__ */ new Uint8Array(0);

const MAX_SHORT_STRING_BYTES = 32;
const CACHED_STRINGS = 4_096;
/** Recent short strings by their hash. Property names and repeated values then take neither time nor memory. */
const recentStrings = /* @__PURE__ */ Array.from({ length: CACHED_STRINGS }, () => '');
/** An array of character codes for each length. */
const codesByLength = /* @__PURE__ */ Array.from({ length: MAX_SHORT_STRING_BYTES + 1 }, (): number[] => []);

export class CborReader {
  offset = 0;
  /** The major type of the latest token. */
  major: number = MAJOR.uint;
  readonly bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    // `slice` must copy, which that of a `Buffer` does not.
    this.bytes =
      bytes.constructor === Uint8Array ? bytes : new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /** Returns the next token: a complete value, the size of an array or map, or the number of a tag. */
  next(): unknown {
    const first = this.bytes[this.take(1)]!;
    const major = first >> 5;
    const minor = first & 31;
    this.major = major;
    if (major === MAJOR.simple) return this.simple(minor);

    const argument = minor < 24 ? minor : this.longArgument(minor);
    if (major === MAJOR.string) return this.string(argument);
    if (major === MAJOR.negint) return safeInteger(-1 - argument);
    if (major !== MAJOR.bytes) return argument;

    const start = this.take(argument);
    return minor === 0 ? NO_BYTES : this.bytes.slice(start, this.offset);
  }

  expect<T>(type: keyof typeof MAJOR): T {
    const value = this.next();
    if (this.major !== MAJOR[type]) throw malformed(`it has major type ${this.major} in place of a ${type}`);
    return value as T;
  }

  /** Consumes bytes, and returns the offset of the first. */
  private take(byteCount: number): number {
    const start = this.offset;
    if (byteCount > this.bytes.length - start) throw new EndOfInput();
    this.offset += byteCount;
    return start;
  }

  private longArgument(minor: number): number {
    if (minor > 27) throw malformed('it has an indefinite or reserved length');
    let value = 0;
    for (let at = this.take(1 << (minor - 24)); at < this.offset; at++) value = value * 256 + this.bytes[at]!;
    return safeInteger(value);
  }

  private simple(minor: number): unknown {
    switch (minor) {
      case SIMPLE.false:
        return false;
      case SIMPLE.true:
        return true;
      case SIMPLE.null:
        return null;
      case SIMPLE.undefined:
        return undefined;
      case SIMPLE.float16:
        return halfPrecision(this.floatView(2).getUint16(0));
      case SIMPLE.float32:
        return this.floatView(4).getFloat32(0);
      case SIMPLE.float64:
        return this.floatView(8).getFloat64(0);
      default:
        throw malformed(`it has the unknown simple value ${minor}`);
    }
  }

  private floatView(byteCount: number): DataView {
    const start = this.take(byteCount);
    for (let i = 0; i < byteCount; i++) floatBytes.setUint8(i, this.bytes[start + i]!);
    return floatBytes;
  }

  private string(length: number): string {
    const start = this.take(length);
    const ascii = length <= MAX_SHORT_STRING_BYTES ? shortAscii(this.bytes, start, length) : null;
    return ascii ?? utf8.decode(this.bytes.subarray(start, this.offset));
  }
}

/** Returns null if the bytes are not ASCII. */
function shortAscii(bytes: Uint8Array, start: number, length: number): string | null {
  const codes = codesByLength[length]!;
  let hash = 0;
  for (let i = 0; i < length; i++) {
    const code = bytes[start + i]!;
    if (code >= 0x80) return null;
    codes[i] = code;
    hash = (hash * 31 + code) & (CACHED_STRINGS - 1);
  }
  if (!hasCodes(recentStrings[hash]!, codes)) recentStrings[hash] = String.fromCharCode(...codes);
  return recentStrings[hash]!;
}

function hasCodes(text: string, codes: readonly number[]): boolean {
  if (text.length !== codes.length) return false;
  for (let i = codes.length - 1; i >= 0; i--) if (text.charCodeAt(i) !== codes[i]) return false;
  return true;
}

function safeInteger(value: number): number {
  if (!Number.isSafeInteger(value)) throw malformed('it has an integer outside the safe range');
  return value;
}

/** An IEEE 754 binary16 number has a sign, five bits of exponent with a bias of 15, and ten bits of fraction. */
function halfPrecision(bits: number): number {
  const sign = bits >> 15 === 0 ? 1 : -1;
  const exponent = (bits >> 10) & 31;
  const fraction = (bits & 1_023) / 1_024;
  if (exponent === 31) return fraction === 0 ? sign * Number.POSITIVE_INFINITY : Number.NaN;
  return sign * (exponent === 0 ? fraction * 2 ** -14 : (1 + fraction) * 2 ** (exponent - 15));
}
