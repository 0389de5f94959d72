/** Lease reads and lease revocation. The election timeout is 300 ms, and a lease lasts 10% less. */
import { expect, test } from 'vitest';
import { Hand } from './harness.js';

/** Elects n1 and grants it a fresh lease. */
function leased(): Hand {
  const hand = new Hand(undefined, { leaseReads: { maxDriftPpm: 100_000 }, reconfigurationDelaySlots: 1 });
  hand.pass(300, 1, []); // Wait out the startup period in which nodes make no promises.
  hand.elect('n1', ['n2', 'n3']);
  hand.propose('n1', 'a');
  hand.settle();
  hand.wake('n1');
  hand.settle();
  return hand;
}

test('with a lease, the leader reads immediately and followers need one request', () => {
  const hand = leased();
  expect(hand.outcome(hand.read('n1'))).toBe('readable');
  const ref = hand.read('n2');
  hand.deliver({ from: 'n2', type: 'readIndex' });
  hand.deliver({ to: 'n2', type: 'readable' });
  expect(hand.outcome(ref)).toBe('readable');
});

test('P13: a lease ends before another node can be elected', () => {
  const hand = leased();
  hand.now += 265;
  expect(hand.outcome(hand.read('n1'))).toBe('readable');
  hand.now += 10;
  expect(hand.outcome(hand.read('n1'))).toBeNull();
});

test('P13: after a system suspend, a leader has no lease until a new round is acknowledged', () => {
  const hand = leased();
  hand.endLease('n1');
  const ref = hand.read('n1');
  expect(hand.outcome(ref)).toBeNull();
  hand.settle();
  expect(hand.outcome(ref)).toBe('readable');
  expect(hand.outcome(hand.read('n1'))).toBe('readable');
});

test('P13: a restarted acceptor makes no promise while a lease may depend on it', () => {
  const hand = leased();
  hand.restart('n3');
  hand.stand('n2'); // n2 campaigns prematurely.
  hand.now -= 200;
  hand.deliver({ from: 'n2', to: 'n3', type: 'prepare' });
  hand.flush('n3');
  expect(hand.waiting({ from: 'n3', type: 'promise' })).toEqual([]);
});

test('P13: a reconfiguration revokes the lease, which the new members did not grant', () => {
  const hand = leased();
  const ref = hand.changeMembers('n1', ['n1', 'n2']);
  hand.flush('n1');
  hand.deliver({ to: 'n2', type: 'accept' });
  hand.flush('n2');
  hand.deliver({ from: 'n2', type: 'accepted' });
  expect(hand.state('n1').eras).toHaveLength(2);
  expect(hand.outcome(hand.read('n1'))).toBeNull();
  hand.settle();
  expect(hand.outcome(ref)).toBe('changed');
});
