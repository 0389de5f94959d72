import {
  BinaryFuseFilter,
  BloomFilter,
  CountingBloomFilter,
  planBloomFilter,
  RotatingBloomFilter,
  ScalableBloomFilter,
} from '@dsys/bloom';
import { GuavaBloomFilter } from '@dsys/bloom/guava';
import * as lean from '@dsys/bloom/lean';
import { parquetBitCount } from '@dsys/bloom/parquet';
import { RedisBloomFilter } from '@dsys/bloom/redisbloom';
import type { Rows } from './rows.ts';

const items = { expected: 100, falsePositiveRate: 0.01 };
const reserved = { errorRate: 0.01, capacity: 10 };

export const rows: Rows = {
  'BinaryFuseFilter.build': (unknown) => BinaryFuseFilter.build(['a'], unknown),
  'BinaryFuseFilter.ofHashes': (unknown) => BinaryFuseFilter.ofHashes(Uint32Array.of(1, 2), unknown),
  'BloomFilter.forItems': (unknown) => BloomFilter.forItems({ ...items, ...unknown }),
  'BloomFilter.create': (unknown) => BloomFilter.create({ ...planBloomFilter(items), ...unknown }),
  'BloomFilter.fromBytes': (unknown) => BloomFilter.fromBytes(BloomFilter.forItems(items).toBytes(), unknown),
  'CoreBloomFilter.forItems': (unknown) => lean.BloomFilter.forItems({ ...items, ...unknown }),
  planBloomFilter: (unknown) => planBloomFilter({ ...items, ...unknown }),
  'CountingBloomFilter.forItems': (unknown) => CountingBloomFilter.forItems({ ...items, ...unknown }),
  'CountingBloomFilter.create': (unknown) => CountingBloomFilter.create({ counterCount: 64, hashCount: 3, ...unknown }),
  'new RotatingBloomFilter': 'It takes the result of toParts().',
  'RotatingBloomFilter.forItems': (unknown) => RotatingBloomFilter.forItems({ ...items, ...unknown }),
  'ScalableBloomFilter.create': (unknown) => ScalableBloomFilter.create({ falsePositiveRate: 0.01, ...unknown }),
  '/parquet parquetBitCount': (unknown) => parquetBitCount({ ...items, ...unknown }),
  '/guava GuavaBloomFilter.create': (unknown) => GuavaBloomFilter.create({ expectedInsertions: 10, ...unknown }),
  '/redisbloom RedisBloomFilter.reserve': (unknown) => RedisBloomFilter.reserve({ ...reserved, ...unknown }),
  '/redisbloom RedisBloomFilter.chunks': (unknown) => [...RedisBloomFilter.reserve(reserved).chunks(unknown)],
};
