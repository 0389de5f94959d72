/** Assertions about whole state spaces: no violations, and sound symmetry reduction and frame pruning. */
import { expect } from 'vitest';
import { symmetricFingerprint } from '../../sim/symmetry.ts';
import { exploreSpace, type Space, textsOf, withDeadLetters } from './exploring.ts';

export const TWO: Space = { nodes: 2, terms: 1, entries: 1, crashes: 1, maxStates: 20_000 };
export const THREE: Space = { nodes: 3, terms: 1, entries: 1, fused: true, maxStates: 20_000 };

/** Asserts that no state violates an invariant, visiting one representative per node permutation. */
export function expectNothingIn(space: Space, atLeast: number): void {
  const few = exploreSpace({ ...space, keepGraph: true });
  expect(few).toMatchObject({ violation: null, isComplete: true });
  expect(few.states).toBeGreaterThan(atLeast);
  for (const what of ['a node leads', 'two nodes stand in one term', 'a command is committed'])
    expect(few.sometimes[what], what).toBeGreaterThan(0);
  const all = exploreSpace({ ...space, keepGraph: true, keepsNames: true });
  expect(all.isComplete).toBe(true);
  expect(textsOf(few, symmetricFingerprint)).toEqual(textsOf(all, symmetricFingerprint));
  expect(few.graph!.states).toHaveLength(textsOf(few, symmetricFingerprint).size);
}

export function expectTheSameWithDeadLetters(space: Space): void {
  const { few, all } = withDeadLetters(space);
  expect(few.texts).toEqual(all.texts);
  expect(few.states).toBeLessThan(0.6 * all.states);
}
