import { GuavaBloomFilter } from '@dsys/bloom/guava';
import { NpmBloomFilter, type NpmBloomFilterJson } from '@dsys/bloom/npm-bloom-filters';
import { findParquetBloomFilters, readParquetBloomFilter } from '@dsys/bloom/parquet';
import { DataSketchesCountMin } from '@dsys/cms/datasketches';
import { RedisBloomCountMin } from '@dsys/cms/redisbloom';
import { DataSketchesHyperLogLog } from '@dsys/hll/datasketches';
import { PostgresHyperLogLog } from '@dsys/hll/postgres';
import { RedisHyperLogLog } from '@dsys/hll/redis';
import { percent } from '../../shared/table.ts';
import { cardinality, type Explanation, exactly, type Format } from './explanation.ts';

const beginsWith = (bytes: Uint8Array, text: string): boolean =>
  Buffer.from(bytes.buffer, bytes.byteOffset, Math.min(bytes.length, text.length)).toString('latin1') === text;

const NO_KEYS = 'It cannot be converted to another hash function, because it does not store the keys.';

const redisHyll: Format = {
  isLike: (bytes) => beginsWith(bytes, 'HYLL'),
  explain(bytes) {
    const sketch = RedisHyperLogLog.fromBytes(bytes);
    return {
      format: 'a HyperLogLog of Redis',
      facts: {
        encoding: sketch.storedEncoding ?? 'unknown',
        hash: sketch.dialect.rule,
        'count in the cache': sketch.storedCount === null ? 'none, or out of date' : String(sketch.storedCount),
        'PFCOUNT says': String(sketch.pfcount()),
      },
      estimate: cardinality(sketch),
      notes: [`Redis can load it with SET, and merge it with PFMERGE. ${NO_KEYS}`],
    };
  },
};

const parquet: Format = {
  isLike: (bytes) => beginsWith(bytes, 'PAR1'),
  explain(bytes) {
    const places = findParquetBloomFilters(bytes);
    const facts: Record<string, string> = {};
    for (const { rowGroup, path, type, offset } of places) {
      const filter = readParquetBloomFilter(bytes.subarray(offset));
      facts[`${path.join('.')}, row group ${rowGroup}`] =
        `${JSON.stringify(type).replaceAll('"', '')}, ${filter.bitCount.toLocaleString('en-US')} bits, about ` +
        `${Math.round(filter.estimateCount()).toLocaleString('en-US')} values, ${percent(filter.estimateFalsePositiveRate())} false positives`;
    }

    return {
      format: 'a Parquet file',
      facts: { 'Bloom filters': places.length, ...facts },
      estimate: null,
      notes: ['readParquetBloomFilter of @dsys/bloom/parquet makes a BloomFilter of each, with the same bits.'],
    };
  },
};

/**
 * DUMP output starts with a type byte (7 is a module value) and ends with a 10-byte footer, whose checksum `fromDump`
 * verifies.
 */
const redisDump: Format = {
  isLike: (bytes) => bytes.length > 20 && bytes[0] === 7 && bytes[1] === 0x81,
  explain(bytes) {
    const sketch = RedisBloomCountMin.fromDump(bytes);
    return {
      format: 'a count-min sketch of RedisBloom, as DUMP gives it',
      facts: {
        counters: `${sketch.width.toLocaleString('en-US')} × ${sketch.depth}`,
        hash: 'MurmurHash2, the seed of a row is its number',
        'an estimate is': `the truth, or above it by up to ${percent(sketch.epsilon)} of all, but for ${percent(sketch.delta)} of the keys`,
      },
      estimate: exactly('counts in all', sketch.total),
      notes: [`Redis can load it with RESTORE, and @dsys/cms/redisbloom can update it. ${NO_KEYS}`],
    };
  },
};

const HLL_FAMILY = 7;
const COUNT_MIN_FAMILY = 18;

const dataSketches: Format = {
  isLike: (bytes) =>
    bytes.length >= 8 &&
    bytes[0]! >= 1 &&
    bytes[0]! <= 10 &&
    bytes[1] === 1 &&
    (bytes[2] === HLL_FAMILY || bytes[2] === COUNT_MIN_FAMILY),
  explain: (bytes) => (bytes[2] === HLL_FAMILY ? dataSketchesHll(bytes) : dataSketchesCountMin(bytes)),
};

function dataSketchesHll(bytes: Uint8Array): Explanation {
  const sketch = DataSketchesHyperLogLog.fromBytes(bytes);
  const { precision, representation, dialect, error } = sketch;
  return {
    format: 'an HLL sketch of Apache DataSketches',
    facts: { hash: dialect.rule, lgK: precision, representation, 'standard error': percent(error) },
    estimate: cardinality(sketch),
    notes: [`@dsys/hll/datasketches merges it with others, and writes it as HLL_4, HLL_6 or HLL_8. ${NO_KEYS}`],
  };
}

