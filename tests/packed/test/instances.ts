/** One small instance of each class whose methods are called with wrong types, from what its entry point exports. */
import type * as Bloom from '@dsys/bloom';
import type * as Guava from '@dsys/bloom/guava';
import type * as RedisBloom from '@dsys/bloom/redisbloom';
import type * as Cms from '@dsys/cms';
import type * as CmsDataSketches from '@dsys/cms/datasketches';
import type * as CmsRedisBloom from '@dsys/cms/redisbloom';
import type * as Hashring from '@dsys/hashring';
import type * as Compat from '@dsys/hashring/compat';
import type * as Hll from '@dsys/hll';
import type * as HllDataSketches from '@dsys/hll/datasketches';
import type * as Postgres from '@dsys/hll/postgres';
import type * as Redis from '@dsys/hll/redis';
import type * as Wal from '@dsys/wal';
import { NODES } from './nodes.ts';

const items = { expected: 100, falsePositiveRate: 0.01 };
const shape = { width: 64, depth: 3 };

function openDisk(disk: Wal.MemoryDisk): Wal.MemoryDisk {
  disk.open();
  return disk;
}

export const INSTANCES: Readonly<Record<string, (exports: never) => unknown>> = {
  ...NODES,
  Ring: ({ Ring }: typeof Hashring) => Ring.of(['a', 'b', 'c']),
  Rendezvous: ({ Rendezvous }: typeof Hashring) => Rendezvous.of(['a', 'b']),
  Maglev: ({ Maglev }: typeof Hashring) => Maglev.of(['a', 'b'], { tableSize: 251 }),
  Jump: ({ Jump }: typeof Hashring) => Jump.of(['a', 'b']),
  JumpBack: ({ JumpBack }: typeof Hashring) => JumpBack.of(['a', 'b']),
  RingManager: ({ RingManager, Ring }: typeof Hashring) => new RingManager(Ring.of(['a', 'b'])),
  MigrationPlan: ({ diff, Ring }: typeof Hashring) => diff(Ring.of(['a']), Ring.of(['a', 'b'])),
  EnvoyMaglev: ({ EnvoyMaglev }: typeof Compat) => EnvoyMaglev.of(['a', 'b'], { tableSize: 251 }),
  KafkaPartitions: ({ KafkaPartitions }: typeof Compat) => KafkaPartitions.of(['a', 'b']),
  HyperLogLog: ({ HyperLogLog }: typeof Hll) => HyperLogLog.create(),
  UltraLogLog: ({ UltraLogLog }: typeof Hll) => UltraLogLog.create(),
  RedisHyperLogLog: ({ RedisHyperLogLog }: typeof Redis) => RedisHyperLogLog.create(),
  PostgresHyperLogLog: ({ PostgresHyperLogLog }: typeof Postgres) => PostgresHyperLogLog.create(),
  DataSketchesHyperLogLog: ({ DataSketchesHyperLogLog }: typeof HllDataSketches) => DataSketchesHyperLogLog.create(),
  BloomFilter: ({ BloomFilter }: typeof Bloom) => BloomFilter.forItems(items),
  CountingBloomFilter: ({ CountingBloomFilter }: typeof Bloom) => CountingBloomFilter.forItems(items),
  RotatingBloomFilter: ({ RotatingBloomFilter }: typeof Bloom) => RotatingBloomFilter.forItems(items),
  ScalableBloomFilter: ({ ScalableBloomFilter }: typeof Bloom) =>
    ScalableBloomFilter.create({ falsePositiveRate: 0.01 }),
  BinaryFuseFilter: ({ BinaryFuseFilter }: typeof Bloom) => BinaryFuseFilter.build(['a']),
  GuavaBloomFilter: ({ GuavaBloomFilter }: typeof Guava) => GuavaBloomFilter.create({ expectedInsertions: 10 }),
  RedisBloomFilter: ({ RedisBloomFilter }: typeof RedisBloom) =>
    RedisBloomFilter.reserve({ errorRate: 0.01, capacity: 10 }),
  CountMinSketch: ({ CountMinSketch }: typeof Cms) => CountMinSketch.create(shape),
  SpaceSaving: ({ SpaceSaving }: typeof Cms) => SpaceSaving.create({ capacity: 4 }),
  CountMinTopK: ({ CountMinTopK }: typeof Cms) => CountMinTopK.create({ ...shape, k: 4 }),
  DyadicCountMin: ({ DyadicCountMin }: typeof Cms) => DyadicCountMin.create({ ...shape, bits: 8 }),
  WindowedCountMin: ({ WindowedCountMin }: typeof Cms) => WindowedCountMin.create({ ...shape, panes: 2 }),
  RedisBloomCountMin: ({ RedisBloomCountMin }: typeof CmsRedisBloom) => RedisBloomCountMin.byDim(shape),
  MemoryDisk: ({ MemoryDisk }: typeof Wal) => openDisk(new MemoryDisk()),
  MemorySnapshots: ({ MemorySnapshots }: typeof Wal) => new MemorySnapshots(),
  MemoryStorage: ({ openMemory }: typeof Wal) => openMemory(),
  DataSketchesCountMin: ({ DataSketchesCountMin }: typeof CmsDataSketches) => DataSketchesCountMin.create(shape),
};
