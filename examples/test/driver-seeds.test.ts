import { expect, test } from 'vitest';
import { runSeed, type Sometimes } from './driver-seeds.ts';

const asked = process.env['DSYS_SEED'];
const seeds = asked === undefined ? Array.from({ length: 20 }, (_, i) => i + 1) : [Number(asked)];

test(`no number is issued twice under random faults: seeds ${seeds[0]}..${seeds.at(-1)}`, async () => {
  const total: Sometimes = { counted: 0, unknown: 0, restarts: 0, elections: 0, hangs: 0 };
  for (const seed of seeds) {
    const sometimes = await runSeed(seed);
    for (const key of Object.keys(total) as (keyof Sometimes)[]) total[key] += sometimes[key];
  }
  // Coverage assertions: the runs must have exercised these cases.
  if (asked === undefined) for (const [what, count] of Object.entries(total)) expect(count, what).toBeGreaterThan(20);
});
