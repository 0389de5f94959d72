import { expect, test } from 'vitest';
import { BloomFilter, planBloomFilter } from '../src/index.ts';

test("another library's name for an option throws with our name", () => {
  expect(() => BloomFilter.forItems({ expected: 10, fpp: 0.1 })).toThrow('Did you mean "falsePositiveRate"?');
});

test('create takes its parameters from a plan or from another filter', () => {
  const items = { expected: 1000, falsePositiveRate: 0.01 };
  const filter = BloomFilter.forItems(items);
  expect(BloomFilter.create(planBloomFilter(items)).toBytes()).toEqual(filter.toBytes());
  expect(BloomFilter.create(filter).toBytes()).toEqual(filter.toBytes());
});
