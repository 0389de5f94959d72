import { describe, expect, test } from 'vitest';
import { NO_FAULTS, simulate, simulateSeeds } from '../src/index.ts';
import { simMatchers } from '../src/vitest/index.ts';
import { OPTIONS } from './systems/all.ts';
import { lock, lockByClock } from './systems/lock.ts';

expect.extend(simMatchers);

const BRIEF = { ...OPTIONS, seeds: 3, minimumActivity: { acknowledged: 10, faultKinds: 1 } };

function messageOf(does: () => void): string {
  try {
    does();
  } catch (error) {
    return (error as Error).message;
  }
  throw new Error('it passed');
}

describe('toPassSimulation', () => {
  test('passes for a successful batch or simulation', () => {
    expect(simulateSeeds(lock, BRIEF)).toPassSimulation();
    expect(simulate(lock, { ...OPTIONS, seed: 1 })).toPassSimulation();
  });

  test('fails with the seed, the reproducing call, the shrunk test and the totals', { tags: 'extended' }, () => {
    const result = simulateSeeds(lockByClock, { ...OPTIONS, seeds: 40 });
    const message = messageOf(() => expect(result).toPassSimulation());
    const seed = result.failure!.seed;
    expect(message).toContain(`Seed ${seed} violates the invariant "no older holder writes after a newer one"`);
    expect(message).toContain(`To reproduce: simulate(system, {"scaleUs":100000`);
    expect(message).toContain(`"seed":${seed}})`);
    expect(message).toMatch(/Shrunk to \d+ actions, as a test:\n\nimport { replay } from '@dsys\/sim';/);
    expect(message).toMatch(/^operations {4}\d+ acknowledged/m);
  });

  test('fails for a batch that proves nothing, and reports what is missing', () => {
    const few = simulateSeeds(lock, { ...OPTIONS, seeds: 1 });
    expect(messageOf(() => expect(few).toPassSimulation())).toContain('Inconclusive: every seed was discarded');
    const never = { ...lock, monitors: [{ name: 'm', init: 0, sometimes: ['it snows'], observe: (n: number) => n }] };
    expect(messageOf(() => expect(simulateSeeds(never, BRIEF)).toPassSimulation())).toContain('it snows');
  });

  test('fails for a simulation with a violation or without a completed recovery phase', () => {
    const dark = { ...lock, checkAfterRecovery: () => 'dark' };
    const message = messageOf(() =>
      expect(simulate(dark, { ...OPTIONS, profile: NO_FAULTS, seed: 6 })).toPassSimulation(),
    );
    expect(message).toMatch(
      /^Seed 6 violates the invariant "the system recovers after faults stop"\n {2}dark\nTo shrink the run: shrink\(/,
    );
    const cut = simulate(lock, { ...OPTIONS, seed: 6, maxEvents: 50 });
    expect(messageOf(() => expect(cut).toPassSimulation())).toMatch(/before the recovery phase ended/);
  });

  test('can be negated, and rejects other values', () => {
    expect(simulate(lock, { ...OPTIONS, seed: 6, maxEvents: 50 })).not.toPassSimulation();
    expect(messageOf(() => expect(simulateSeeds(lock, BRIEF)).not.toPassSimulation())).toMatch(/^seeds {9}3/);
    for (const other of [7, null, {}, 'x'])
      expect(() => expect(other).toPassSimulation()).toThrow(
        /^toPassSimulation expects the result of simulate or simulateSeeds/,
      );
  });
});
