/** Serialization of a HyperLogLog (kind `hll`, version 1). The format is frozen and documented in guide/formats.md. */
import {
  ByteReader,
  ByteWriter,
  openEnvelope,
  readF64,
  readFixedBytes,
  readU8,
  readU32,
  readU64Lanes,
  readVarint,
  sealEnvelope,
  writeF64,
  writeFixedBytes,
  writeU8,
  writeU32,
  writeU64Lanes,
  writeVarint,
} from '@dsys/codec';
import { MAX_ZEROS } from '../hyperloglog/rank.ts';
import { Registers, registerBytes } from '../hyperloglog/registers.ts';
import {
  exactCapacity,
  Hashes,
  MAX_PRECISION,
  MIN_PRECISION,
  sortedTokens,
  Tokens,
  tokenCapacity,
} from '../hyperloglog/sparse.ts';
import type { HashSource, Parts } from '../hyperloglog/state.ts';

const KIND = 'hll';
const VERSION = 1;
const HEAD_BYTES = 11;
const MAX_BYTES = HEAD_BYTES + 10 + registerBytes(MAX_PRECISION);

const EXACT = 0;
const SPARSE = 1;
const DENSE = 2;

/** Hash function IDs in the serialized header: 1 is XXH64 with the header's seed, and 255 is a caller-supplied hash. */
const HASH_IDS: Record<HashSource, number> = { xxh64: 1, other: 255 };

/**
 * Writes the header that all `@dsys` sketches share: the hash ID, the seed, and the key domain (1 for keys encoded by
 * `@dsys/hash`, 0 for raw hashes).
 */
export function writeHead(writer: ByteWriter, hash: HashSource): void {
  writeU8(writer, HASH_IDS[hash]);
  writeU32(writer, 0);
  writeU32(writer, 0);
  writeU8(writer, hash === 'xxh64' ? 1 : 0);
}

export function readHead(reader: ByteReader): HashSource {
  const id = readU8(reader, 'hash');
  const hash = id === 1 ? 'xxh64' : 'other';
  if (id !== HASH_IDS[hash]) throw reader.invalid('hash', '1 (XXH64) or 255 (custom hash)', id);
  if (readU32(reader, 'seed') !== 0 || readU32(reader, 'seed') !== 0) {
    throw reader.invalid('seed', '0', 'a nonzero seed');
  }
  const domain = readU8(reader, 'keyDomain');
  if (domain !== (id === 1 ? 1 : 0)) throw reader.invalid('keyDomain', id === 1 ? '1' : '0', domain);
  return hash;
}

export function encodeParts({ precision, hash, hashes, tokens, registers }: Parts): Uint8Array<ArrayBuffer> {
  const writer = new ByteWriter({ maxBytes: MAX_BYTES });
  writeHead(writer, hash);
  writeU8(writer, precision);

  if (registers !== null) {
    writeU8(writer, DENSE);
    writeF64(writer, registers.martingale);
    writeFixedBytes(writer, registers.bytes.subarray(0, registerBytes(precision)), registerBytes(precision));
  } else if (tokens !== null) {
    writeU8(writer, SPARSE);
    writeVarint(writer, tokens.count);
    let before = -1;
    for (const token of sortedTokens(tokens)) {
      writeVarint(writer, token - before - 1);
      before = token;
    }
  } else {
    writeU8(writer, EXACT);
    writeU8(writer, hashes!.count);
    for (const lanes of inOrder(hashes!)) writeU64Lanes(writer, lanes);
  }

  return sealEnvelope({ kind: KIND, version: VERSION }, writer.finish());
}

/** Sorts hashes by value, so that the encoding does not depend on insertion order. */
function inOrder({ lanes, count }: Hashes): Uint32Array[] {
  const pairs = Array.from({ length: count }, (_, i) => lanes.subarray(2 * i, 2 * i + 2));
  return pairs.sort((a, b) => a[1]! - b[1]! || a[0]! - b[0]!);
}

/** The bytes "HYLL", read as a little-endian integer. */
const REDIS_MAGIC = 0x4c4c5948;

function rejectRedisFormat(bytes: Uint8Array): void {
  const reader = new ByteReader(bytes);
  if (readU32(reader, 'magic') === REDIS_MAGIC) {
    throw reader.invalid(
      'magic',
      'e4 73 79 73',
      '48 59 4c 4c: for Redis data, use RedisHyperLogLog from @dsys/hll/redis',
      'decode-not-an-envelope',
    );
  }
}

