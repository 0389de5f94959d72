import { below, seededRandom } from '@dsys/core';
import { expect, test } from 'vitest';
import { NO_SLOT } from '../../src/storage/hash-table.ts';
import { KeyIndex } from '../../src/storage/key-index.ts';
import { hashOf, SHARDS, shardOf } from '../../src/storage/shards.ts';
import { keysOf } from '../topology/store.ts';

/** Returns keys that have the same hash as the empty string. */
const colliding = (count) => Array.from({ length: count }, (_, i) => '\0'.repeat(i + 1));

function expectSame(index, model, keys) {
  expect(index.size).toBe(model.size);
  expect(keys.filter((key) => index.slotOf(key) !== (model.get(key) ?? NO_SLOT))).toEqual([]);
  const shards = new Map();
  for (const key of model.keys()) shards.set(shardOf(key), [...(shards.get(shardOf(key)) ?? []), key]);
  const keysIn = (shard) => index.slotsIn(shard).map((slot) => index.keyAt(slot));
  const inOrder = (numbers) => [...numbers].sort((a, b) => a - b);
  expect(inOrder(index.shards).map(keysIn).join('|')).toBe(
    inOrder(shards.keys())
      .map((shard) => shards.get(shard))
      .join('|'),
  );
}

// To replay a failure: npx vitest run key-index -t 'seed 1'
test.each([
  { name: 'ordinary keys', keys: keysOf(7_000), seed: 1 },
  { name: 'keys of one shard', keys: keysOf(100_000).filter((key) => shardOf(key) === 7), seed: 2 },
  { name: 'keys with the same hash', keys: ['', ...colliding(40)], seed: 3 },
])('an index of $name and its clones agree with a Map, also in their order: seed $seed', ({ keys, seed }) => {
  const random = seededRandom(seed);
  let index = new KeyIndex();
  const model = new Map();
  const earlier = [];
  // The index grows, shrinks and grows again.
  for (const addPercent of [90, 90, 10, 70]) {
    for (let i = 0; i < keys.length + 500; i++) {
      const key = keys[below(random, keys.length)];
      const isAdded = below(random, 100) < addPercent;
      if (isAdded && !model.has(key)) model.set(key, index.add(key));
      if (isAdded || !model.has(key)) continue;
      index.remove(index.slotOf(key));
      model.delete(key);
    }
    earlier.push([index, new Map(model)]);
    index = index.clone();
  }
  for (const [each, then] of earlier) expectSame(each, then, keys);
  expect(Math.max(...model.values())).toBeLessThanOrEqual(keys.length);
});

test('the colliding keys of the test above have the same hash', () => {
  expect(new Set(colliding(40).map(hashOf))).toEqual(new Set([0]));
});

test('the shards of keys are frozen, because listings depend on them', () => {
  expect(['', 'a', 'user/42', 'ü😀'].map(shardOf)).toEqual([0, 972, 657, 914]);
});

test('sequential keys spread evenly over all shards', () => {
  const sizes = Array(SHARDS).fill(0);
  for (const key of keysOf(32 * SHARDS)) sizes[shardOf(key)]++;
  expect(sizes).toHaveLength(SHARDS);
  expect(Math.min(...sizes)).toBeGreaterThan(8);
  expect(Math.max(...sizes)).toBeLessThan(64);
});
