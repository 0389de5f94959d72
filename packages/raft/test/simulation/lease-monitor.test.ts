/** The simulation's monitor of votes after contact with a leader. */
import { expect, test } from 'vitest';
import { leasesAreKept as monitor } from '../../sim/leases.ts';
import { Harness } from '../harness.ts';

/** Observes n2, which follows n1. `step` first assigns `change` to its state, so that it can vote when a core would not. */
function observeFollower() {
  const harness = new Harness(3);
  harness.elect('n1');

  const violations: string[] = [];
  const report = { broken: (detail: string) => violations.push(detail) };
  let state = monitor.init;
  const step = (now: number, from: string, message: object, change: object = {}) => {
    Object.assign(harness.state('n2'), change);
    const input = { type: 'receive', from, message };
    state = monitor.observe(state, { type: 'stepped', node: 'n2', core: harness.node('n2').core, input, now }, report);
  };
  const vote = (now: number, candidate: string, term: number, transfer = false) =>
    step(now, candidate, { type: 'requestVote', term, transfer }, { term, votedFor: candidate, leader: null });

  return { term: harness.state('n2').term, step, vote, violations };
}

test.each([
  ['its current term', 1, 0],
  ['an earlier term', 0, 1],
])('a vote just after a leader’s message from %s causes %i violations', (_, count, termsAgo) => {
  const { term, step, vote, violations } = observeFollower();
  step(0, 'n1', { type: 'appendEntries', term: term - termsAgo });
  vote(1, 'n3', term + 1);
  expect(violations).toHaveLength(count);
});

test.each([
  ['n3', 0],
  ['n1', 1],
])('after messages from the leaders n1 and n3 in one millisecond, a vote for %s causes %i violations', (id, count) => {
  const { term, step, vote, violations } = observeFollower();
  step(0, 'n1', { type: 'appendEntries', term });
  vote(0, 'n3', term + 1, true);
  step(0, 'n3', { type: 'appendEntries', term: term + 1 }, { leader: 'n3' });
  vote(1, id, term + 2);
  expect(violations).toHaveLength(count);
});
