/** Model-checks the smallest clusters exhaustively, and finds shortest counterexamples for injected bugs. */
import { describe, expect, test } from 'vitest';
import { careless, forgetful, hasty, lax } from '../../sim/variants.ts';
import { exploreSpace } from './exploring.ts';
import { expectNothingIn, expectTheSameWithDeadLetters, THREE, TWO } from './exploring-all.ts';
import { bringToFigure8 } from './exploring-figure8.ts';

describe('exploration of the real core', () => {
  test('finds no violation with two nodes, one term, one command and one crash, under symmetry reduction', () =>
    expectNothingIn({ ...TWO, fused: true }, 100));

  test('finds no violation in the same space if the first leader assigns a cluster UID', () => {
    // Each node has its own cluster UID, so the nodes are not symmetric.
    const found = exploreSpace({ ...TWO, fused: true, hasUid: true, keepsNames: true });
    expect(found).toMatchObject({ violation: null, isComplete: true });
    expect(found.sometimes['a command is committed']).toBeGreaterThan(0);
  });

  test('pruning irrelevant frames does not change the reachable node states', () =>
    expectTheSameWithDeadLetters({ ...TWO, fused: true }));

  test.each([
    ['sent before it is durable', hasty, false],
    ['forgotten', forgetful, true],
  ])('finds a shortest counterexample for a vote that is %s', (_what, protocol, fused) => {
    const { violation } = exploreSpace({
      nodes: 3,
      terms: 1,
      entries: 0,
      crashes: 1,
      fused,
      protocol,
      maxStates: 20_000,
    });
    expect(violation?.invariant).toBe('at most one leader is elected in a term');
    expect(violation?.path).toHaveLength(7);
    expect(violation?.path.filter((action) => action.startsWith('crash'))).toHaveLength(1);
  });

  test('finds a counterexample for a leader whose quorum is one node short (R12)', () => {
    const { violation } = exploreSpace({ ...THREE, entries: 0, protocol: lax });
    expect(violation?.detail).toMatch(/is committed, and durable on 1 of 3/);
    expect(violation?.path).toHaveLength(3);
  });

  test('finds a counterexample for committing an earlier term’s entry by counting replicas, from Figure 8 (R2)', () => {
    const { violation } = exploreSpace({
      nodes: 3,
      terms: 2,
      entries: 0,
      fused: true,
      oneByOne: true,
      after: bringToFigure8,
      protocol: careless,
      maxStates: 20_000,
    });
    expect(violation?.detail).toMatch(/leads in term 5 without entry 2 of term 2, committed in term 4/);
    expect(violation?.path).toHaveLength(11);
  });
});
