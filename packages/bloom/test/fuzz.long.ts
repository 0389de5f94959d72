import { expect, test } from 'vitest';
import { fuzz } from './fuzz.ts';
import { scale } from './support.ts';

test('a million fuzzed inputs cause no crash, hang or excessive allocation', () => {
  const before = process.memoryUsage().arrayBuffers;
  const { taken } = fuzz(1_000_000 * scale, 2);
  console.log(`${taken} were taken`);
  expect(taken).toBeGreaterThan(10_000 * Math.min(1, scale));
  // Rejected input must not be retained, and small input must not cause a huge allocation.
  expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(2 ** 30);
});
