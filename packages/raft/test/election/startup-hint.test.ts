/** The start-up hint. The election timeout is 100 ms. */
import { expect, test } from 'vitest';
import type { RaftOptions } from '../../src/index.ts';
import { Harness } from '../harness.ts';

function cluster(options: Partial<RaftOptions> = {}) {
  const harness = new Harness(3, options);
  harness.settle();
  const hint = (id: string, term = harness.state(id).term) => harness.step(id, { type: 'starting', term });
  return { harness, hint, waitMs: (id: string) => harness.deadline(id) - harness.now };
}

test('new members campaign in the order of their IDs, and a repeated hint does not postpone that', () => {
  const { harness, hint, waitMs } = cluster();
  for (const id of harness.ids) hint(id);
  harness.now += 1;
  for (const id of harness.ids) hint(id);
  expect(harness.ids.map(waitMs)).toEqual([3, 7, 11]);
});

test('members that campaign at once do not split the vote', () => {
  const { harness, hint } = cluster();
  for (const id of harness.ids) hint(id);
  harness.now += 30;
  for (const id of harness.ids) harness.wake(id);
  harness.settle();
  expect(harness.state('n1').role).toBe('leader');
});

test('a restarted member neither campaigns nor votes within the minimum timeout, and a later hint repeats a pre-vote', () => {
  const { harness, hint, waitMs } = cluster({ electionTimeoutMs: { min: 100, max: 10_000 } });
  for (const id of ['n2', 'n3']) harness.restart(id);
  for (const id of harness.ids) hint(id);
  expect(harness.ids.map(waitMs)).toEqual([4, 108, 112]);

  harness.now += 99;
  harness.wake('n1');
  harness.settle();
  expect(harness.state('n1').role).toBe('preCandidate');

  harness.now += 1;
  hint('n1');
  harness.settle();
  expect(harness.state('n1').role).toBe('leader');
});

test('a follower of a leader ignores the hint', () => {
  const { harness, hint, waitMs } = cluster({ electionTimeoutMs: { min: 100, max: 10_000 } });
  harness.elect('n1');
  const before = waitMs('n2');
  hint('n2');
  expect(waitMs('n2')).toBe(before);
});

test.each([
  ['without pre-vote', { preVote: false }, undefined],
  ['without check-quorum', { checkQuorum: false }, undefined],
  ['for another term', {}, 0],
])('a hint %s is ignored', (_, options, term) => {
  const { hint, waitMs } = cluster(options);
  hint('n1', term);
  expect(waitMs('n1')).toBe(100);
});
