/** Promises with many pages over slow links. */
import { expect, test } from 'vitest';
import { Harness } from './harness.ts';

// The campaign backoff would also end a duel, so each test checks that the first ballot after n1's succeeds.

test('P22: an acceptor does not campaign while a candidate is fetching its pages', () => {
  const harness = new Harness(undefined, { appendBytes: 100 });
  harness.elect('n1', ['n2']);
  for (let i = 0; i < 60; i++) harness.propose('n1', `${i}`);
  harness.settle();
  expect(harness.applied('n1')).toHaveLength(60);
  harness.pass(5_000, 20, ['n2', 'n3']);
  expect([harness.applied('n2').length, harness.applied('n3').length]).toEqual([60, 60]);
  expect(harness.state('n2').promised!.round).toBe(2);
});

test('P22: an acceptor that has sent its last page waits for the pages of other acceptors', () => {
  const members = ['n1', 'n2', 'n3', 'n4', 'n5'];
  const counted = (needed: number) => ({ kind: 'counted', members, needed }) as const;
  const harness = new Harness(members, { appendBytes: 100 }, { phase1: counted(4), phase2: counted(2) });
  harness.elect('n1', members.slice(1));
  for (let i = 0; i < 60; i++) harness.propose('n1', `${i}`);
  harness.settle(['n1', 'n4', 'n5']);
  expect(harness.applied('n1')).toHaveLength(60);
  harness.pass(5_000, 20, ['n2', 'n3', 'n4', 'n5']);
  expect(harness.applied('n2')).toHaveLength(60);
  expect(harness.state('n2').promised!.round).toBe(2);
});
