/** The counting filter's scans of whole words, compared with arithmetic on single counters. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type CounterBits, CountingBloomFilter } from '../src/index.ts';
import { holds } from './support.ts';

describe.each([4, 8] as CounterBits[])('with counters of %i bits', (counterBits) => {
  const max = 2 ** counterBits - 1;
  const half = 2 ** (counterBits - 1);
  const counter = fc.oneof(fc.nat(max), fc.constantFrom(0, 1, half - 1, half, max - 1, max));
  const counts = fc.array(counter, { minLength: 96, maxLength: 96 });

  /** The counters start at an odd address, between bytes that are not theirs. */
  function filterOf(values: readonly number[]): CountingBloomFilter {
    const bytes = counterBits === 8 ? values : values.flatMap((low, i) => (i % 2 ? [] : low + 16 * values[i + 1]!));
    const counters = Uint8Array.from([255, ...bytes, 255, 255, 255]).subarray(1, -3);
    return new CountingBloomFilter({ counterBits, hashCount: 1, counters });
  }

  test('merge adds each pair of counters, and saturates without changing a neighbour', async () => {
    await holds(
      fc.property(counts, counts, (ours, theirs) => {
        const sums = ours.map((count, i) => Math.min(count + theirs[i]!, max));
        expect(filterOf(ours).merge(filterOf(theirs)).counters).toEqual(filterOf(sums).counters);
      }),
    );
  });

  test('saturatedCount counts the counters that have the maximum', async () => {
    await holds(
      fc.property(counts, (values) => {
        expect(filterOf(values).saturatedCount()).toBe(values.filter((count) => count === max).length);
      }),
    );
  });

  test('toBloomFilter sets the bit of each counter above 0', async () => {
    await holds(
      fc.property(counts, (values) => {
        const { words } = filterOf(values).toBloomFilter();
        expect(values.map((_, i) => (words[i >>> 5]! >>> i) & 1)).toEqual(values.map(Math.sign));
      }),
    );
  });

  test('merge refuses a filter whose buffer was transferred, and keeps its own keys', () => {
    const ours = CountingBloomFilter.create({ counterCount: 64, hashCount: 2, counterBits });
    const theirs = ours.clone();
    ours.add('kept');
    (theirs.counters.buffer as ArrayBuffer).transfer();

    expect(() => ours.merge(theirs)).toThrow(expect.objectContaining({ code: 'filter-moved' }));
    expect(ours.has('kept')).toBe(true);
  });
});