/** Reads a sketch. With `asView`, the registers are used in place until the sketch changes. Throws `DecodeError`. */
export function decodeParts(bytes: Uint8Array, asView: boolean): Parts {
  rejectRedisFormat(bytes);
  const { payload } = openEnvelope(bytes, { kind: KIND, versions: [VERSION], maxBytes: MAX_BYTES });
  const reader = new ByteReader(payload);
  const hash = readHead(reader);
  const precision = readU8(reader, 'precision');
  if (precision < MIN_PRECISION || precision > MAX_PRECISION) {
    throw reader.invalid('precision', `${MIN_PRECISION}..${MAX_PRECISION}`, precision);
  }

  const parts: Parts = { precision, hash, hashes: null, tokens: null, registers: null };
  const representation = readU8(reader, 'representation');
  if (representation === DENSE) {
    parts.registers = readRegisters(reader, precision, asView);
  } else if (representation === SPARSE) {
    parts.tokens = readTokens(reader, precision);
  } else if (representation === EXACT) {
    parts.hashes = readHashes(reader, precision);
  } else {
    throw reader.invalid('representation', '0 (exact), 1 (sparse) or 2 (dense)', representation);
  }

  reader.end();
  return parts;
}

function readRegisters(reader: ByteReader, precision: number, asView: boolean): Registers {
  const martingale = readMartingale(reader);
  const stored = readFixedBytes(reader, 'registers', registerBytes(precision));
  // `Registers` reads one byte past the last register and ignores its value. This is safe, because the checksum follows
  // the payload.
  const view = new Uint8Array(stored.buffer, stored.byteOffset, stored.length + 1);
  const registers = new Registers(precision, view);
  if (!asView) registers.own();
  registers.martingale = martingale;
  checkRanks(reader, registers, 65 - precision);
  return registers;
}

/** Reads the martingale's estimate, or NaN if a merge has invalidated it. */
export function readMartingale(reader: ByteReader): number {
  const martingale = readF64(reader, 'martingale');
  if (martingale < 0 || martingale === Infinity || Object.is(martingale, -0)) {
    throw reader.invalid('martingale', '0 or more, or NaN', martingale);
  }
  return martingale;
}

/** Rejects register values above the maximum rank of a 64-bit hash. */
export function checkRanks(reader: ByteReader, registers: Registers, max: number): void {
  const counts = registers.histogram();
  for (let rank = 63; rank > max; rank--) {
    if (counts[rank]! > 0) throw reader.invalid('registers', `ranks of at most ${max}`, rank);
  }
}

function readTokens(reader: ByteReader, precision: number): Tokens {
  const count = readVarint(reader, 'count');
  if (count > tokenCapacity(precision)) {
    throw reader.invalid('count', `at most ${tokenCapacity(precision)}`, count, 'decode-too-large');
  }
  if (count > reader.remaining) throw reader.truncated('tokens', count);

  const tokens = new Tokens();
  let token = -1;
  for (let i = 0; i < count; i++) {
    token += readVarint(reader, 'token', 0xffff_ffff) + 1;
    if (token > 0xffff_ffff || (token & 63) > MAX_ZEROS) {
      throw reader.invalid('token', `a 32-bit token whose low six bits are 0..${MAX_ZEROS}`, token);
    }
    tokens.add(token);
  }

  return tokens;
}

function readHashes(reader: ByteReader, precision: number): Hashes {
  const capacity = exactCapacity(precision);
  const count = readU8(reader, 'count');
  if (capacity === 0 || count > capacity) {
    throw reader.invalid('count', `at most ${capacity}`, count, 'decode-too-large');
  }

  const hashes = new Hashes(capacity);
  const lanes = new Uint32Array(2);
  let low = 0;
  let high = -1;
  for (let i = 0; i < count; i++) {
    readU64Lanes(reader, 'hash', lanes);
    if (lanes[1]! < high || (lanes[1] === high && lanes[0]! <= low)) {
      throw reader.invalid(
        'hash',
        'hashes in ascending order',
        'a duplicate or a smaller hash',
        'decode-not-canonical',
      );
    }

    low = lanes[0]!;
    high = lanes[1]!;
    hashes.push(low, high);
  }

  return hashes;
}
