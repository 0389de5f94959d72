/** Randomized simulation of the ping counter. */
import { expect, test } from 'vitest';
import { range, trySeeds } from './seeds.ts';
import { PingWorld } from './world.ts';

const isOne = process.env['DSYS_SEED'] !== undefined;
const sums: Record<string, number> = {};

// In batches, so that no single test takes long on a busy machine.
test.each([1, 51, 101, 151, 201])(
  'one leader per term, counts are unique and never lost, and the cluster recovers after faults: seeds from %i',
  (first) => {
    for (const [what, count] of Object.entries(trySeeds(range(first, 50)))) sums[what] = (sums[what] ?? 0) + count;
  },
);

test.skipIf(isOne)('every coverage assertion is hit', () => {
  const wanted = 'elected applied unknown not-elected timeout lost repeated crash full hung refused compacted';
  for (const what of wanted.split(' ')) expect(sums[what], what).toBeGreaterThan(100);
});

test('the same seed reproduces the same run', () => {
  const traces = [1, 1, 2].map((seed) => {
    const world = new PingWorld(seed);
    world.run(1_000);
    return world.trace.join('\n');
  });
  expect(traces[1]).toBe(traces[0]);
  expect(traces[2]).not.toBe(traces[0]);
});
