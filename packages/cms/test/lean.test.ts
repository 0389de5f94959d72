import { expect, test } from 'vitest';
import { CountMinSketch } from '../src/index.ts';
import * as lean from '../src/lean.ts';

test('the lean sketch has the same counters as the full one, which can reuse them', () => {
  const options = { epsilon: 0.05, delta: 0.05 };
  const [small, whole] = [lean.CountMinSketch.forError(options), CountMinSketch.forError(options)];
  for (const sketch of [small, whole]) {
    for (let i = 0; i < 500; i++) sketch.add(`key:${i % 77}`, i % 3);
    sketch.remove('key:1');
    sketch.decay(0.5);
  }
  expect(small).not.toBeInstanceOf(CountMinSketch);
  expect(new CountMinSketch(small.table).toBytes()).toEqual(whole.toBytes());
  expect(small.clone().merge(small).count('key:2')).toEqual(whole.clone().merge(whole).count('key:2'));
  expect(lean.CountMinSketch.create({ width: 3, depth: 1 }).total).toBe(0);
});
