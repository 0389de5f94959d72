/**
 * The envelope around every stored structure. It records the kind, format version and length, and has a checksum:
 *
 *     ┌─────────────┬──────────────┬─────────┬────────┬─────────┬──────────┐
 *     │ e4 73 79 73 │ "ring" 00 …  │ version │ length │ payload │ checksum │
 *     └─────────────┴──────────────┴─────────┴────────┴─────────┴──────────┘
 *     0             4              11        12       16        16 + length, 8 bytes
 *
 * The payload is 8-byte aligned, so typed arrays can view it in place. The first byte is "d" with its high bit set, which excludes text and detects 7-bit transfers. The checksum (XXH64 of all preceding bytes, seed 0) detects accidental corruption, not tampering.
 *
 * `docs/decisions/0007-codec.md` has the reasons for this layout, and for the design of the codec.
 */

import { xxh64Bytes } from '@dsys/hash';
import { wrongType } from './bad-option.ts';
import { checkBytes } from './byte-like.ts';
import { readFixedBytes, writeFixedBytes } from './bytes.ts';
import { EncodeError } from './errors.ts';
import { readU8, readU32, writeU8, writeU32, writeU64Lanes } from './fixed.ts';
import { type OptionNames, resolveOptions } from './option-names.ts';
import { atMost, ByteReader } from './reader.ts';
import { spacedHex } from './spaced-hex.ts';
import { ByteWriter } from './writer.ts';

const MAGIC = 0x737973e4;
const KIND_OFFSET = 4;
const VERSION_OFFSET = 11;
const HEADER_BYTES = 16;
const CHECKSUM_BYTES = 8;

/** The kind of an envelope's payload. */
export interface EnvelopeKind {
  /**
   * Name of the structure: 1 to 7 characters from `a`-`z`, `0`-`9` and `-`. Use the prefix `x-`; all other names are
   * reserved for the `@dsys` packages.
   */
  readonly kind: string;
  /** Format version of the payload, from 1 to 255. */
  readonly version: number;
}

/** An envelope's 16-byte header, not verified against the checksum. */
export interface EnvelopeHead extends EnvelopeKind {
  /** Payload length in bytes. */
  readonly payloadBytes: number;
  /** Length of header, payload and checksum together. */
  readonly totalBytes: number;
}

/** Options of `openEnvelope`. */
export interface OpenEnvelopeOptions {
  /** The expected kind. */
  readonly kind: string;
  /** The versions that the caller can read. */
  readonly versions: readonly number[];
  /** Maximum payload size in bytes. */
  readonly maxBytes: number;
}

/** The contents of an intact envelope of the expected kind. */
export interface Envelope {
  /** Format version of the payload. */
  readonly version: number;
  /** A view into the bytes that were opened. */
  readonly payload: Uint8Array;
}

/** The result of `peekEnvelope` is a valid argument of `sealEnvelope`. */
const HEAD_NAMES: OptionNames<EnvelopeHead> = {
  kind: true,
  version: true,
  payloadBytes: true,
  totalBytes: true,
};
const OPEN_NAMES: OptionNames<OpenEnvelopeOptions> = { kind: true, versions: true, maxBytes: true };

/**
 * Copies a payload of less than 4 GiB into a checksummed envelope. The result is 24 bytes longer and has a separate
 * `ArrayBuffer`.
 *
 * @example
 * ```ts
 * import { sealEnvelope } from '@dsys/codec';
 *
 * const bytes = sealEnvelope({ kind: 'x-notes', version: 1 }, Uint8Array.of(1, 2, 3));
 * console.log(bytes.length); // → 27
 * ```
 */
export function sealEnvelope(options: EnvelopeKind, payload: Uint8Array): Uint8Array<ArrayBuffer> {
  const { kind, version } = resolveOptions('sealEnvelope', options, HEAD_NAMES);
  checkBytes('payload', payload);
  if (!/^[a-z0-9-]{1,7}$/.test(kind) || !(version > 0)) {
    throw new EncodeError(
      'encode-out-of-range',
      `kind must be 1 to 7 characters from a-z, 0-9 and -, and version must be 1..255, got kind ${kind} and version ${version}`,
    );
  }

  const totalBytes = HEADER_BYTES + payload.length + CHECKSUM_BYTES;
  const writer = new ByteWriter({ chunkBytes: totalBytes, maxBytes: totalBytes });
  writeU32(writer, MAGIC);
  for (let i = 0; i < VERSION_OFFSET - KIND_OFFSET; i++) writeU8(writer, kind.charCodeAt(i) || 0);
  writeU8(writer, version);
  writeU32(writer, payload.length);
  writeFixedBytes(writer, payload, payload.length);
  writeU64Lanes(writer, checksumOf(writer.buffer, writer.length));
  return writer.finish();
}

