/** Creates a small instance of each sketch and placement strategy, by its public name. */
import * as bloom from '@dsys/bloom';
import { GuavaBloomFilter } from '@dsys/bloom/guava';
import { NpmBloomFilter } from '@dsys/bloom/npm-bloom-filters';
import { RedisBloomFilter } from '@dsys/bloom/redisbloom';
import * as cms from '@dsys/cms';
import { DataSketchesCountMin } from '@dsys/cms/datasketches';
import { RedisBloomCountMin } from '@dsys/cms/redisbloom';
import * as hashring from '@dsys/hashring';
import * as compat from '@dsys/hashring/compat';
import * as hll from '@dsys/hll';
import { DataSketchesHyperLogLog } from '@dsys/hll/datasketches';
import { PostgresHyperLogLog } from '@dsys/hll/postgres';
import { RedisHyperLogLog } from '@dsys/hll/redis';
import { INSTANCES } from './instances.ts';

const fromExports = (exports: object) =>
  Object.fromEntries(
    Object.keys(exports)
      .filter((name) => name in INSTANCES)
      .map((name) => [name, () => INSTANCES[name](exports)]),
  );

export const SKETCHES = {
  ...fromExports({ ...bloom, GuavaBloomFilter, RedisBloomFilter }),
  ...fromExports({ ...cms, DataSketchesCountMin, RedisBloomCountMin }),
  ...fromExports({ ...hll, DataSketchesHyperLogLog, PostgresHyperLogLog, RedisHyperLogLog }),
  ScalableBloomFilter: () => bloom.ScalableBloomFilter.create({ falsePositiveRate: 0.01 }),
  SpaceSaving: () => cms.SpaceSaving.create({ capacity: 500 }),
  CountMinTopK: () => cms.CountMinTopK.create({ width: 64, depth: 3, k: 500 }),
  ConservativeCountMin: () => cms.CountMinSketch.create({ width: 64, depth: 3, update: 'conservative' }),
  NpmBloomFilter: () =>
    NpmBloomFilter.fromJSON({ type: 'BloomFilter', _size: 24, _nbHashes: 2, _filter: { size: 24, content: 'AAAA' } }),
};

export const PLACEMENTS = {
  ...fromExports({ ...hashring, ...compat }),
  BoundedLoads: () => hashring.bounded(hashring.Ring.of(['a', 'b']), { epsilon: 0.25 }),
  NpmHashring: () => new compat.NpmHashring(['a:1', 'b:1']),
  RedisCluster: () => compat.RedisCluster.of([{ id: 'a', slots: [[0, 16_383]] }]),
};
