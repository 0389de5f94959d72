/** Compares measured false positive rates with the theory in `filter/sizing.ts`, summed over filters with different keys. */
import { BloomFilter, type ItemOptions, planBloomFilter } from '../src/index.ts';
import { randomHashes } from './support.ts';

/** A measurement. `sigmas` is its deviation from theory, in standard deviations. */
export interface Measured {
  readonly wrong: number;
  readonly expected: number;
  readonly sigmas: number;
}

/**
 * Fills `trials` filters to capacity and queries each with `probes` absent keys. The false positives of one filter are
 * correlated, so the variance between filters is measured and added to the sampling variance.
 */
export function measuredRate(options: ItemOptions, trials: number, probes: number): Measured {
  const plan = planBloomFilter(options);
  const counts: number[] = [];
  for (let trial = 0; trial < trials; trial++) {
    const filter = BloomFilter.forItems(options);
    filter.addMany(randomHashes(options.expected, BigInt(trial) << 40n));
    const others = filter.hasMany(randomHashes(probes, (BigInt(trial) << 40n) + (1n << 62n)));
    counts.push(others.reduce((sum, yes) => sum + yes, 0));
  }
  const wrong = counts.reduce((sum, count) => sum + count, 0);
  const expected = trials * probes * plan.falsePositiveRate;
  const mean = wrong / trials;
  const between = counts.reduce((sum, count) => sum + (count - mean) ** 2, 0) / Math.max(trials - 1, 1);
  const sigma = Math.sqrt(trials * Math.max(between, probes * plan.falsePositiveRate));
  return { wrong, expected, sigmas: (wrong - expected) / sigma };
}
