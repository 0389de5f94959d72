/**
 * The frame around every stored structure. It shows the structure's kind and version, and whether the bytes are
 * complete:
 *
 *     ┌─────────────┬──────────────┬─────────┬────────┬─────────┬──────────┐
 *     │ e4 73 79 73 │ "ring" 00 …  │ version │ length │ payload │ checksum │
 *     └─────────────┴──────────────┴─────────┴────────┴─────────┴──────────┘
 *     0             4              11        12       16        16 + length, 8 bytes
 *
 * The payload begins at a multiple of eight, so that typed arrays can be laid over it. The first byte is a "d" with its
 * top bit set. No text begins like that, and a transfer that strips the bit is noticed. The checksum (XXH64, seed 0,
 * over all before it) finds damage, not malice.
 */
import { xxh64Bytes } from '@dsys/hash';
import { requireOptions, wrongType } from './bad-option.js';
import { checkBytes, readFixedBytes, writeFixedBytes } from './bytes.js';
import { EncodeError } from './errors.js';
import { readU8, readU32, writeU8, writeU32, writeU64Lanes } from './fixed.js';
import { atMost, ByteReader } from './reader.js';
import { ByteWriter } from './writer.js';

const MAGIC = 0x737973e4;
const KIND_OFFSET = 4;
const VERSION_OFFSET = 11;
const HEADER_BYTES = 16;
const CHECKSUM_BYTES = 8;

/** The kind of an envelope's payload. */
export interface EnvelopeKind {
  /**
   * The name of the structure: 1 to 7 characters of `a`-`z`, `0`-`9` and `-`. Names that begin with `x-` are free for
   * your own use. All others belong to the `@dsys` packages.
   */
  readonly kind: string;
  /** Version of the payload's layout, 1..255. */
  readonly version: number;
}

/** The contents of the first 16 bytes, true or not. */
export interface EnvelopeHead extends EnvelopeKind {
  readonly payloadBytes: number;
  /** Length of header, payload and checksum together. */
  readonly totalBytes: number;
}

/** Options of `openEnvelope`. */
export interface OpenEnvelopeOptions {
  readonly kind: string;
  /** The versions that the caller can read. */
  readonly versions: readonly number[];
  /** Largest payload that is accepted, in bytes. */
  readonly maxBytes: number;
}

/** The contents of an intact envelope of the expected kind. */
export interface Envelope {
  readonly version: number;
  /** A view into the bytes that were opened. */
  readonly payload: Uint8Array;
}

/** Puts a payload of less than 4 GiB into an envelope: 24 bytes more, in an `ArrayBuffer` of its own. */
export function sealEnvelope(options: EnvelopeKind, payload: Uint8Array): Uint8Array<ArrayBuffer> {
  const { kind, version } = requireOptions(options);
  checkBytes('payload', payload);
  if (!/^[a-z0-9-]{1,7}$/.test(kind) || !(version > 0))
    throw new EncodeError(
      'encode-out-of-range',
      `kind must be 1 to 7 of a-z, 0-9 and -, version 1..255, got ${kind}, ${version}`,
    );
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
 * Takes the payload out, or throws a `DecodeError`. Its code tells whether the bytes are not an envelope, are cut
 * short, above `maxBytes`, damaged or followed by more, or have another kind, a newer version or an unknown one. Kind
 * and version are judged after the checksum, so that a flipped bit is never reported as "upgrade". Reads every byte
 * once and copies none.
 */
export function openEnvelope(bytes: Uint8Array, options: OpenEnvelopeOptions): Envelope {
  const { kind, versions, maxBytes } = requireOptions(options);
  if (typeof versions?.join !== 'function') throw wrongType('versions', 'an array of numbers', versions);
  const reader = new ByteReader(bytes);
  if (readU32(reader, 'magic') !== MAGIC)
    throw reader.invalid('magic', 'e4 73 79 73', hex(bytes.subarray(0, 4)), 'decode-not-an-envelope');
  const head = readHead(reader);
  atMost(reader, 'length', maxBytes, head.payloadBytes, ' bytes');
  const payload = readFixedBytes(reader, 'payload', head.payloadBytes);
  const computed = checksumOf(bytes, reader.offset);
  if (readU32(reader, 'checksum') !== computed[0] || readU32(reader, 'checksum') !== computed[1])
    throw reader.invalid('checksum', 'that of the bytes before it', 'another', 'decode-damaged');
  reader.end();
  const { version } = head;
  reader.fieldOffset = KIND_OFFSET;
  if (head.kind !== kind) throw reader.invalid('kind', kind, head.kind, 'decode-other-kind');
  reader.fieldOffset = VERSION_OFFSET;
  const understood = `${kind} in version ${versions.join(' or ')}`;
  if (version > Math.max(...versions))
    throw reader.invalid(
      'version',
      understood,
      `${version}, by a newer release: upgrade to read it`,
      'decode-newer-version',
    );
  if (!versions.includes(version)) throw reader.invalid('version', understood, version, 'decode-unknown-version');
  return { version, payload };
}

/**
 * Reads the head of an envelope, which may be cut short or damaged. Returns `null` for other bytes. It needs only the
 * first 16 bytes. Characters that no kind may have are shown as "?".
 */
export function peekEnvelope(bytes: Uint8Array): EnvelopeHead | null {
  const reader = new ByteReader(bytes);
  return reader.remaining < HEADER_BYTES || readU32(reader, 'magic') !== MAGIC ? null : readHead(reader);
}

function readHead(reader: ByteReader): EnvelopeHead {
  let kind = '';
  for (const byte of readFixedBytes(reader, 'kind', VERSION_OFFSET - KIND_OFFSET)) kind += String.fromCharCode(byte);
  // Zeros at the end are padding. A zero in the middle is not, since "a" and "a", 0, "b" must not look alike.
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

const hex = (bytes: Uint8Array): string => Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join(' ');
