/** Compares with npm `bloom-filters` itself, which is a development dependency. */
import { CountingBloomFilter, PartitionedBloomFilter, BloomFilter as Theirs } from 'bloom-filters';
import { describe, expect, test } from 'vitest';
import { NpmBloomFilter, type NpmBloomFilterJson } from '../src/compat/npm-bloom-filters/index.ts';
import { keysOf } from './support.ts';

const longer = Array.from({ length: 100 }, (_, i) => 'größe-'.repeat(i) + i);
const keys = [...keysOf(300), ...longer, 'é', '日本語', '😀', 'x'.repeat(5000)];
const others = keysOf(5000, 0, 'miss');
const json = (filter: object): NpmBloomFilterJson =>
  JSON.parse(JSON.stringify((filter as { saveAsJSON(): unknown }).saveAsJSON())) as NpmBloomFilterJson;
/** Adds the test keys to a filter from the npm package, optionally with a seed. */
const filled = (theirs: { add(key: string): unknown; seed: number }, seed?: number): typeof theirs => {
  if (seed !== undefined) theirs.seed = seed;
  for (const key of keys) theirs.add(key);
  return theirs;
};

describe.each([
  ['BloomFilter', () => new Theirs(4001, 7)],
  ['BloomFilter, small', () => Theirs.create(100, 0.1)],
  ['PartitionedBloomFilter', () => PartitionedBloomFilter.create(500, 0.05)],
] as const)('a %s that npm bloom-filters saved', (_, make) => {
  test.each([[undefined], [1], [-1], [2 ** 40 + 3]])('gives the same results as the original, with seed %s', (seed) => {
    const theirs = filled(make() as never, seed) as unknown as Theirs;
    const ours = NpmBloomFilter.fromJSON(json(theirs));
    expect(keys.every((key) => ours.has(key))).toBe(true);
    expect(others.filter((key) => ours.has(key))).toEqual(others.filter((key) => theirs.has(key)));
  });

  test('is updated like the original, which can load the result', () => {
    const ours = NpmBloomFilter.fromJSON(json(make()));
    for (const key of keys) ours.add(key);
    const theirs = filled(make() as never);
    expect(JSON.parse(JSON.stringify(ours))).toEqual(json(theirs));
  });
});

test('reports its parameters', () => {
  const ours = NpmBloomFilter.fromJSON(json(new Theirs(100, 3)));
  expect([ours.bitCount, ours.hashCount]).toEqual([100, 3]);
});

test('invalid JSON throws an error that names the field', () => {
  const good = json(filled(new Theirs(100, 3) as never)) as unknown as Record<string, unknown>;
  const load = (change: object) => () => NpmBloomFilter.fromJSON({ ...good, ...change } as never);
  expect(() => NpmBloomFilter.fromJSON(null as never)).toThrow('json must be an object');
  expect(() => NpmBloomFilter.fromJSON(json(new CountingBloomFilter(10, 2)))).toThrow(
    `type must be 'BloomFilter' or 'PartitionedBloomFilter', got "CountingBloomFilter"`,
  );
  expect(load({ _size: 2 ** 33 })).toThrow('_size must be 1..2^32');
  expect(load({ _size: Number.NaN })).toThrow('_size');
  expect(load({ _nbHashes: 0 })).toThrow('_nbHashes must be 1..1024, got 0');
  expect(load({ _seed: 'x' })).toThrow('_seed must be an integer, got "x"');
  expect(load({ _filter: 7 })).toThrow('_filter must be an array of bits');
  expect(load({ _filter: { size: 96, content: '' } })).toThrow('_filter.size must be 104, got 96');
  expect(load({ _filter: { size: 104, content: 'AAAA' } })).toThrow('_filter.content must be 13 bytes in base64');
  expect(load({ _filter: { size: 104, content: '!'.repeat(20) } })).toThrow('_filter.content');
  expect(load({ type: 'PartitionedBloomFilter' })).toThrow('_filter must be 3 arrays of bits');
  expect(() => NpmBloomFilter.fromJSON(good as never).has(7 as never)).toThrow('key must be a string or Uint8Array');
  try {
    load({ _size: 0 })();
  } catch (error) {
    expect(error).toMatchObject({ code: 'npm-format', field: '_size', name: 'NpmFormatError' });
  }
});

test('a BloomFilter of version 1, which hashes differently, is rejected instead of missing its keys', () => {
  const version1 = { type: 'BloomFilter', _size: 4, _nbHashes: 1, _filter: [0, 1, 0, 0], _length: 1, _seed: 1 };
  expect(() => NpmBloomFilter.fromJSON(version1 as never)).toThrow(
    expect.objectContaining({ code: 'npm-format', field: '_filter', message: expect.stringContaining('version 1') }),
  );
});

/** `PartitionedBloomFilter.create(20, 0.05)` of bloom-filters 2.0.0, after `add` of each key, as `saveAsJSON` gave it. */
const version2 = (length: number, ...places: number[][]): NpmBloomFilterJson =>
  ({
    type: 'PartitionedBloomFilter',
    _size: 125,
    _nbHashes: 5,
    _loadFactor: 0.5,
    _m: 25,
    _filter: places.map((row) => Array.from({ length: 25 }, (_, place) => (row.includes(place) ? 1 : 0))),
    _capacity: 20,
    _length: length,
    _seed: 78187493520,
  }) as NpmBloomFilterJson;

test('a PartitionedBloomFilter of version 2.0.0, which has arrays of numbers, is read, filled and written', () => {
  const filter = NpmBloomFilter.fromJSON(version2(1, [9], [2], [21], [17], [16]));
  expect([filter.has('alice'), filter.has('bob')]).toEqual([true, false]);
  filter.add('bob');
  filter.add('Zürich');
  expect(filter.toJSON()).toEqual(version2(3, [9, 16], [2, 9, 20], [3, 7, 21], [17, 21, 24], [13, 16, 23]));
  const rows = version2(0, [], [], [], [], []);
  for (const row of [[0, 1], Array(25).fill(2), Array(25).fill('0')])
    expect(() => NpmBloomFilter.fromJSON({ ...rows, _filter: [row, row, row, row, row] } as never)).toThrow(
      '_filter must be 25 times 0 or 1',
    );
});
