/**
 * The digest of a record, which replicas compare. It is the low 48 bits of the XXH64 of this text in UTF-8:
 *
 *     register   key \n count incarnation boot number id
 *     versions   key \n version vector \n\n siblings        with one line `count:actor` per dot
 *
 * Every replica hashes every write, so the text is written straight into a buffer instead of a string.
 */
import { keyBytes, xxh64Bytes } from '@dsys/hash';
import type { KeyRecord } from '../records/record.ts';
import type { Dot } from '../records/version-vector.ts';

/** The number of digits of 2^53. */
const MAX_DIGITS = 16;
const HALF = 1e8;

const lanes = /* @__PURE__ */ new Uint32Array(2);
let buffer = /* @__PURE__ */ new Uint8Array(64);
let end = 0;

/** Returns a 48-bit digest of a record's versions. Values are not hashed, because a version determines its value. */
export function digestOf(key: string, record: KeyRecord): number {
  end = 0;
  appendText(key);
  appendText('\n');

  if (record.type === 'register') {
    const { stamp } = record;
    appendNumber(stamp.count, ' ');
    appendNumber(stamp.incarnation, ' ');
    appendNumber(stamp.boot, ' ');
    appendNumber(stamp.number, ' ');
    appendText(stamp.id);
  } else {
    appendDots(record.seen);
    appendText('\n\n');
    appendDots(record.siblings);
  }

  xxh64Bytes(buffer, 0, end, lanes);
  return lanes[0]! + (lanes[1]! & 0xffff) * 2 ** 32;
}

function appendDots(dots: readonly Dot[]): void {
  for (let i = 0; i < dots.length; i++) {
    if (i > 0) appendText('\n');
    appendNumber(dots[i]!.count, ':');
    appendText(dots[i]!.by);
  }
}

function appendText(text: string): void {
  // A UTF-16 code unit takes at most three bytes. The hash reads whole words, so leave room for one more.
  reserve(3 * text.length + 4);
  let all = 0;
  for (let i = 0; i < text.length; i++) all |= buffer[end + i] = text.charCodeAt(i);
  if (all < 0x80) {
    end += text.length;
  } else {
    for (const byte of keyBytes(text)) buffer[end++] = byte;
  }
}

/** Appends a safe, nonnegative integer in decimal, and one ASCII character. */
function appendNumber(value: number, separator: string): void {
  reserve(MAX_DIGITS + 1);
  let digits = 1;
  for (let bound = 10; value >= bound; bound *= 10) digits++;

  // Dividing 32-bit integers is much faster than dividing doubles, so the number is split into two halves.
  const high = Math.floor(value / HALF);
  let rest = (value - high * HALF) | 0;
  for (let place = 0; place < digits; place++) {
    if (place === MAX_DIGITS / 2) rest = high | 0;
    buffer[end + digits - 1 - place] = 48 + (rest % 10);
    rest = (rest / 10) | 0;
  }

  buffer[end + digits] = separator.charCodeAt(0);
  end += digits + 1;
}

function reserve(byteCount: number): void {
  if (end + byteCount <= buffer.length) return;
  const longer = new Uint8Array(2 * (end + byteCount));
  longer.set(buffer);
  buffer = longer;
}
