/** Lease reads and lease revocation. The election timeout is 300 ms, and a lease lasts 10% less. */
import { expect, test } from 'vitest';
import { Harness } from './harness.ts';
import { storeProbe } from './scripted.ts';

/** Elects n1 and grants it a fresh lease. */
function leased(): Harness {
  const harness = new Harness(undefined, { leaseReads: { maxDriftPpm: 100_000 }, reconfigurationDelaySlots: 1 });
  harness.pass(300, 1, []); // Wait out the startup period in which nodes make no promises.
  harness.elect('n1', ['n2', 'n3']);
  harness.propose('n1', 'a');
  harness.settle();
  harness.wake('n1');
  harness.settle();
  return harness;
}

test('with a lease, the leader reads immediately and followers need one request', () => {
  const harness = leased();
  expect(harness.outcome(harness.read('n1'))).toBe('readable');
  const ref = harness.read('n2');
  harness.deliver({ from: 'n2', type: 'readIndex' });
  harness.deliver({ to: 'n2', type: 'readable' });
  expect(harness.outcome(ref)).toBe('readable');
});

test('P13: a lease ends before another node can be elected', () => {
  const harness = leased();
  harness.now += 265;
  expect(harness.outcome(harness.read('n1'))).toBe('readable');
  harness.now += 10;
  expect(harness.outcome(harness.read('n1'))).toBeNull();
});

test('P13: after a system suspend, a leader has no lease until a new round is acknowledged', () => {
  const harness = leased();
  harness.endLease('n1');
  const ref = harness.read('n1');
  expect(harness.outcome(ref)).toBeNull();
  harness.settle();
  expect(harness.outcome(ref)).toBe('readable');
  expect(harness.outcome(harness.read('n1'))).toBe('readable');
});

test('P13: a restarted acceptor makes no promise while a lease may depend on it', () => {
  const harness = leased();
  harness.restart('n3');
  harness.campaign('n2'); // n2 campaigns prematurely.
  harness.now -= 200;
  harness.deliver({ from: 'n2', to: 'n3', type: 'prepare' });
  harness.flush('n3');
  expect(harness.waiting({ from: 'n3', type: 'promise' })).toEqual([]);
});

test('P13: a reconfiguration revokes the lease, which the new members did not grant', () => {
  const harness = leased();
  const ref = harness.changeMembers('n1', ['n1', 'n2']);
  storeProbe(harness);
  harness.flush('n1');
  harness.deliver({ to: 'n2', type: 'accept' });
  harness.flush('n2');
  harness.deliver({ from: 'n2', type: 'accepted' });
  expect(harness.state('n1').epochs).toHaveLength(2);
  expect(harness.outcome(harness.read('n1'))).toBeNull();
  harness.settle();
  expect(harness.outcome(ref)).toBe('changed');
});
