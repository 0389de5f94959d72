import { maskAddressesIn } from '@dsys/codec';
import { Option } from 'commander';
import { inputError } from './exit.ts';

/** A key as `@dsys/hash` takes it. */
export type KeyValue = Uint8Array | bigint;

/**
 * How to read a key from its text on the command line or in a file. The number 42 and the text '42' have different
 * hashes.
 */
export type KeyType = 'text' | 'bytes' | 'integer' | 'hex';

/** Whether a key is the bytes of its line. Unlike `text`, `bytes` accepts every line. */
export const isVerbatim = (type: KeyType): boolean => type === 'text' || type === 'bytes';

/** The option `--key-type`, for a command to add. */
export const keyTypeOption = (): Option =>
  new Option(
    '--key-type <type>',
    'how to read a key: as UTF-8 text, as any bytes, as a 64-bit integer, or as bytes in hexadecimal',
  )
    .choices(['text', 'bytes', 'integer', 'hex'])
    .default('text');

/** Reads a key from its text on the command line or in a file. Throws an input error if it is not of the type. */
export function keyOf(text: Uint8Array, type: KeyType, where: () => string): KeyValue {
  const key = parseKey(text, type);
  if (key !== undefined) return key;

  if (type === 'hex') {
    throw inputError(
      `${where()}: ${showBytes(text)} is not hexadecimal`,
      'With --key-type hex, a key has pairs of digits 0-9a-f.',
    );
  }

  const written = trimmed(text);
  if (INTEGER.test(written)) {
    throw inputError(`${where()}: ${written} does not fit 64 bits`, 'Integers are -2^63 to 2^64 - 1.');
  }
  throw inputError(
    `${where()}: ${showBytes(text)} is not an integer`,
    'With --key-type integer, a key has decimal digits. For text, leave the option out.',
  );
}

/** Like `keyOf`, but returns undefined if the text is not a key of the type. */
export function parseKey(text: Uint8Array, type: KeyType): KeyValue | undefined {
  if (isVerbatim(type)) return text;

  const written = trimmed(text);
  if (type === 'hex') {
    return written.length % 2 === 0 && /^[0-9a-f]*$/i.test(written) ? Buffer.from(written, 'hex') : undefined;
  }

  if (!INTEGER.test(written)) return undefined;
  const value = BigInt(written);
  return value >= -(2n ** 63n) && value < 2n ** 64n ? value : undefined;
}

const INTEGER = /^[+-]?\d{1,20}$/;

const trimmed = (text: Uint8Array): string =>
  Buffer.from(text.buffer, text.byteOffset, text.byteLength).toString('latin1').trim();

/**
 * Formats a key as UTF-8 text, truncated if it is long. Control characters are escaped so that the terminal does not
 * interpret them.
 */
export function showKey(key: KeyValue, maxLength = 60): string {
  return typeof key === 'bigint'
    ? String(key)
    : showText(Buffer.from(key.buffer, key.byteOffset, key.byteLength).toString('utf8'), maxLength);
}

/** Escapes and truncates untrusted text, such as a node ID. */
export function showText(text: string, maxLength = 60): string {
  const cut = text.length > maxLength ? `${text.slice(0, maxLength - 1)}…` : text;
  return cut.replace(CONTROL, (c) => `\\u{${c.codePointAt(0)!.toString(16)}}`);
}

/** Shows text that may contain an address. It masks first, because a truncated credential cannot be recognized. */
export const showAddress = (text: string, maxLength?: number): string => showText(maskAddressesIn(text), maxLength);

/** Shows several lines in the same way, without cutting them. */
export const showLines = (text: string): string =>
  text
    .split('\n')
    .map((line) => showText(line, Number.POSITIVE_INFINITY))
    .join('\n');

/** Escapes the control characters that `JSON.stringify` leaves in, such as U+009B. The JSON keeps its meaning. */
export const escapeJson = (json: string): string =>
  json.replace(CONTROL, (c) =>
    c.replace(/[\s\S]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`),
  );

/** Formats a value as one line of `--json` output. */
export const jsonLine = (value: unknown): string => `${escapeJson(JSON.stringify(value))}\n`;

const CONTROL = /[\p{Cc}\p{Cf}\p{Cs}\u2028\u2029]/gu;

const showBytes = (bytes: Uint8Array): string => `"${showKey(bytes, 40)}"`;

/**
 * Writes a key in JSON: its text, and also its bytes if they are not UTF-8. An integer becomes a decimal string, so
 * that no reader rounds it.
 */
export function keyJson(key: KeyValue): { readonly key: string; readonly keyHex?: string } {
  if (typeof key === 'bigint') return { key: String(key) };
  const bytes = Buffer.from(key.buffer, key.byteOffset, key.byteLength);
  const text = bytes.toString('utf8');
  return Buffer.from(text, 'utf8').equals(bytes) ? { key: text } : { key: text, keyHex: bytes.toString('hex') };
}

/** Returns a copy of a JSON document about nodes, with its `address` and `url` fields masked at any depth. */
export const withMaskedAddresses = (document: object): unknown =>
  JSON.parse(JSON.stringify(document), (name, value) =>
    (name === 'address' || name === 'url') && typeof value === 'string' ? maskAddressesIn(value) : value,
  );
