/**
 * Model-checks the first states of a joint change from two voters to three, which expose a bug in either quorum half.
 * `members.long.ts` goes deeper.
 */
import { expect, test } from 'vitest';
import { exploreMembers } from './exploring-members.ts';

test('R13: no term has two leaders after a crash leaves the joint configuration on only some nodes', () => {
  const { violation, states, sometimes } = exploreMembers({
    from: 'halfway',
    standing: ['n2', 'n3'],
    crashes: 0,
    isQuiet: true,
    maxStates: 1_200,
  });
  expect(violation).toBeNull();
  expect(states).toBeGreaterThanOrEqual(1_200);
  expect(sometimes['a later leader leads']).toBeGreaterThan(100);
});

test('R13: committed entries are durable on a majority of each half throughout a joint change with a crash', () => {
  const { violation, states, sometimes } = exploreMembers({
    from: 'asked',
    standing: ['n3'],
    crashes: 1,
    fused: true,
    isQuiet: true,
    maxStates: 900,
  });
  expect(violation).toBeNull();
  expect(states).toBeGreaterThanOrEqual(900);
  expect(sometimes['the joint configuration is left']).toBeGreaterThan(10);
});
