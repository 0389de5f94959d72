import { expect, test } from 'vitest';
import { GuavaBloomFilter } from '../src/compat/guava/index.ts';
import { RedisBloomFilter } from '../src/compat/redisbloom/index.ts';
import {
  BinaryFuseFilter,
  BloomFilter,
  CountingBloomFilter,
  RotatingBloomFilter,
  ScalableBloomFilter,
} from '../src/index.ts';
import * as lean from '../src/lean.ts';

interface Sketch {
  add(key: string): unknown;
  toJSON(): object;
}

test.each<[{ fromJSON(json: never): Sketch }, Sketch]>([
  [BloomFilter, BloomFilter.forItems({ expected: 1000, falsePositiveRate: 0.01 })],
  [CountingBloomFilter, CountingBloomFilter.forItems({ expected: 1000, falsePositiveRate: 0.01 })],
  [RotatingBloomFilter, RotatingBloomFilter.forItems({ expected: 1000, falsePositiveRate: 0.01 })],
  [ScalableBloomFilter, ScalableBloomFilter.create({ initialCapacity: 100, falsePositiveRate: 0.01 })],
  [GuavaBloomFilter, GuavaBloomFilter.create({ expectedInsertions: 1000 })],
  [RedisBloomFilter, RedisBloomFilter.reserve({ errorRate: 0.01, capacity: 100 })],
])('a sketch restored from JSON continues like the original, and invalid JSON is rejected (%#)', (type, sketch) => {
  const empty = JSON.stringify(sketch);
  for (let i = 0; i < 500; i++) sketch.add(`a${i}`);
  expect(JSON.stringify(sketch)).not.toBe(empty);
  const json = JSON.parse(JSON.stringify(sketch));
  const restored = type.fromJSON(json as never);
  for (const each of [sketch, restored]) for (let i = 0; i < 50; i++) each.add(`b${i}`);
  expect(restored.toJSON()).toEqual(sketch.toJSON());
  for (const change of [{ kind: 'x' }, { version: 2 }, { bytes: 7 }, { bytes: '!!!!' }, { bytes: 'AAAA' }])
    expect(() => type.fromJSON({ ...json, ...change } as never)).toThrow(/must be|expected/);
});

const parsed = (value: object) => JSON.parse(JSON.stringify(value));

test.each([8, 16] as const)(
  'a binary fuse filter with %i-bit fingerprints is restored from JSON',
  (fingerprintBits) => {
    const keys = Array.from({ length: 500 }, (_, i) => `a${i}`);
    const filter = BinaryFuseFilter.build(keys, { fingerprintBits });
    const restored = BinaryFuseFilter.fromJSON(parsed(filter));
    expect(restored.toBytes()).toEqual(filter.toBytes());
    expect(keys.filter((key) => !restored.has(key))).toEqual([]);
  },
);

test('a rotating filter restored from JSON drops a key at the same rotation as the original', () => {
  const filter = RotatingBloomFilter.forItems({ expected: 100, falsePositiveRate: 0.01, generations: 3 });
  filter.add('old');
  filter.rotate();
  const restored = RotatingBloomFilter.fromJSON(parsed(filter));
  restored.rotate();
  expect(restored.has('old')).toBe(true);
  restored.rotate();
  expect(restored.has('old')).toBe(false);
});

test.each(['split-block', 'classic'] as const)('the full class restores the JSON of a lean %s filter', (layout) => {
  const filter = lean.BloomFilter.forItems({ expected: 100, falsePositiveRate: 0.01, layout });
  for (let i = 0; i < 100; i++) filter.add(i);
  const json = parsed(filter);
  expect(BloomFilter.fromJSON(json).toParts()).toEqual(filter.toParts());
  for (const change of [
    { version: 2 },
    { layout: 'x' },
    { hashCount: 0 },
    { words: [] },
    { words: [-1] },
    { words: 7 },
  ])
    expect(() => BloomFilter.fromJSON({ ...json, ...change })).toThrow('must be');
});

// Users have stored these formats, so the samples must never change.
test.each([
  '{"kind":"dsys-bloom","version":1,"bytes":"5HN5c2Jsb29tAAABMAAAAAEAAAAAAAAAAAEACAgAAAAAgAQAAAACCAMAAAAAEAABAAACIEAAAAEAAIAIACAAgHSiWb1zwaOw"}',
  '{"kind":"dsys-lean-bloom","version":1,"layout":"split-block","hashCount":8,"words":[294912,134348800,3,16781312,537001984,16777280,142606336,2147491840]}',
])('the frozen sample of JSON version 1 is restored (%#)', (text) => {
  const filter = BloomFilter.fromJSON(JSON.parse(text));
  expect(['a', 'b', 'c'].map((key) => filter.has(key))).toEqual([true, true, false]);
});
