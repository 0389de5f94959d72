import { beforeAll, describe, expect, test, vi } from 'vitest';
import { BloomFilter, RotatingBloomFilter, ScalableBloomFilter } from '../src/index.ts';
import { BloomFilter as Lean } from '../src/lean.ts';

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

describe('a filter within its capacity never throws', () => {
  const SIZES = [1, 2, 7, 22, 42, 43, 85, 128, 300, 1000, 30_000];
  const LOW_RATES = [1e-9, 0.0001, 0.001, 0.01, 0.05, 0.1];
  /** A classic filter is fullest just below the rates at which it loses a hash: 0.0913, 0.185 and 0.382. */
  const HIGH_RATES = [0.0912, 0.15, 0.1849, 0.25, 0.3819, 0.5, 0.7, 0.9, 0.999999];
  const SHAPES = [
    ...LOW_RATES.map((rate) => ['split-block', rate]),
    ...[...LOW_RATES, ...HIGH_RATES].map((rate) => ['classic', rate]),
  ];
  const KEYS = keys(Math.max(...SIZES));

  beforeAll(() => {
    const warn = vi.spyOn(console, 'warn').mockReturnValue(); // Tiny filters miss their rate.
    return () => warn.mockRestore();
  });

  // Setting a bit never reverses a refusal, so it is enough to test the full filter.
  test.each(SHAPES)('%s, for a rate of %d', (layout, falsePositiveRate) => {
    for (const expected of SIZES) {
      const filter = BloomFilter.forItems({ expected, falsePositiveRate, layout });
      filter.addMany(KEYS.slice(0, expected));
      for (const each of [filter, new Lean(filter.toParts())]) expect(each.addIfNew(KEYS[0])).toBe(false);
    }
  });

  test.each(SHAPES)('%s, for a rate of %d, in all generations and periods', (layout, falsePositiveRate) => {
    for (const generations of [2, 3, 12]) {
      for (const expected of SIZES.slice(0, -1)) {
        const filter = RotatingBloomFilter.forItems({ expected, falsePositiveRate, generations, layout });
        for (let period = 0; period < generations; period++) {
          filter.advanceTo(period);
          filter.addMany(KEYS.slice(period * expected, (period + 1) * expected));
        }
        expect(filter.addIfNew(KEYS[0])).toBe(false);
      }
    }
  });

  test.each([0.01, 0.5, 0.9])('scalable, for a rate of %d', (falsePositiveRate) => {
    expect(fill(ScalableBloomFilter.create({ initialCapacity: 10, falsePositiveRate }), 2000)).toBe(2000);
  });

  test.each([
    ['split-block', 0.01, 6000],
    ['classic', 0.01, 6000],
    ['classic', 0.1, 100],
    ['classic', 0.38, 30],
    ['classic', 0.9, 100_000],
  ])('%s, for a rate of %d and up to %i keys, even if no two keys share a bit', (layout, falsePositiveRate, most) => {
    for (let expected = 1; expected <= most; expected = Math.ceil(1.1 * expected)) {
      const filter = Lean.forItems({ expected, falsePositiveRate, layout });
      const { words, hashCount } = filter;
      for (let bit = 0; bit < hashCount * expected; bit++) words[bit >>> 5] |= 1 << bit;
      expect(fill(filter, 1)).toBe(1);
    }
  });
});

test.each([0.05, 0.15, 0.3])('a classic filter for a rate of %d throws before twice its capacity', (rate) => {
  const filter = Lean.forItems({ expected: 2000, falsePositiveRate: rate, layout: 'classic' });
  expect(fill(filter, 4000)).toBeLessThan(4000);
});

test('a split-block filter for a high rate has the bytes of an overfull one, so both throw', () => {
  const overfull = BloomFilter.forItems({ expected: 1000, falsePositiveRate: 0.01 });
  const full = BloomFilter.forItems({ expected: 3000, falsePositiveRate: 0.42 });
  for (const filter of [overfull, full]) filter.addMany(keys(3000));

  expect(full.toBytes()).toEqual(overfull.toBytes());
  expect(() => full.addIfNew('new')).toThrow(FULL);
});

test('a rotating filter accepts keys again once its overfull generation has expired', () => {
  const filter = RotatingBloomFilter.forItems({ expected: 1000, falsePositiveRate: 0.01 });
  filter.addMany(keys(5000));
  filter.rotate();
  expect(() => filter.addIfNew('new')).toThrow(FULL);
  filter.rotate();
  expect(filter.addIfNew('new')).toBe(true);
});
