import { expect, test } from 'vitest';
import { CASES, simulate } from './simulation.ts';

const seeds = 10_000 * Number(process.env['DSYS_SCALE'] ?? 1);

test(`${seeds} seeds: no write is lost, every change finishes, and every case occurs`, {
  timeout: seeds * 2_000,
}, () => {
  const counts = new Map(CASES.map((name) => [name, 0]));
  for (let seed = 1_000; seed < 1_000 + seeds; seed++)
    for (const name of simulate(seed)) counts.set(name, counts.get(name) + 1);
  console.log(Array.from(counts, ([name, count]) => `${count} ${name}`).join('\n'));
  expect(CASES.filter((name) => counts.get(name) < seeds / 200)).toEqual([]);
});
