import { describe, expect, test } from 'vitest';
import { type RedisBloomChunk, RedisBloomFilter } from '../src/compat/redisbloom/index.ts';
import { fileOf, jsonOf, keysOf } from './support.ts';

const [truth] = (
  jsonOf('vectors/redis/redisbloom.json') as {
    bloom: { scandump: { iter: number; file: string }[]; falsePositiveIndexes: number[] }[];
  }
).bloom;
const dump: RedisBloomChunk[] = truth!.scandump.map(({ iter, file }) => ({
  iterator: iter,
  data: fileOf(`vectors/redis/${file}`),
}));
const plain = (chunks: Iterable<RedisBloomChunk>): unknown =>
  [...chunks].map(({ iterator, data }) => ({ iterator, data: data.toHex() }));

describe('a filter that RedisBloom dumped', () => {
  test('contains every key, with the same false positives', () => {
    const filter = RedisBloomFilter.fromChunks(dump);
    expect(keysOf(1000).every((key) => filter.has(key))).toBe(true);
    const wrong = Array.from({ length: 20_000 }, (_, i) => i).filter((i) => filter.has(`miss:${i}`));
    expect(wrong).toEqual(truth!.falsePositiveIndexes);
    expect([filter.count, filter.capacity, filter.layerCount]).toEqual([992, 1500, 4]);
  });

  test('is reproduced bit for bit, in the same chunks', () => {
    const filter = RedisBloomFilter.reserve({ errorRate: 0.01, capacity: 100 });
    for (const key of keysOf(1000)) filter.add(key);
    expect(plain(filter.chunks())).toEqual(plain(dump));
  });

  test('is loaded from chunks of any size, with or without the empty one at the end', () => {
    const filter = RedisBloomFilter.fromChunks(dump);
    for (const chunkBytes of [1, 100, 1000]) {
      const chunks = [...filter.chunks({ chunkBytes })];
      expect(plain(RedisBloomFilter.fromChunks(chunks).chunks())).toEqual(plain(dump));
    }
    const ended = [...dump, { iterator: 0, data: new Uint8Array() }];
    expect(plain(RedisBloomFilter.fromChunks(ended).chunks())).toEqual(plain(dump));
  });

  test('continues to grow like the server’s filter', () => {
    const [here, there] = [
      RedisBloomFilter.fromChunks(dump),
      RedisBloomFilter.reserve({ errorRate: 0.01, capacity: 100 }),
    ];
    for (const key of keysOf(1000)) there.add(key);
    for (const key of keysOf(1000, 1000)) expect(here.add(key)).toBe(there.add(key));
    expect(plain(here.chunks())).toEqual(plain(there.chunks()));
  });
});

test('a full non-scaling filter throws and keeps its keys', () => {
  const filter = RedisBloomFilter.reserve({ errorRate: 0.01, capacity: 10, nonScaling: true });
  for (const key of keysOf(10)) expect(filter.add(key)).toBe(true);
  expect(() => filter.add('another')).toThrow('non-scaling filter is full');
  expect(filter.add('key:3')).toBe(false);
  expect(filter.has('key:3')).toBe(true);
  const back = RedisBloomFilter.fromChunks(filter.chunks());
  expect(() => back.add('another')).toThrow('non-scaling filter is full at 10 items');
});

test('a filter that was reserved with EXPANSION 0 is read, and does not grow', () => {
  const reserved = RedisBloomFilter.reserve({ errorRate: 0.01, capacity: 10 });
  for (const key of keysOf(10)) reserved.add(key);
  const [header, ...bits] = [...reserved.chunks()];
  header!.data[16] = 0;
  const filter = RedisBloomFilter.fromChunks([header!, ...bits]);
  expect(keysOf(10).every((key) => filter.has(key))).toBe(true);
  expect(() => filter.add('another')).toThrow('non-scaling filter is full');
  expect(plain(filter.chunks())).toEqual(plain([header!, ...bits]));
});

test('an invalid dump is rejected', () => {
  const edited = (at: number, byte: number): RedisBloomChunk[] => [
    { iterator: 1, data: dump[0]!.data.map((old, i) => (i === at ? byte : old)) },
    ...dump.slice(1),
  ];
  const load = (chunks: RedisBloomChunk[]) => () => RedisBloomFilter.fromChunks(chunks);
  expect(load([])).toThrow('size at byte 0: expected 8 bytes, found 0');
  expect(load(dump.slice(1))).toThrow(
    /iterator .*expected 1 \(pass all chunks in the order of BF.SCANDUMP\), found 145/,
  );
  expect(load([dump[0]!, dump[2]!])).toThrow(/iterator .*expected 313/);
  expect(load(dump.slice(0, 3))).toThrow(/bits .*expected 2232 bytes/);
  expect(load([...dump, { iterator: 2690, data: Uint8Array.of(1) }])).toThrow(
    /bits .*expected 2688 bytes in total, found 2689/,
  );
  expect(load(edited(0, 1))).toThrow(/size .*expected 992, the sum of the layers/);
  expect(load(edited(8, 0))).toThrow(/layers .*expected 1..64, found 0/);
  expect(load(edited(12, 1))).toThrow(/options .*expected the 64-bit hash flag/);
  expect(load(edited(12, 21))).toThrow(/options .*no flags outside the mask 15, found 21/);
  expect(load(edited(18, 1))).toThrow(/growth .*expected 0..32768, found 65538/);
  expect(load(edited(29, 9))).toThrow(/bits .*expected 1..1152, found 2432/);
  // A header that claims a layer of 2^60 bytes gets none.
  expect(load(edited(27, 16))).toThrow(/bytes .*expected at most 536870912/);
});

test('invalid options are rejected', () => {
  expect(() => RedisBloomFilter.reserve({ errorRate: 0, capacity: 1 })).toThrow(
    'errorRate must be above 0 and below 1',
  );
  expect(() => RedisBloomFilter.reserve({ errorRate: 0.1, capacity: 0 })).toThrow(
    'capacity must be a positive integer',
  );
  expect(() => RedisBloomFilter.reserve({ errorRate: 0.1, capacity: 1, expansion: 0 })).toThrow(RangeError);
  expect(() => RedisBloomFilter.reserve({ errorRate: 0.01, capacity: 1e9 })).toThrow('2^32 bits');
  expect(() => [...RedisBloomFilter.reserve({ errorRate: 0.1, capacity: 1 }).chunks({ chunkBytes: 0 })]).toThrow(
    RangeError,
  );
});

test('capErrorRate caps the rate at 0.25, like BF_ERROR_RATE_CAP in RedisBloom 8', () => {
  const reserve = (errorRate: number, capErrorRate?: boolean): unknown =>
    plain(RedisBloomFilter.reserve({ errorRate, capacity: 100, ...(capErrorRate && { capErrorRate }) }).chunks());
  expect(reserve(0.5, true)).toEqual(reserve(0.25));
  expect(reserve(0.5)).not.toEqual(reserve(0.25));
  expect(reserve(0.01, true)).toEqual(reserve(0.01));
});