/**
 * Verifies an envelope and returns its payload without copying. The checksum is verified before the kind and version,
 * so a flipped bit is never reported as a newer version.
 *
 * @throws DecodeError if the input is not an envelope, is truncated, too large or corrupted, has trailing bytes, or has
 * the wrong kind or an unsupported version. `code` distinguishes these cases.
 * @example
 * ```ts
 * import { openEnvelope } from '@dsys/codec';
 *
 * declare const bytes: Uint8Array;
 * const { version, payload } = openEnvelope(bytes, { kind: 'x-notes', versions: [1, 2], maxBytes: 1 << 20 });
 * console.log(version, payload.length);
 * ```
 */
export function openEnvelope(bytes: Uint8Array, options: OpenEnvelopeOptions): Envelope {
  const { kind, versions, maxBytes } = resolveOptions('openEnvelope', options, OPEN_NAMES);
  if (typeof versions?.join !== 'function') throw wrongType('versions', 'an array of numbers', versions);

  const reader = new ByteReader(bytes);
  if (readU32(reader, 'magic') !== MAGIC) {
    throw reader.invalid('magic', 'e4 73 79 73', spacedHex(bytes.subarray(0, 4)), 'decode-not-an-envelope');
  }

  const head = readHead(reader);
  atMost(reader, 'length', maxBytes, head.payloadBytes, ' bytes');
  const payload = readFixedBytes(reader, 'payload', head.payloadBytes);
  const computed = checksumOf(bytes, reader.offset);
  if (readU32(reader, 'checksum') !== computed[0] || readU32(reader, 'checksum') !== computed[1]) {
    throw reader.invalid(
      'checksum',
      'the XXH64 of the preceding bytes',
      'a mismatch: the data is corrupted',
      'decode-damaged',
    );
  }

  reader.end();
  const { version } = head;
  reader.fieldOffset = KIND_OFFSET;
  if (head.kind !== kind) throw reader.invalid('kind', kind, head.kind, 'decode-other-kind');

  reader.fieldOffset = VERSION_OFFSET;
  const understood = `${kind} in version ${versions.join(' or ')}`;
  if (version > Math.max(...versions)) {
    throw reader.invalid(
      'version',
      understood,
      `${version}, written by a newer release: upgrade to read it`,
      'decode-newer-version',
    );
  }
  if (!versions.includes(version)) throw reader.invalid('version', understood, version, 'decode-unknown-version');
  return { version, payload };
}

/**
 * Decodes an envelope's header from the first 16 bytes, without verifying the rest. Returns `null` if the input is not
 * an envelope. Invalid characters in the kind are replaced by "?".
 *
 * @example
 * ```ts
 * import { peekEnvelope } from '@dsys/codec';
 *
 * declare const bytes: Uint8Array;
 * console.log(peekEnvelope(bytes)?.kind ?? 'not an envelope');
 * ```
 */
export function peekEnvelope(bytes: Uint8Array): EnvelopeHead | null {
  const reader = new ByteReader(bytes);
  return reader.remaining < HEADER_BYTES || readU32(reader, 'magic') !== MAGIC ? null : readHead(reader);
}

function readHead(reader: ByteReader): EnvelopeHead {
  let kind = '';
  for (const byte of readFixedBytes(reader, 'kind', VERSION_OFFSET - KIND_OFFSET)) kind += String.fromCharCode(byte);
  // Only trailing zeros are padding. Otherwise "a" and "a\0b" would be the same kind.
  kind = kind.replace(/\0+$/, '').replace(/[^a-z0-9-]/g, '?');
  const version = readU8(reader, 'version');
  const payloadBytes = readU32(reader, 'length');
  return { kind, version, payloadBytes, totalBytes: HEADER_BYTES + payloadBytes + CHECKSUM_BYTES };
}

function checksumOf(bytes: Uint8Array, end: number): Uint32Array {
  const lanes = new Uint32Array(2);
  xxh64Bytes(bytes, 0, end, lanes);
  return lanes;
}
