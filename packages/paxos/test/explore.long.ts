/** Exhaustive model checking of larger instances, with expected state counts. Takes several minutes. */
import { expect, test } from 'vitest';
import { THREE } from '../sim/instance.ts';
import { exploreSpace, type Space, TAKES_OVER } from './exploring.ts';

const APART = { name: 'apart', acceptors: ['a1', 'a2', 'a3'], proposers: ['p1', 'p2'], learners: [] };
const FAST = { ...THREE, fast: true };

const SPACES: readonly (readonly [what: string, states: number, space: Omit<Space, 'maxStates'>])[] = [
  ['two proposers, asynchronous writes', 19_634, { asked: ['n1', 'n2'] }],
  ['two proposers, asynchronous writes, one crash', 125_674, { asked: ['n1', 'n2'], crashes: 1 }],
  ['two proposers separate from three acceptors, asynchronous writes', 45_545, { of: APART, asked: ['p1', 'p2'] }],
  ['a fast round, asynchronous writes', 4_272, { of: FAST, asked: ['n1', 'n2'] }],
  ['a fast round, one crash', 13_612, { of: FAST, asked: ['n1', 'n2'], crashes: 1, fused: true }],
];

test.each(SPACES)('one value in every state: %s', { timeout: 3_600_000 }, (what, states, space) => {
  const began = performance.now();
  const { violation, isComplete, sometimes, ...found } = exploreSpace({ ...space, maxStates: 1_000_000 });
  console.log(`${what}: ${found.states} states in ${Math.round((performance.now() - began) / 1_000)} s`);
  expect({ violation, isComplete, states: found.states }).toEqual({ violation: null, isComplete: true, states });
  // After a collision the coordinator selects the value, so no proposer adopts one.
  for (const [name, count] of Object.entries(sometimes))
    if (space.of !== FAST || name !== TAKES_OVER) expect(count, name).toBeGreaterThan(0);
});
