import { expect, test } from 'vitest';
import { RotatingBloomFilter, ScalableBloomFilter } from '../src/index.ts';

test('clones of rotating and scalable filters have the keys of the original, and are independent', () => {
  const rate = { falsePositiveRate: 0.01 };
  for (const filter of [RotatingBloomFilter.forItems({ expected: 100, ...rate }), ScalableBloomFilter.create(rate)]) {
    filter.add('a');
    const clone = filter.clone();
    clone.add('b');
    expect([clone.has('a'), clone.has('b'), filter.has('b')]).toEqual([true, true, false]);
  }
});
