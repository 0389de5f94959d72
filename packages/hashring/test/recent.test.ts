import { Ring } from '@dsys/hashring';
import { expect, test } from 'vitest';
import { CoreRing } from '../src/ring/core-ring.ts';
import { Recent } from '../src/ring/recent.ts';

const NODES = Array.from({ length: 20 }, (_, i) => `node-${i}`);
const keys = (count: number, of: string): string[] => Array.from({ length: count }, (_, i) => `${of}:${i}`);

test('cached lookups match uncached lookups', () => {
  const ring = Ring.of(NODES, { pointsPerNode: 16 });
  const plain = CoreRing.of(NODES, { pointsPerNode: 16 });
  const few = keys(1000, 'few');
  const expected = few.map((key) => plain.owner(key));
  for (let round = 0; round < 40; round++) expect(few.map((key) => ring.owner(key))).toEqual(expected);
  const many = keys(20_000, 'many');
  expect(ring.ownerMany(many)).toEqual(many.map((key) => plain.owner(key)));
  expect(few.map((key) => ring.owner(key))).toEqual(expected);
});

/** Looks up each key and returns the number of cache hits. */
const ask = (recent: Recent, list: readonly string[]): number => {
  let known = 0;
  for (const key of list)
    if (recent.ownerIndex(key) === -1) recent.note(key, 7);
    else known++;
  return known;
};

test('the cache stays active while it hits, and is bypassed for longer after each run of misses', () => {
  const recent = new Recent();
  recent.rest = 0;
  const few = keys(1000, 'few');
  for (let round = 0; round < 30; round++) expect(ask(recent, few)).toBe(round === 0 ? 0 : 1000);
  expect(recent.rest).toBe(0);
  ask(recent, keys(8192, 'first'));
  const first = recent.rest;
  ask(recent, keys(4096, 'second'));
  expect(first).toBeGreaterThan(60_000);
  expect(recent.rest).toBeGreaterThan(first);
  expect(ask(recent, few)).toBe(0);
});

test('the cache holds only short strings, and at most 4,096', () => {
  const recent = new Recent();
  const long = ['x'.repeat(33)];
  expect(ask(recent, long) + ask(recent, long)).toBe(0);
  const some = keys(2000, 'some');
  for (let round = 0; round < 5; round++) ask(recent, some);
  const more = keys(2200, 'more');
  expect(ask(recent, more)).toBe(0);
  expect(ask(recent, more)).toBe(2096);
});

test('lookups work on a ring wrapped in a Proxy', () => {
  const ring = Ring.of(NODES, { pointsPerNode: 16 });
  const wrapped = new Proxy(ring, {});
  expect(wrapped.owner('user:1')).toBe(ring.owner('user:1'));
});
