/** Extends `accuracy.test.ts` with more and larger filters, and prints the measurements. */
import { describe, expect, test } from 'vitest';
import { ScalableBloomFilter } from '../src/index.ts';
import { measuredRate } from './accuracy.ts';
import { randomHashes, scale } from './support.ts';

describe.each(['split-block', 'classic'] as const)('the rate of %s', (layout) => {
  test.each([
    [0.3, 1000, 50, 10_000],
    [0.1, 10_000, 50, 20_000],
    [0.01, 10_000, 50, 100_000],
    [0.001, 10_000, 50, 200_000],
    [0.0001, 10_000, 20, 500_000],
    [0.01, 1_000_000, 2, 1_000_000],
  ])('is within 3 sigma of the requested %f with %d items', (falsePositiveRate, expected, trials, probes) => {
    const measured = measuredRate({ expected, falsePositiveRate, layout }, trials * scale, probes);
    console.log(
      `${layout} ${falsePositiveRate}: ${measured.wrong} wrong answers for ${measured.expected.toFixed(0)}, ${measured.sigmas.toFixed(2)} sigma`,
    );
    expect(Math.abs(measured.sigmas)).toBeLessThan(3);
  });
});

test('a scalable filter keeps its rate of 1 % while growing from 1,000 to 300,000 items', () => {
  const filter = ScalableBloomFilter.create({ falsePositiveRate: 0.01, initialCapacity: 1000 });
  filter.addMany(randomHashes(300_000, 7n));
  const wrong = filter.hasMany(randomHashes(300_000, 1n << 62n)).reduce((sum, yes) => sum + yes, 0);
  console.log(`scalable 0.01: ${wrong} wrong answers of 300,000 in ${filter.layerCount} layers`);
  expect(wrong).toBeLessThan(3000 + 164);
});
