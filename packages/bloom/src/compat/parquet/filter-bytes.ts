/**
 * A column's Bloom filter in a Parquet file: a Thrift header with the number of bytes, then the blocks (Apache Parquet
 * format, BloomFilter.md). The blocks use the layout in `layouts/split-block.ts`.
 *
 *     15 80 10        numBytes: 1024
 *     1c 1c 00 00     algorithm: BLOCK, the split-block layout
 *     1c 1c 00 00     hash: XXHASH, XXH64 with seed 0
 *     1c 1c 00 00     compression: UNCOMPRESSED
 *     00
 */
import {
  ByteReader,
  ByteWriter,
  outOfRange,
  readZigzag,
  resolveStructureOptions,
  writeFixedBytes,
  writeU8,
  writeZigzag,
  wrongType,
} from '@dsys/codec';
import { readWords, writeWords } from '../../binary-format.ts';
import { BloomFilter } from '../../filter/bloom-filter.ts';
import type { CoreBloomFilter } from '../../filter/core-bloom-filter.ts';
import { type ItemOptions, planBloomFilter } from '../../filter/sizing.ts';
import { I32, readStruct, STRUCT } from './thrift.ts';

const BLOCK_BYTES = 32;
/** The largest filter that parquet-mr and Arrow accept. */
const MAX_BYTES = 2 ** 27;

/**
 * Reads a Parquet Bloom filter. Pass the file's contents starting at a column's `bloom_filter_offset`; bytes after the
 * filter are ignored.
 *
 * @throws DecodeError if the bytes are invalid, or use an unknown algorithm, hash or compression.
 * @example
 * ```ts compiled: needs a Parquet file
 * import { findParquetBloomFilters, parquetKey, readParquetBloomFilter } from '@dsys/bloom/parquet';
 *
 * declare const file: Uint8Array; // The contents of a Parquet file.
 * for (const { path, type, offset } of findParquetBloomFilters(file)) {
 *   if (path[0] === 'user') console.log(readParquetBloomFilter(file.subarray(offset)).has(parquetKey(type, 'ada')));
 * }
 * ```
 */
export function readParquetBloomFilter(bytes: Uint8Array): BloomFilter {
  const reader = new ByteReader(bytes);
  let byteCount = -1;
  const seen = new Set<number>();
  readStruct(reader, 'header', (id, type) => {
    seen.add(id);
    if (id === 1 && type === I32) {
      byteCount = readZigzag(reader, 'numBytes');
      if (!(byteCount >= BLOCK_BYTES && byteCount <= 2 ** 29 && byteCount % BLOCK_BYTES === 0)) {
        throw reader.invalid('numBytes', `a multiple of ${BLOCK_BYTES}, at most 2^29`, byteCount);
      }
      return true;
    }

    if (id >= 2 && id <= 4 && type === STRUCT) {
      readChoice(reader, ['algorithm', 'hash', 'compression'][id - 2]!, ['BLOCK', 'XXHASH', 'UNCOMPRESSED'][id - 2]!);
      return true;
    }
    return false;
  });

  for (const [id, name] of Object.entries({ 1: 'numBytes', 2: 'algorithm', 3: 'hash', 4: 'compression' })) {
    if (!seen.has(Number(id)) || byteCount < 0) throw reader.invalid('header', name, 'none');
  }
  return new BloomFilter({ layout: 'split-block', hashCount: 8, words: readWords(reader, 'bitset', byteCount / 4) });
}

/** Reads a union whose only known member is the first, an empty struct. */
function readChoice(reader: ByteReader, field: string, known: string): void {
  let found = 0;
  readStruct(reader, field, (id) => {
    found = id;
    return false;
  });
  if (found !== 1) throw reader.invalid(field, known, found === 0 ? 'none' : `number ${found}`);
}

/**
 * Encodes a filter's header and blocks for a Parquet file. Some readers require a size that is a power of two, which
 * {@link parquetBitCount} returns.
 *
 * @throws RangeError if the filter has the classic layout or exceeds 128 MiB.
 * @example
 * ```ts
 * import { BloomFilter } from '@dsys/bloom';
 * import { parquetBitCount, parquetKey, writeParquetBloomFilter } from '@dsys/bloom/parquet';
 *
 * const bitCount = parquetBitCount({ expected: 1000, falsePositiveRate: 0.01 });
 * const filter = BloomFilter.create({ layout: 'split-block', bitCount });
 * filter.add(parquetKey('INT32', 7));
 * const bytes = writeParquetBloomFilter(filter);
 * console.log(bytes.length); // → 2064
 * ```
 */
export function writeParquetBloomFilter(filter: CoreBloomFilter): Uint8Array<ArrayBuffer> {
  if (typeof filter?.toParts !== 'function') throw wrongType('filter', 'a BloomFilter', filter);

  const { layout, words } = filter.toParts();
  if (layout !== 'split-block') throw outOfRange('layout', "'split-block' for Parquet", layout);
  if (words.byteLength > MAX_BYTES) throw outOfRange('bitCount', 'at most 2^30 for Parquet', filter.bitCount);

  const writer = new ByteWriter({ maxBytes: words.byteLength + 32 });
  writeU8(writer, 0x15);
  writeZigzag(writer, words.byteLength);

  const choice = Uint8Array.of(0x1c, 0x1c, 0, 0);
  for (let i = 0; i < 3; i++) writeFixedBytes(writer, choice, 4);
  writeU8(writer, 0);
  writeWords(writer, words);
  return writer.view().slice();
}

/**
 * Returns the filter size in bits for a number of distinct values and a false positive rate. Like Parquet's writers, it
 * rounds up to a power of two, at most 2^30.
 *
 * @example
 * ```ts
 * import { parquetBitCount } from '@dsys/bloom/parquet';
 *
 * console.log(parquetBitCount({ expected: 1000, falsePositiveRate: 0.01 })); // → 16384
 * ```
 */
export function parquetBitCount(options: Pick<ItemOptions, 'expected' | 'falsePositiveRate'>): number {
  const { expected, falsePositiveRate } = resolveStructureOptions('parquetBitCount', options, {
    expected: true,
    falsePositiveRate: true,
  });
  const { bitCount } = planBloomFilter({ expected, falsePositiveRate, layout: 'split-block' });
  return Math.min(2 ** Math.ceil(Math.log2(bitCount)), 8 * MAX_BYTES);
}
