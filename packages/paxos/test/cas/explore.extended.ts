/** Exhaustive model checking of one request. Two concurrent ones are in `explore.long.ts`. */
import { expect, test } from 'vitest';
import { exploreSpace } from './exploring.ts';

test('a request and its repeated prepare violate no invariant', () => {
  const asked = [{ node: 'n1', op: { f: 'append', key: 'a', value: 'x' } }] as const;
  const { violation, isComplete, states } = exploreSpace({ asked, retries: true, maxStates: 20_000 });
  expect({ violation, isComplete }).toEqual({ violation: null, isComplete: true });
  expect(states).toBeGreaterThan(50);
});
