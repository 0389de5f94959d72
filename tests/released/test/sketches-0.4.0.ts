/** The sketches in `vectors/0.4.0/data/sketches.json`. */
import {
  BinaryFuseFilter,
  BloomFilter,
  CountingBloomFilter,
  RotatingBloomFilter,
  ScalableBloomFilter,
} from '@dsys/bloom';
import { GuavaBloomFilter } from '@dsys/bloom/guava';
import { RedisBloomFilter } from '@dsys/bloom/redisbloom';
import { ConservativeCountMin, CountMinSketch, DyadicCountMin, TopK, WindowedCountMin } from '@dsys/cms';
import { DataSketchesCountMin } from '@dsys/cms/datasketches';
import { RedisBloomCountMin } from '@dsys/cms/redisbloom';
import { HyperLogLog, UltraLogLog } from '@dsys/hll';
import { DataSketchesHyperLogLog } from '@dsys/hll/datasketches';
import { PostgresHyperLogLog } from '@dsys/hll/postgres';
import { RedisHyperLogLog } from '@dsys/hll/redis';

type Key = string | number | Uint8Array;
type Sketch = { has(key: Key): boolean } | { count(key: Key): unknown } | { estimate(): number };

/** Only the first half of these keys was added. */
const WORDS = Array.from({ length: 100 }, (_, i) => `clé ${i}`);
const keysOf = (sketch: Sketch): Key[] => (sketch instanceof DyadicCountMin ? [...WORDS.keys()] : WORDS);

/** For each kind of sketch, the class that reads its JSON. */
export const SKETCHES: Readonly<Record<string, { fromJSON(json: never): Sketch }>> = {
  bloom: BloomFilter,
  'bloom-lean': BloomFilter,
  'bloom-counting': CountingBloomFilter,
  'bloom-rotating': RotatingBloomFilter,
  'bloom-scalable': ScalableBloomFilter,
  'bloom-guava': GuavaBloomFilter,
  'bloom-redis': RedisBloomFilter,
  'binary-fuse': BinaryFuseFilter,
  cms: CountMinSketch,
  'cms-lean': CountMinSketch,
  'cms-conservative': ConservativeCountMin,
  'cms-dyadic': DyadicCountMin,
  'cms-windowed': WindowedCountMin,
  'cms-redis': RedisBloomCountMin,
  'cms-datasketches': DataSketchesCountMin,
  'top-k-cms': TopK,
  'top-k-space-saving': TopK,
  'hll-sparse': HyperLogLog,
  'hll-dense': HyperLogLog,
  'hll-lean': HyperLogLog,
  'hll-redis': RedisHyperLogLog,
  'hll-postgres': PostgresHyperLogLog,
  'hll-datasketches': DataSketchesHyperLogLog,
  ultraloglog: UltraLogLog,
};

/** Returns a sketch's answers. Fractions are rounded, because their last digits differ between Node.js versions. */
export function answersOf(sketch: Sketch): string {
  const format = (answers: unknown) =>
    JSON.stringify(answers, (_, value) => (typeof value === 'number' ? Number(value.toFixed(6)) : value));
  if ('has' in sketch) return format(keysOf(sketch).map((key) => sketch.has(key)));
  if ('count' in sketch) return format(keysOf(sketch).map((key) => sketch.count(key)));
  return format(sketch.estimate());
}
