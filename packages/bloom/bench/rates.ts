/**
 * Measures false positive rates at extreme sizes, with random hashes. `--huge` adds a filter of 360 MB.
 *
 *     node bench/rates.ts [--huge]
 */
import { randomFillSync } from 'node:crypto';
import { BloomFilter } from '../src/filter/bloom-filter.ts';
import { realRate } from '../src/filter/rate-check.ts';
import { type BloomLayout, planBloomFilter } from '../src/filter/sizing.ts';
import { isIn } from '../src/layouts/dispatch.ts';

const random = new Int32Array(2 ** 14);

function forRandomHashes(count: number, use: (low: number, high: number) => void): void {
  for (let left = 2 * count; left > 0; left -= random.length) {
    const lanes = randomFillSync(random.subarray(0, Math.min(left, random.length)));
    for (let i = 0; i < lanes.length; i += 2) use(lanes[i]!, lanes[i + 1]!);
  }
}

function measure(layout: BloomLayout, expected: number, falsePositiveRate: number, filters = 200): void {
  const plan = planBloomFilter({ layout, expected, falsePositiveRate });
  const estimate = realRate(plan, expected);
  const lookups = Math.ceil(Math.min(5_000 / estimate, 1e8) / filters);
  let positives = 0;
  for (let i = 0; i < filters; i++) {
    const words = new Uint32Array(plan.bitCount / 32);
    const filter = new BloomFilter({ ...plan, words });
    forRandomHashes(expected, (low, high) => filter.insertHash(low, high));
    forRandomHashes(lookups, (low, high) => {
      if (isIn(words, plan, low, high)) positives++;
    });
  }
  const times = (rate: number): string => (rate / falsePositiveRate).toFixed(2);
  const measured = `${times(positives / lookups / filters)} times the rate (${positives} positives)`;
  console.log(`${layout}, ${expected} items at ${falsePositiveRate}: ${measured}, estimated ${times(estimate)}`);
}

for (const [expected, rate] of [
  [10, 1e-2],
  [10, 1e-4],
  [30, 1e-4],
  [10, 1e-6],
  [300, 1e-6],
  [3, 1e-8],
] as const)
  measure('classic', expected, rate);
for (const [expected, rate] of [
  [24, 1e-2],
  [15, 1e-3],
  [1_000, 1e-6],
  [1_000, 1e-8],
] as const)
  measure('split-block', expected, rate);
if (process.argv.includes('--huge')) measure('classic', 150_000_000, 1e-4, 1);
