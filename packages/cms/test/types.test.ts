/** What the types promise also holds at run time. `user-types.ts` checks the types themselves. */
import { expect, test } from 'vitest';
import { CountMinSketch, TopK } from '../src/index.ts';

const shape = { width: 10, depth: 2 };

test('a conservative sketch lacks the unsound methods', () => {
  const plain = CountMinSketch.create(shape);
  const conservative = CountMinSketch.create({ ...shape, update: 'conservative' });
  for (const name of ['remove', 'merge', 'innerProduct']) {
    expect(name in conservative).toBe(false);
    expect(name in plain).toBe(true);
  }
});

test('a discriminant distinguishes the sketch types', () => {
  expect(CountMinSketch.create(shape).update).toBe('plain');
  expect(CountMinSketch.create({ ...shape, update: 'conservative' }).update).toBe('conservative');
  expect(TopK.spaceSaving({ capacity: 1 }).algorithm).toBe('space-saving');
});
