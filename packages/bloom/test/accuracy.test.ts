/** Rates within 3 sigma of theory, by fixed seeds; `accuracy.long.ts` has more of it. */
import { describe, expect, test } from 'vitest';
import { BloomFilter } from '../src/index.ts';
import { measuredRate } from './accuracy.ts';
import { randomHashes } from './support.ts';

describe.each(['split-block', 'classic'] as const)('the rate of %s', (layout) => {
  test.each([
    [0.1, 2_000],
    [0.01, 10_000],
    [0.001, 100_000],
  ])('is within 3 sigma of the requested %f', (falsePositiveRate, probes) => {
    const { wrong, expected, sigmas } = measuredRate({ expected: 5000, falsePositiveRate, layout }, 10, probes);
    expect(Math.abs(sigmas), `${wrong} wrong answers for ${expected}`).toBeLessThan(3);
  });

  test('matches the filter’s own estimate, and the count estimate is within 3 sigma', () => {
    for (let trial = 0; trial < 5; trial++) {
      const filter = BloomFilter.forItems({ expected: 5000, falsePositiveRate: 0.01, layout });
      filter.addMany(randomHashes(5000, BigInt(trial) << 40n));
      expect(filter.estimateFalsePositiveRate()).toBeCloseTo(0.01, 2);
      // Linear counting (Whang et al., 1990): relative sigma √(e^t − t − 1) / (t √m) with t set bits asked for a bit.
      const t = (5000 * filter.hashCount) / filter.bitCount;
      const sigma = Math.sqrt(Math.exp(t) - t - 1) / (t * Math.sqrt(filter.bitCount));
      expect(Math.abs(filter.estimateCount() / 5000 - 1)).toBeLessThan(3 * sigma);
    }
  });
});

test('a filter sized for 1 % by Parquet’s formula has a rate of 1.46 %', () => {
  const n = 20_000;
  const bitCount = 256 * Math.ceil((9.6815 * n) / 256);
  let wrong = 0;
  for (let trial = 0; trial < 5; trial++) {
    const filter = BloomFilter.create({ layout: 'split-block', bitCount });
    filter.addMany(randomHashes(n, BigInt(trial) << 40n));
    wrong += filter.hasMany(randomHashes(20_000, 1n << 63n)).reduce((sum, yes) => sum + yes, 0);
  }
  // 1,463 in 100,000, of which 3 sigma are 115.
  expect(Math.abs(wrong - 1463)).toBeLessThan(115);
});
