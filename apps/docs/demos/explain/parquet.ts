/** A column's Bloom filter of a Parquet file: a Thrift header that begins with 15, then blocks. */
import { BloomFilter } from '@dsys/bloom';
import { readParquetBloomFilter, writeParquetBloomFilter } from '@dsys/bloom/parquet';
import { counted, number, percent, bytes as size } from '../kit/format.ts';
import { envelopeKindOf, headPart, inEnvelope } from './envelope.ts';
import { type Explained, hex, type Part } from './explained.ts';

const BLOCK_BYTES = 32;

export const isParquet = (bytes: Uint8Array): boolean => bytes[0] === 0x15;

/** A native filter, in its envelope. */
export const isOurs = (bytes: Uint8Array): boolean => envelopeKindOf(bytes) === 'bloom';

/** Throws `DecodeError` for what begins so and is none. */
export function explainParquet(bytes: Uint8Array): Explained {
  const filter = readParquetBloomFilter(bytes);
  const length = writeParquetBloomFilter(filter).length;
  const start = length - filter.bitCount / 8;
  const numBytes = start - 13;
  const choice = (from: number, name: string, meaning: string): Part => ({
    from,
    to: from + 4,
    name,
    value: hex(bytes.subarray(from, from + 4)),
    meaning,
    kind: 'head',
  });
  return {
    ...explainBlocks(bytes.subarray(0, length), start, filter),
    engine: 'Parquet',
    what: `The Bloom filter of a column of a Parquet file: ${counted(filter.bitCount / 256, 'block')} of 256 bits, XXH64, the split-block layout.`,
    parts: [
      {
        from: 0,
        to: numBytes,
        name: 'numBytes',
        value: number(filter.bitCount / 8),
        meaning: 'Thrift field 1, a zigzag varint: bytes that follow the header',
        kind: 'head',
      },
      choice(numBytes, 'algorithm', 'field 2: BLOCK, eight words of 32 bits, a bit in each'),
      choice(numBytes + 4, 'hash', 'field 3: XXHASH, XXH64 with seed 0'),
      choice(numBytes + 8, 'compression', 'field 4: UNCOMPRESSED'),
      { from: numBytes + 12, to: start, name: 'end', value: '00', meaning: 'the header ends', kind: 'head' },
      ...blocks(bytes, start, filter),
    ],
    code: [
      "import { readParquetBloomFilter } from '@dsys/bloom/parquet';",
      '',
      '// bytes: those from the column’s bloom_filter_offset on',
      'const filter = readParquetBloomFilter(bytes);',
      "console.log(filter.estimateCount(), filter.has('key:5'));",
    ],
  };
}

/** A filter of @dsys/bloom. Throws `DecodeError` for a damaged one. */
export function explainOurs(bytes: Uint8Array): Explained {
  const filter = BloomFilter.fromBytes(bytes);
  const { layout, hashCount } = filter;
  const start = 32;
  return {
    ...explainBlocks(bytes, start, filter),
    engine: '@dsys/bloom',
    what: `A BloomFilter of @dsys/bloom in its envelope: ${layout}, ${counted(filter.bitCount, 'bit')}, ${hashCount} a key.`,
    parts: inEnvelope(bytes, [
      headPart(26, 27, 'layout', `${bytes[26]}`, layout),
      headPart(27, 28, 'hashes', `${bytes[27]}`, 'bits a key'),
      headPart(28, 32, 'words', number(filter.bitCount / 32), 'of 32 bits, little-endian'),
      ...blocks(bytes, start, filter),
    ]),
    code: [
      "import { BloomFilter } from '@dsys/bloom';",
      '',
      'const filter = BloomFilter.fromBytes(bytes);',
      "console.log(filter.estimateCount(), filter.has('key:5'));",
    ],
  };
}

function explainBlocks(
  bytes: Uint8Array,
  start: number,
  filter: BloomFilter,
): Omit<Explained, 'engine' | 'what' | 'parts' | 'code'> {
  const { layout, bitCount } = filter;
  const halves = layout === 'split-block' && bitCount % 512 === 0;
  const isOurBytes = isOurs(bytes);
  return {
    count: { estimate: filter.estimateCount() },
    facts: [
      ['false positive rate', percent(filter.estimateFalsePositiveRate())],
      ['header and filter', `${size(start)} and ${size(bitCount / 8)}`],
      ['rule', 'XXH64, seed 0, of the value as PLAIN has it: text as its bytes'],
    ],
    forms: [
      ...(isOurBytes
        ? []
        : [
            {
              id: 'bloom',
              title: 'a BloomFilter of @dsys/bloom',
              purpose: 'bit for bit the same filter, in an envelope with a checksum',
              make: () => filter.toBytes(),
            },
          ]),
      ...(isOurBytes && layout === 'split-block'
        ? [
            {
              id: 'parquet',
              title: 'a filter for a Parquet file',
              purpose: 'bit for bit the same, behind a Thrift header',
              make: () => writeParquetBloomFilter(filter),
            },
          ]
        : []),
      ...(halves
        ? [
            {
              id: 'half',
              title: 'one half as large',
              purpose: 'the same keys, with more false positives: fold(2)',
              make: () => (isOurBytes ? filter.fold(2).toBytes() : writeParquetBloomFilter(filter.fold(2))),
            },
          ]
        : []),
    ],
    refusals: [
      {
        title: 'a filter of Guava or RedisBloom',
        why: 'they use different hash functions, and no keys are stored to rehash',
      },
      { title: 'the values', why: 'a bit does not record which value set it' },
      { title: 'a larger one', why: 'splitting a block would require the hashes of its keys' },
    ],
    ask: (key) =>
      filter.has(key)
        ? `The filter has “${key}”: it is in the column, or its bits are set by others.`
        : `“${key}” is certainly not in the column: a reader skips the row group.`,
  };
}

function blocks(bytes: Uint8Array, start: number, filter: BloomFilter): Part[] {
  return Array.from({ length: Math.floor(filter.bitCount / 8 / BLOCK_BYTES) }, (_, i) => {
    const from = start + BLOCK_BYTES * i;
    const set = [...bytes.subarray(from, from + BLOCK_BYTES)].reduce(
      (sum, byte) => sum + byte.toString(2).replaceAll('0', '').length,
      0,
    );
    return {
      from,
      to: from + BLOCK_BYTES,
      name: filter.layout === 'classic' ? `bits ${number(256 * i)}–${number(256 * i + 255)}` : `block ${number(i)}`,
      value: `${set} of 256 bits set`,
      meaning: set === 0 ? 'no key fell here' : 'words of 32 bits, little-endian',
      kind: 'data',
    };
  });
}