function dataSketchesCountMin(bytes: Uint8Array): Explanation {
  const sketch = DataSketchesCountMin.fromBytes(bytes);
  return {
    format: 'a CountMin sketch of Apache DataSketches',
    facts: {
      counters: `${sketch.width.toLocaleString('en-US')} × ${sketch.depth}`,
      hash: `MurmurHash3 with seeds drawn from ${sketch.seed}; which ones depends on the language that made it`,
      'an estimate is': `the truth, or above it by up to ${percent(sketch.epsilon)} of all, but for ${percent(sketch.delta)} of the keys`,
    },
    estimate: exactly('counts in all', sketch.total),
    notes: [`@dsys/cms/datasketches can update it. ${NO_KEYS}`],
  };
}

/** Reads a value as psql and drivers show it: \x and hexadecimal. */
const postgresText = (bytes: Uint8Array): Buffer | null => {
  if (!beginsWith(bytes, '\\x1')) return null;
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('latin1').trim();
  return /^\\x([0-9a-f]{2})+$/i.test(text) ? Buffer.from(text.slice(2), 'hex') : null;
};

const postgres: Format = {
  mayBegin: (head) => beginsWith(head, '\\x1') || (head[0]! >= 0x11 && head[0]! <= 0x14),
  // The first byte holds schema version 1 in its high nibble and one of five types in its low nibble.
  isLike: (bytes) => postgresText(bytes) !== null || (bytes.length >= 3 && bytes[0]! >= 0x11 && bytes[0]! <= 0x14),
  explain(bytes) {
    const sketch = PostgresHyperLogLog.fromBytes(postgresText(bytes) ?? bytes);
    return {
      format: 'a HyperLogLog of PostgreSQL (postgresql-hll)',
      facts: {
        representation: sketch.representation,
        hash: sketch.dialect.rule,
        log2m: sketch.precision,
        'hll_cardinality says': sketch.cardinality(),
        'standard error': percent(sketch.error),
      },
      estimate: cardinality(sketch),
      notes: [`@dsys/hll/postgres merges it with others, as hll_union does. ${NO_KEYS}`],
    };
  },
};

const guava: Format = {
  mayBegin: (head) => head[0]! <= 1 && head[1]! > 0,
  isLike: (bytes) =>
    bytes.length >= 14 &&
    bytes[0]! <= 1 &&
    bytes[1]! > 0 &&
    bytes.length === 6 + 8 * new DataView(bytes.buffer, bytes.byteOffset).getUint32(2),
  explain(bytes) {
    const filter = GuavaBloomFilter.fromBytes(bytes);
    return {
      format: 'a Bloom filter of Guava',
      facts: {
        strategy: filter.strategy,
        bits: filter.bitCount,
        hashes: filter.hashCount,
        'false positives': percent(filter.estimateFalsePositiveRate()),
      },
      estimate: exactly('items, about', filter.estimateCount()),
      notes: [
        `The file doesn’t name the funnel that made bytes of the items. @dsys/bloom/guava can query and update the filter. ${NO_KEYS}`,
      ],
    };
  },
};

const npmBloomFilters: Format = {
  mayBegin: (head) => head[0] === 0x7b,
  isLike: (bytes) => bytes[0] === 0x7b && jsonOf(bytes)?.type.endsWith('BloomFilter') === true,
  explain(bytes) {
    const filter = NpmBloomFilter.fromJSON(jsonOf(bytes) as unknown as NpmBloomFilterJson);
    return {
      format: `the JSON of a ${jsonOf(bytes)!.type} of npm bloom-filters`,
      facts: { bits: filter.bitCount, hashes: filter.hashCount },
      estimate: null,
      notes: [`NpmBloomFilter of @dsys/bloom/npm-bloom-filters can query and update the filter. ${NO_KEYS}`],
    };
  },
};

/** Parses a JSON object with a `type`; null for any other bytes. */
function jsonOf(bytes: Uint8Array): { readonly type: string } | null {
  try {
    const json = JSON.parse(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString());
    return typeof json?.type === 'string' ? json : null;
  } catch {
    return null;
  }
}

/** A WAL segment or snapshot. These are not sketches, but users pass them too. */
const wal: Format = {
  isLike: (bytes) => beginsWith(bytes, 'dsyswal\n') || beginsWith(bytes, 'dsyssnap'),
  explain: (bytes) => ({
    format: beginsWith(bytes, 'dsyswal\n') ? 'a segment of a write-ahead log of @dsys/wal' : 'a snapshot of @dsys/wal',
    facts: {},
    estimate: null,
    notes: ['dsys wal inspect FOLDER shows the log, and dsys wal verify FOLDER checks it.'],
  }),
};

export const engines: readonly Format[] = [
  redisHyll,
  parquet,
  wal,
  redisDump,
  dataSketches,
  postgres,
  guava,
  npmBloomFilters,
];
