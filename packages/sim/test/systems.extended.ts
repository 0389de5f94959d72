import { describe, expect, test } from 'vitest';
import { replay, type SimulationResult, shrink, simulate } from '../src/index.ts';
import { allHold, seeds } from './seeds.ts';
import { BROKEN, OPTIONS, RIGHT } from './systems/all.ts';

describe('small protocols', () => {
  test.each(RIGHT.map((system) => [system.name, system] as const))('%s passes and recovers', (_name, system) => {
    const sums: Record<string, number> = {};
    for (const { sometimes, acknowledgedAfterRecovery, end } of allHold(system, OPTIONS, seeds(1, 4))) {
      expect({ end, isUp: acknowledgedAfterRecovery > 0 }).toEqual({ end: 'peace', isUp: true });
      for (const [what, count] of Object.entries(sometimes)) sums[what] = (sums[what] ?? 0) + count;
    }
    if (process.env['DSYS_SEED'] === undefined)
      for (const [what, count] of Object.entries(sums)) expect(count, what).toBeGreaterThan(0);
  });

  test.each(BROKEN.map((system) => [system.name, system] as const))(
    'the bug in %s is found and shrunk to at most 20 decisions that replay',
    (_name, system) => {
      let found: SimulationResult | null = null;
      for (let seed = 1; seed <= 40 && found === null; seed++) {
        const result = simulate(system, { ...OPTIONS, seed, record: true });
        if (result.violation !== null) found = result;
      }
      expect(found, 'no seed found it').not.toBeNull();
      const run = shrink(system, found!);
      expect(run.actions.length).toBeLessThanOrEqual(20);
      expect(run.violation?.invariant).toBe(found!.violation!.invariant);
      expect(replay(system, run, { strict: true }).violation).toEqual(run.violation);
    },
  );
});
