/** Like `small.extended.ts`, with more state spaces of a few seconds each. */
import { describe, test } from 'vitest';
import { expectNothingIn, expectTheSameWithDeadLetters, THREE, TWO } from './exploring-all.ts';

describe('exploration of the real core', () => {
  test.each([
    ['two nodes, one crash, asynchronous disks', TWO],
    ['three nodes, instant flushes', THREE],
  ])('finds no violation with one term and one command, under symmetry reduction: %s', (_what, space) =>
    expectNothingIn(space, 300),
  );

  test.each([
    ['two nodes, one crash, no command, asynchronous disks', { ...TWO, entries: 0 }],
    ['two nodes, asynchronous disks', { ...TWO, crashes: 0 }],
    ['two nodes, two terms, no command', { ...TWO, terms: 2, crashes: 0, entries: 0, fused: true }],
    ['three nodes, no command', { ...THREE, entries: 0 }],
  ])('pruning irrelevant frames does not change the reachable node states: %s', (_what, space) =>
    expectTheSameWithDeadLetters(space),
  );
});
