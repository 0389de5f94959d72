import { xxh64Lanes } from '@dsys/hash';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Candidate, Candidates } from '../src/top-k/candidates.ts';
import { holds } from './properties.ts';

const lanes = new Uint32Array(2);
const hashOf = (key: number): [low: number, high: number] => {
  xxh64Lanes(key, lanes);
  // Use few distinct buckets, so that keys collide and probing wraps around.
  return [(lanes[0]! & 3) - 2, lanes[1]!].map((lane) => lane | 0) as [number, number];
};

test('after every insertion, replacement and increase, tracked keys are found and the root is the minimum', async () => {
  await holds(
    fc.property(
      fc.integer({ min: 1, max: 40 }),
      fc.array(fc.tuple(fc.integer({ min: 0, max: 80 }), fc.integer({ min: 1, max: 9 })), { maxLength: 300 }),
      (capacity, steps) => {
        const candidates = new Candidates(capacity);
        const model = new Map<number, number>();
        for (const [key, n] of steps) {
          const [low, high] = hashOf(key);
          const slot = candidates.find(low, high);
          expect(slot >= 0).toBe(model.has(key));
          if (slot >= 0) {
            model.set(key, model.get(key)! + n);
            candidates.raise(slot, candidates.counts[slot]! + n);
          } else if (candidates.isFull) {
            const least = candidates.keys[candidates.root] as number;
            const { floor } = candidates;
            expect(floor).toBe(Math.min(...model.values()));
            expect(model.get(least)).toBe(floor);
            model.delete(least);
            model.set(key, floor + n);
            candidates.replaceRoot(low, high, key, floor + n, floor);
          } else {
            model.set(key, n);
            candidates.insert(low, high, key, n, 0);
          }
        }
        for (const [key, count] of model) expect(candidates.counts[candidates.find(...hashOf(key))]).toBe(count);
        const sorted = candidates.sorted();
        expect(new Map(sorted.map(({ key, count }) => [key, count]))).toEqual(model);
        expect(sorted.map(({ count }) => count)).toEqual([...model.values()].sort((a, b) => b - a));
      },
    ),
    200,
  );
});

test('which keys stay does not depend on their order', async () => {
  await holds(
    fc.property(fc.array(fc.integer({ min: 0, max: 5 }), { maxLength: 30 }), (counts) => {
      const all = counts.map((count, key): Candidate => ({ key, count, extra: 0 }));
      const keysOf = (list: readonly Candidate[]): unknown[] =>
        Candidates.of(7, list)
          .sorted()
          .map(({ key }) => key);
      expect(keysOf([...all].reverse())).toEqual(keysOf(all));
    }),
  );
});

test.each([1, 2 ** 30, 2 ** 53 - 100])(
  'keys with counts near %i are evicted by count, then by unsigned hash',
  async (base) => {
    const halves = [0, 1, 2 ** 31, 2 ** 32 - 1];
    const entries = halves.flatMap((high) => halves.map((low, i) => ({ low, high, count: base + (i % 2) })));
    const expected = entries.toSorted((a, b) => a.count - b.count || a.high - b.high || a.low - b.low);
    await holds(
      fc.property(fc.shuffledSubarray(entries, { minLength: entries.length }), (shuffled) => {
        const candidates = new Candidates(entries.length);
        for (const [key, { low, high, count }] of shuffled.entries())
          candidates.insert(low | 0, high | 0, key, count, 0);
        for (const entry of expected) {
          expect(shuffled[candidates.keys[candidates.root] as number]).toBe(entry);
          candidates.raise(candidates.root, base + 9);
        }
      }),
      20,
    );
  },
);
