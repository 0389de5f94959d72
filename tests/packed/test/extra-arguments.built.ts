/** A method of a ring or sketch must refuse an argument that it would drop, and still work as a callback. */
import * as bloom from '@dsys/bloom';
import * as guava from '@dsys/bloom/guava';
import * as leanBloom from '@dsys/bloom/lean';
import * as redisBloom from '@dsys/bloom/redisbloom';
import * as cms from '@dsys/cms';
import * as cmsDataSketches from '@dsys/cms/datasketches';
import * as leanCms from '@dsys/cms/lean';
import * as cmsRedisBloom from '@dsys/cms/redisbloom';
import * as hash from '@dsys/hash';
import * as hashring from '@dsys/hashring';
import * as compat from '@dsys/hashring/compat';
import * as leanRing from '@dsys/hashring/lean';
import * as hll from '@dsys/hll';
import * as hllDataSketches from '@dsys/hll/datasketches';
import * as leanHll from '@dsys/hll/lean';
import * as postgres from '@dsys/hll/postgres';
import * as redis from '@dsys/hll/redis';
import { describe, expect, test } from 'vitest';
import { INSTANCES } from './instances.ts';

const MODULES = [
  ...[hashring, leanRing, compat, bloom, leanBloom, guava, redisBloom, cms, leanCms, cmsDataSketches, cmsRedisBloom],
  ...[hll, leanHll, hllDataSketches, postgres, redis],
];
const STRUCTURES = MODULES.flatMap((module) =>
  Object.keys(module)
    .filter((name) => name in INSTANCES && name !== 'MigrationPlan')
    .map((name) => [name, () => INSTANCES[name](module)]),
);
const REFUSED = { code: 'bad-option', message: expect.stringContaining('would ignore its argument') };

/** Returns two valid values for each method that takes one value, and can take only one. */
function valuesOf(name, create) {
  const keys = name === 'DyadicCountMin' ? [1, 2] : ['a', 'b'];
  const batches = keys.map((key) => [key]);
  const common = { has: keys, hasMany: batches, merge: [create(), create()], intersect: [create(), create()] };
  if (/CountMin|SpaceSaving/.test(name)) return { ...common, estimate: keys, count: keys, innerProduct: common.merge };
  if (name === 'RingManager') return { owner: keys, add: ['x', 'y'], remove: keys, apply: [{}, {}] };
  return {
    ...common,
    ...{ add: keys, addIfNew: keys, addMany: batches, remove: keys, removeMany: batches },
    ...{ owner: keys, with: ['x', 'y'], without: keys, apply: [{}, {}] },
  };
}

describe.each(STRUCTURES)('%s (%#)', (name, create) => {
  const methods = Object.entries(valuesOf(name, create)).filter(([method]) => method in create());
  // These take options after the value, so they are no callbacks.
  const hasOptions = (method) => /CountMin/.test(name) && /^(?:merge|estimate|count)$/.test(method);

  for (const [method, [first, second]] of methods) {
    test(`${method} refuses a second value`, () => {
      const takesOptions = name === 'WindowedCountMin' && method !== 'merge';
      expect(() => create()[method](first, second)).toThrow(
        expect.objectContaining(takesOptions ? { code: 'bad-option' } : REFUSED),
      );
    });

    if (hasOptions(method)) continue;
    test(`${method} works as the callback of an array, a set and a map`, () => {
      for (const collection of [[first], new Set([first]), new Map([['key', first]])]) {
        const structure = create();
        expect(() => collection.forEach(structure[method], structure)).not.toThrow();
      }
    });
  }

  if (!/CountMin|SpaceSaving/.test(name)) return;
  test('add refuses to be the callback of forEach, whose index would be the count', () => {
    const key = name === 'DyadicCountMin' ? 1 : 'a';
    for (const collection of [[key], new Set([5])]) {
      const sketch = create();
      expect(() => collection.forEach(sketch.add, sketch)).toThrow(expect.objectContaining(REFUSED));
    }
  });
});

const filter = () => INSTANCES.BloomFilter(bloom);
const sketch = () => hll.HyperLogLog.create();

test.each([
  ['a weight after a node', () => hashring.Ring.of(['a']).with('b', 3)],
  ['a weight after a node of a manager', () => INSTANCES.RingManager(hashring).add('c', 3)],
  ['two numeric keys', () => filter().add(1, 2)],
  ['three byte keys', () => filter().add(Uint8Array.of(1), Uint8Array.of(2), Uint8Array.of(3))],
  ['a count for a counting filter', () => INSTANCES.CountingBloomFilter(bloom).add('a', 2)],
  ['counts for a top-k list', () => INSTANCES.SpaceSaving(cms).addMany(['a'], [100])],
  ['counts for a dyadic sketch', () => INSTANCES.DyadicCountMin(cms).addMany([1], 100)],
  ['options for a strategy without any', () => hashring.Rendezvous.of(['a'], { pointsPerNode: 9 })],
  [
    'two nodes to mark down',
    () => hashring.bounded(hashring.Ring.of(['a', 'b', 'c']), { epsilon: 1 }).setDown('a', 'b'),
  ],
  ['two servers for NpmHashring', () => new compat.NpmHashring(['a']).add('b', 'c')],
  ...[hll.intersection, hll.jaccard, hll.joint].map((compare) => [
    `a third sketch for ${compare.name}`,
    () => compare(sketch(), sketch(), sketch()),
  ]),
])('%s is refused', (_, call) => {
  expect(call).toThrow(expect.objectContaining(REFUSED));
});

test('a lookup works as the callback of Array.from, and with an undefined second argument', () => {
  const ring = hashring.Ring.of(['a', 'b']);
  expect(Array.from(['x', 'y'], ring.owner, ring)).toEqual([ring.owner('x', undefined), ring.owner('y')]);
});

const HASHES = Object.entries(hash).filter(([name]) =>
  /^(?:crc|djb|fnv|hsieh|jenkins|md5|murmur|sdbm|wt6|xxh)(?!.*(?:Lanes|Bytes|Series|Signed))/.test(name),
);

test.each(HASHES)('keys.map(%s) throws, or gives the hashes of the keys', (_, hashOf) => {
  const outcome = (() => {
    try {
      return ['a', 'a'].map(hashOf);
    } catch (error) {
      return error.code;
    }
  })();
  expect(outcome).toEqual(typeof outcome === 'string' ? expect.any(String) : [hashOf('a'), hashOf('a')]);
});
