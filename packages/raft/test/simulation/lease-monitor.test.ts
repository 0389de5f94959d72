/** The simulation's monitor of votes after contact with a leader. */
import { expect, test } from 'vitest';
import { leasesAreKept as monitor } from '../../sim/leases.js';
import { Harness } from '../harness.js';

test.each([
  ['its current term', 1, 0],
  ['an earlier term', 0, 1],
])('a vote just after a leader’s message from %s causes %i violations', (_, count, termsAgo) => {
  const harness = new Harness(3);
  const violations: string[] = [];
  const report = { broken: (detail: string) => violations.push(detail) };
  let state = monitor.init;
  const step = (now: number, from: string, message: object) => {
    const input = { type: 'receive', from, message };
    state = monitor.observe(state, { type: 'stepped', node: 'n2', core: harness.node('n2').core, input, now }, report);
  };

  harness.elect('n1');
  const { term } = harness.state('n2');
  step(0, 'n1', { type: 'appendEntries', term: term - termsAgo });

  // A correct core would refuse this vote in the first case.
  Object.assign(harness.state('n2'), { term: term + 1, votedFor: 'n3', leader: null });
  step(1, 'n3', { type: 'requestVote', term: term + 1 });
  expect(violations).toHaveLength(count);
});
