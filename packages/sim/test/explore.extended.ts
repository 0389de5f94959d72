/** Model checks simulated clusters with `@dsys/check`. */
import { describe, expect, test } from 'vitest';
import { replay } from '../src/index.ts';
import { exploreSystem } from './exploring.ts';
import { lock, lockByClock } from './systems/lock.ts';
import { paxosWithoutPromise } from './systems/paxos.ts';
import { primaryBackup, primaryBackupHasty } from './systems/primary-backup.ts';
import { registerWithoutOverlap } from './systems/register.ts';
import { twoPhase, twoPhaseForgetful } from './systems/two-phase.ts';

describe('exploration', () => {
  test.each([
    [lockByClock.name, lockByClock, 12],
    [primaryBackupHasty.name, primaryBackupHasty, 3],
    [twoPhaseForgetful.name, twoPhaseForgetful, 14],
  ])('refutes %s with a shortest counterexample', (_name, system, steps) => {
    const { violation } = exploreSystem(system, { maxStates: 20_000 });
    expect(violation?.path).toHaveLength(steps);
  });

  test('refutes paxos-without-promise by depth-first search with instant flushes', () => {
    const { violation } = exploreSystem(paxosWithoutPromise, { fused: true, order: 'depth', maxStates: 20_000 });
    expect(violation?.invariant).toBe('one value is chosen');
  });

  test('refutes register-1-2 with instant flushes, because reads are local', () => {
    const { violation } = exploreSystem(registerWithoutOverlap, { fused: true, maxStates: 20_000 });
    expect(violation).toMatchObject({ invariant: 'a later read sees at least as much' });
    expect(violation?.path).toHaveLength(10);
  });

  test('finds no violation in two-phase commit with one crash, or in primary-backup', () => {
    for (const system of [twoPhase, primaryBackup]) {
      const { violation, isComplete, sometimes } = exploreSystem(system, { maxStates: 20_000 });
      expect({ violation, isComplete }).toEqual({ violation: null, isComplete: true });
      for (const [what, count] of Object.entries(sometimes)) expect(count, what).toBeGreaterThan(0);
    }
  });

  test('finds no violation in the lock with instant flushes', () => {
    const { violation, isComplete, states } = exploreSystem(lock, { fused: true, maxStates: 20_000 });
    expect({ violation, isComplete, states }).toEqual({ violation: null, isComplete: true, states: 1_649 });
  });

  test('finds a counterexample that replays without a budget', () => {
    const path = exploreSystem(primaryBackupHasty, { maxStates: 20_000 }).violation!.path;
    const actions = path.map((id) => [0, id] as const);
    expect(replay(primaryBackupHasty, { options: { fused: false, clocks: {} }, actions }).violation).not.toBeNull();
  });
});
