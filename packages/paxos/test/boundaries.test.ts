/** Size limits and orderings that the protocols share, at their boundaries. */
import { expect, test } from 'vitest';
import { fastQuorumSizes } from '../src/index.ts';
import { checkInstance } from '../src/instance.ts';
import { withEntry } from '../src/single/state.ts';

const idsOf = (length: number): string[] => Array.from({ length }, (_, i) => `n${i}`);

test('fast quorum sizes are defined for up to 1,000 acceptors', () => {
  expect(fastQuorumSizes(1_000)).toEqual({ classic: 501, fast: 750 });
  expect(() => fastQuorumSizes(1_001)).toThrow(RangeError);
});

test('an instance may have up to 1,000 acceptors', () => {
  expect(checkInstance({ name: 'test', acceptors: idsOf(1_000) }).acceptors).toHaveLength(1_000);
  expect(() => checkInstance({ name: 'test', acceptors: idsOf(1_001) })).toThrow(/at most 1000 nodes/);
});

test.each(['abc', 'acb', 'bac', 'cba'])('responses that arrive in the order %s are sorted by sender', (order) => {
  let map: ReadonlyMap<string, number> = new Map();
  for (const id of order) map = withEntry(map, id, 1);
  expect([...map.keys()]).toEqual(['a', 'b', 'c']);
});
