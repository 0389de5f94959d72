/** Exhaustive model checking of the smallest instances. Larger ones are in `explore.long.ts`. */
import { expect, test } from 'vitest';
import { THREE } from '../sim/instance.ts';
import { selfish } from '../sim/variants.ts';
import { exploreSpace } from './exploring.ts';

const SMALL = { asked: ['n1', 'n2'], fused: true, maxStates: 20_000 };

test('two proposers, three nodes: one value in every state', () => {
  const { violation, isComplete, states, sometimes } = exploreSpace(SMALL);
  expect({ violation, isComplete, states }).toEqual({ violation: null, isComplete: true, states: 977 });
  for (const [what, count] of Object.entries(sometimes)) expect(count, what).toBeGreaterThan(0);
});

test('two nodes with asynchronous disks have one value in every state', () => {
  const of = { ...THREE, acceptors: ['n1', 'n2'] };
  const { violation, isComplete, sometimes } = exploreSpace({ ...SMALL, of, fused: false });
  expect({ violation, isComplete }).toEqual({ violation: null, isComplete: true });
  for (const [what, count] of Object.entries(sometimes)) expect(count, what).toBeGreaterThan(0);
});

test('P1: the model checker finds a shortest counterexample if proposers ignore reported votes', () => {
  const { violation } = exploreSpace({ ...SMALL, protocol: selfish(THREE) });
  expect(violation).toMatchObject({ invariant: 'one value is chosen', detail: 'v1 was chosen, and then v2.' });
  expect(violation?.path).toHaveLength(10);
});
