/** Reads and writes RedisBloom dumps. `redis-bloom-filter.ts` describes the format. */
import {
  ByteReader,
  ByteWriter,
  readF64,
  readU8,
  readU32,
  readU64Number,
  writeF64,
  writeU8,
  writeU32,
  writeU64Number,
  wrongType,
} from '@dsys/codec';
import { MAX_BITS } from '../../filter/sizing.ts';
import type { RedisBloomChunk } from './redis-bloom-filter.ts';

/** One sub-filter of a scalable filter. */
export interface Layer {
  readonly bytes: Uint8Array;
  readonly bits: number;
  readonly error: number;
  readonly bitsPerEntry: number;
  readonly hashes: number;
  /** The layer's capacity in items. */
  readonly entries: number;
  /** The base-2 logarithm of `bits` if the size was rounded to a power of two, and otherwise 0. */
  readonly log2: number;
  /** The number of items in the layer. */
  size: number;
}

/** The contents of a dump. */
export interface Dump {
  readonly layers: Layer[];
  readonly options: number;
  /** Ratio of each layer's capacity to the previous layer's. 0 (`EXPANSION 0`) means that the filter does not grow. */
  readonly growth: number;
}

/**
 * RedisBloom's option flags, in order: do not round the size up to a power of two; interpret the capacity as bits; use
 * 64-bit hashes; do not add layers.
 */
export const NO_ROUND = 1;
const ENTRIES_ARE_BITS = 2;
export const FORCE_64 = 4;
export const NO_SCALING = 8;
const ALL_OPTIONS: number = NO_ROUND | ENTRIES_ARE_BITS | FORCE_64 | NO_SCALING;

const HEADER_BYTES = 20;
const LAYER_BYTES = 53;
const MAX_LAYERS = 64;
const MAX_HASHES = 1024;

export function writeHeader({ layers, options, growth }: Dump): Uint8Array {
  const writer = new ByteWriter({ chunkBytes: HEADER_BYTES + LAYER_BYTES * layers.length });
  writeU64Number(
    writer,
    layers.reduce((sum, { size }) => sum + size, 0),
  );
  writeU32(writer, layers.length);
  writeU32(writer, options);
  writeU32(writer, growth);

  for (const { bytes, bits, size, error, bitsPerEntry, hashes, entries, log2 } of layers) {
    writeU64Number(writer, bytes.length);
    writeU64Number(writer, bits);
    writeU64Number(writer, size);
    writeF64(writer, error);
    writeF64(writer, bitsPerEntry);
    writeU32(writer, hashes);
    writeU64Number(writer, entries);
    writeU8(writer, log2);
  }

  return writer.finish();
}

/**
 * Reads a complete dump. It allocates the bit arrays only after checking that the chunks have exactly the expected
 * length.
 */
export function readDump(chunks: Iterable<RedisBloomChunk>): Dump {
  if (typeof chunks?.[Symbol.iterator] !== 'function') throw wrongType('chunks', 'a list of chunks', chunks);

  let header: Uint8Array | undefined;
  const pieces: Uint8Array[] = [];
  let iterator = 1;
  for (const chunk of chunks) {
    if (chunk.iterator === 0 && chunk.data.length === 0) continue;

    if (header !== undefined) {
      pieces.push(chunk.data);
      iterator += chunk.data.length;
    }

    if (chunk.iterator !== iterator) {
      throw new ByteReader(chunk.data).invalid(
        'iterator',
        `${iterator} (pass all chunks in the order of BF.SCANDUMP)`,
        chunk.iterator,
      );
    }

    header ??= chunk.data;
  }

  const reader = new ByteReader(header ?? new Uint8Array());
  const dump = readHeader(reader, iterator - 1);
  let piece = 0;
  let from = 0;
  for (const { bytes } of dump.layers) {
    for (let at = 0; at < bytes.length;) {
      const taken = pieces[piece]!.subarray(from, from + bytes.length - at);
      bytes.set(taken, at);
      at += taken.length;
      from += taken.length;
      if (from === pieces[piece]!.length) {
        piece++;
        from = 0;
      }
    }
  }

  return dump;
}

function readHeader(reader: ByteReader, bitBytes: number): Dump {
  const size = readU64Number(reader, 'size');
  const layerCount = readU32(reader, 'layers');
  if (layerCount < 1 || layerCount > MAX_LAYERS) throw reader.invalid('layers', `1..${MAX_LAYERS}`, layerCount);

  const options = readU32(reader, 'options');
  if ((options & ~ALL_OPTIONS) !== 0 || (options & FORCE_64) === 0) {
    throw reader.invalid(
      'options',
      `the 64-bit hash flag (${FORCE_64}) and no flags outside the mask ${ALL_OPTIONS}`,
      options,
    );
  }

  const growth = readU32(reader, 'growth');
  if (growth > 32_768) throw reader.invalid('growth', '0..32768', growth);

  const shapes: Omit<Layer, 'bytes'>[] = [];
  const lengths: number[] = [];
  for (let i = 0; i < layerCount; i++) {
    const bytes = readU64Number(reader, 'bytes', MAX_BITS / 8);
    lengths.push(bytes);
    shapes.push(readLayer(reader, bytes));
  }

  reader.end();
  const expected = lengths.reduce((sum, bytes) => sum + bytes, 0);
  if (bitBytes < expected) throw reader.truncated('bits', expected - bitBytes);
  if (bitBytes > expected) {
    throw reader.invalid('bits', `${expected} bytes in total`, bitBytes, 'decode-trailing-bytes');
  }

  const sizes = shapes.reduce((sum, layer) => sum + layer.size, 0);
  if (sizes !== size) throw reader.invalid('size', `${sizes}, the sum of the layers`, size);
  return { layers: shapes.map((layer, i) => ({ ...layer, bytes: new Uint8Array(lengths[i]!) })), options, growth };
}

function readLayer(reader: ByteReader, bytes: number): Omit<Layer, 'bytes'> {
  const bits = readU64Number(reader, 'bits');
  if (!(bits >= 1 && bits <= 8 * bytes)) throw reader.invalid('bits', `1..${8 * bytes}`, bits);

  const size = readU64Number(reader, 'size');
  const error = readF64(reader, 'error');
  if (!(error > 0 && error < 1)) throw reader.invalid('error', 'above 0 and below 1', error);

  const bitsPerEntry = readF64(reader, 'bitsPerEntry');
  if (!(bitsPerEntry > 0)) throw reader.invalid('bitsPerEntry', 'above 0', bitsPerEntry);

  const hashes = readU32(reader, 'hashes');
  if (hashes < 1 || hashes > MAX_HASHES) throw reader.invalid('hashes', `1..${MAX_HASHES}`, hashes);

  const entries = readU64Number(reader, 'entries');
  if (entries < 1) throw reader.invalid('entries', '1 or more', entries);

  const log2 = readU8(reader, 'log2');
  if (log2 !== 0 && 2 ** log2 !== bits) throw reader.invalid('log2', `the base-2 logarithm of ${bits}, or 0`, log2);
  return { bits, size, error, bitsPerEntry, hashes, entries, log2 };
}
