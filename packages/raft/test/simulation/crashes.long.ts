/** Like `crashes.test.ts`, with more and longer runs. */
import { describe, expect, test } from 'vitest';
import { crashEverywhere } from './crashes.ts';
import { CLUSTERS } from './seeds.ts';

const SEEDS = 40 * Number(process.env['DSYS_SCALE'] ?? 1);

describe('a crash after each record of every write', () => {
  test.each(CLUSTERS)('%s recover correctly', { timeout: SEEDS * 20_000 }, (name, system, run) => {
    let all = 0;
    for (let seed = 1_000; seed < 1_000 + SEEDS; seed++) {
      const { worlds, wrong } = crashEverywhere(system, run, seed, 5_000_000);
      expect({ seed, wrong }).toEqual({ seed, wrong: null });
      all += worlds;
    }
    console.log(`${name}: ${all} crash points`);
  });
});
