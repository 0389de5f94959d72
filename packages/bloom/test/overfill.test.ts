import { describe, expect, test } from 'vitest';
import { BloomFilter, RotatingBloomFilter } from '../src/index.js';
import { BloomFilter as Lean } from '../src/lean.js';

const FULL = expect.objectContaining({ code: 'filter-full' });
const keys = (count, prefix = 'key') => Array.from({ length: count }, (_, i) => `${prefix}:${i}`);

/** Adds keys until the filter refuses one, and returns their number. */
function fill(filter, limit) {
  for (let i = 0; i < limit; i++) {
    try {
      filter.addIfNew(`key:${i}`);
    } catch (error) {
      expect(error).toEqual(FULL);
      return i;
    }
  }
  return limit;
}

describe.each(['split-block', 'classic'])('a %s filter', (layout) => {
  test.each([
    ['BloomFilter', BloomFilter, 1000],
    ['BloomFilter', BloomFilter, 20_000],
    ['the lean BloomFilter', Lean, 1000],
    ['RotatingBloomFilter', RotatingBloomFilter, 1000],
  ])('of %s refuses addIfNew at a rate between 10 and 25 percent (%#)', (_, kind, expected) => {
    const filter = kind.forItems({ expected, falsePositiveRate: 0.01, layout });
    expect(fill(filter, 5 * expected)).toBeGreaterThan(1.5 * expected);

    const rate = keys(4000, 'other').filter((key) => filter.has(key)).length / 4000;
    expect(rate).toBeGreaterThan(0.1);
    expect(rate).toBeLessThan(0.25);
  });

  test.each([2, 4, 12])('with %i generations refuses addIfNew by the rate of all of them', (generations) => {
    const filter = RotatingBloomFilter.forItems({ expected: 4000, falsePositiveRate: 0.001, generations, layout });
    const parts = filter.toParts().generations.map((generation) => new BloomFilter(generation));
    for (let round = 0; fill(filter, 1) === 1; round++) {
      for (const [i, generation] of parts.entries()) generation.addMany(keys(200, `${round}:${i}`));
    }

    const rate = keys(4000, 'other').filter((key) => filter.has(key)).length / 4000;
    expect(rate).toBeGreaterThan(0.1);
    expect(rate).toBeLessThan(0.25);
  });

  test.each([0.001, 0.01, 0.1])('with 12 generations for a rate of %d takes all expected keys', (falsePositiveRate) => {
    const filter = RotatingBloomFilter.forItems({ expected: 2000, falsePositiveRate, generations: 12, layout });
    for (let i = 0; i < 12; i++) {
      filter.rotate();
      filter.addMany(keys(2000, `${i}`));
    }
    expect(fill(filter, 1)).toBe(1);
  });

  test('for a rate of 10 percent takes all of its expected keys, at any size', () => {
    for (const expected of [1, 7, 40, 43, 85, 128, 300, 1000, 30_000]) {
      expect(fill(Lean.forItems({ expected, falsePositiveRate: 0.1, layout }), expected)).toBe(expected);
    }
  });

  test('that is overfull gives the same verdict after a restore, stays unchanged, and still has add and has', () => {
    const filter = BloomFilter.forItems({ expected: 1000, falsePositiveRate: 0.01, layout });
    filter.addMany(keys(4000));
    const bytes = filter.toBytes();
    for (const each of [filter, BloomFilter.fromBytes(bytes)]) {
      expect(() => each.addIfNew('new')).toThrow(FULL);
      expect(each.toBytes()).toEqual(bytes);
      each.add('new');
      expect(each.has('new')).toBe(true);
    }
  });
});

test.each([0.2, 0.3, 0.38, 0.5, 0.6])(
  'a classic filter for a rate of %d takes all of its expected keys',
  (falsePositiveRate) => {
    expect(fill(Lean.forItems({ expected: 20_000, falsePositiveRate, layout: 'classic' }), 20_000)).toBe(20_000);
  },
);

test('a rotating filter accepts keys again once its overfull generation has expired', () => {
  const filter = RotatingBloomFilter.forItems({ expected: 1000, falsePositiveRate: 0.01 });
  filter.addMany(keys(5000));
  filter.rotate();
  expect(() => filter.addIfNew('new')).toThrow(FULL);
  filter.rotate();
  expect(filter.addIfNew('new')).toBe(true);
});
