/** Exhaustively checks the correct versions of the small protocols. Their state spaces are too large for `npm test`. */
import { expect, test } from 'vitest';
import { exploreSystem } from './exploring.ts';
import { paxos } from './systems/paxos.ts';
import { register } from './systems/register.ts';

test.each([
  [paxos.name, paxos, 216_081],
  [register.name, register, 89_684],
])('no state of %s violates an invariant with instant flushes', { timeout: 1_200_000 }, (name, system, count) => {
  const began = performance.now();
  const { violation, isComplete, states, levels, sometimes } = exploreSystem(system, { fused: true, maxStates: 1e6 });
  const perSecond = Math.round((states / (performance.now() - began)) * 1_000);
  console.log(`${name}: ${states} states, ${levels} levels, ${perSecond} states a second`);
  expect({ violation, isComplete, states }).toEqual({ violation: null, isComplete: true, states: count });
  for (const [what, times] of Object.entries(sometimes)) expect(times, what).toBeGreaterThan(0);
});
