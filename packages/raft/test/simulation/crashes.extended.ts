/** The seeds that follow the one in `crashes.test.ts`. */
import { describe, expect, test } from 'vitest';
import { crashEverywhere } from './crashes.ts';
import { CLUSTERS } from './seeds.ts';

describe('a crash after each record of every write', () => {
  test.each(CLUSTERS)('%s recover correctly, with three more seeds', (_name, system, run) => {
    let all = 0;
    for (const seed of [2, 3, 4]) {
      const { worlds, wrong } = crashEverywhere(system, run, seed, 3_000_000);
      expect({ seed, wrong }).toEqual({ seed, wrong: null });
      all += worlds;
    }
    expect(all).toBeGreaterThan(90);
  });
});
