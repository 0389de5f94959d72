/** Reads by a lease, and all that ends one. The election timeout is 300 ms, and so is a lease, less a tenth. */
import { expect, test } from 'vitest';
import { Hand } from './harness.js';

/** The leader n1 has a lease from now on. */
function leased(): Hand {
  const hand = new Hand(undefined, { leaseReads: { maxDriftPpm: 100_000 }, reconfigurationDelaySlots: 1 });
  hand.pass(300, 1, []); // Nodes that have just started promise nothing yet.
  hand.elect('n1', ['n2', 'n3']);
  hand.propose('n1', 'a');
  hand.settle();
  hand.wake('n1');
  hand.settle();
  return hand;
}

test('a leader with a lease answers a read at once, and others by one question', () => {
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

test('P13: a leader whose clock has stood still has no lease before a new round is answered', () => {
  const hand = leased();
  hand.endLease('n1');
  const ref = hand.read('n1');
  expect(hand.outcome(ref)).toBeNull();
  hand.settle();
  expect(hand.outcome(ref)).toBe('readable');
  expect(hand.outcome(hand.read('n1'))).toBe('readable');
});

test('P13: an acceptor that starts anew promises nothing while a leader may count on what it heard', () => {
  const hand = leased();
  hand.restart('n3');
  hand.stand('n2'); // too early: n2 has lost patience
  hand.now -= 200;
  hand.deliver({ from: 'n2', to: 'n3', type: 'prepare' });
  hand.flush('n3');
  expect(hand.waiting({ from: 'n3', type: 'promise' })).toEqual([]);
});

test('P13: a lease ends when members change, since none of the new ones was asked', () => {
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
