import { expect, test } from 'vitest';
import { GuavaBloomFilter } from '../src/guava/index.js';
import { BloomFilter, CountingBloomFilter } from '../src/index.js';
import * as lean from '../src/lean.js';
import { RedisBloomFilter } from '../src/redisbloom/index.js';

interface Sketch {
  add(key: string): unknown;
  toJSON(): object;
}

test.each<[{ fromJSON(json: never): Sketch }, Sketch]>([
  [BloomFilter, BloomFilter.forItems({ expected: 1000, falsePositiveRate: 0.01 })],
  [CountingBloomFilter, CountingBloomFilter.forItems({ expected: 1000, falsePositiveRate: 0.01 })],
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

test('JSON.stringify throws for a lean sketch', () => {
  const sketch = lean.BloomFilter.forItems({ expected: 10, falsePositiveRate: 0.01 });
  expect(() => JSON.stringify(sketch)).toThrow('cannot be serialized');
});
