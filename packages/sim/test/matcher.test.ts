import { describe, expect, test } from 'vitest';
import { NO_FAULTS, simulate, simulateSeeds } from '../src/index.js';
import { simMatchers } from '../src/vitest/index.js';
import { OPTIONS } from './systems/all.js';
import { lock, lockByClock } from './systems/lock.js';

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

describe('toHoldUp', () => {
  test('passes for a successful batch or simulation', () => {
    expect(simulateSeeds(lock, BRIEF)).toHoldUp();
    expect(simulate(lock, { ...OPTIONS, seed: 1 })).toHoldUp();
  });

  test('fails with the seed, the reproducing call, the shrunk test and the totals', () => {
    const result = simulateSeeds(lockByClock, { ...OPTIONS, seeds: 40 });
    const message = messageOf(() => expect(result).toHoldUp());
    const seed = result.failure!.seed;
    expect(message).toContain(`Seed ${seed}: no older holder writes after a newer one`);
    expect(message).toContain(`Again: simulate(system, {"scaleUs":100000`);
    expect(message).toContain(`"seed":${seed}})`);
    expect(message).toMatch(/Shrunk to \d+ actions, as a test:\n\nimport { replay } from '@dsys\/sim';/);
    expect(message).toMatch(/^operations {4}\d+ acknowledged/m);
  });

  test('fails for a batch that proves nothing, and reports what is missing', () => {
    const few = simulateSeeds(lock, { ...OPTIONS, seeds: 1 });
    expect(messageOf(() => expect(few).toHoldUp())).toContain('Nothing is proven: no seed counts.');
    const never = { ...lock, monitors: [{ name: 'm', init: 0, sometimes: ['it snows'], observe: (n: number) => n }] };
    expect(messageOf(() => expect(simulateSeeds(never, BRIEF)).toHoldUp())).toContain('it snows');
  });

  test('fails for a simulation with a violation or without a completed recovery phase', () => {
    const dark = { ...lock, checkAfterRecovery: () => 'dark' };
    const message = messageOf(() => expect(simulate(dark, { ...OPTIONS, profile: NO_FAULTS, seed: 6 })).toHoldUp());
    expect(message).toMatch(/^Seed 6: it comes right again when faults end\n {2}dark\nTo shrink the run: shrink\(/);
    const cut = simulate(lock, { ...OPTIONS, seed: 6, maxEvents: 50 });
    expect(messageOf(() => expect(cut).toHoldUp())).toMatch(/before the recovery phase ended/);
  });

  test('can be negated, and rejects other values', () => {
    expect(simulate(lock, { ...OPTIONS, seed: 6, maxEvents: 50 })).not.toHoldUp();
    expect(messageOf(() => expect(simulateSeeds(lock, BRIEF)).not.toHoldUp())).toMatch(/^seeds {9}3/);
    for (const other of [7, null, {}, 'x'])
      expect(() => expect(other).toHoldUp()).toThrow(/^toHoldUp expects the result of simulate or simulateSeeds/);
  });
});
