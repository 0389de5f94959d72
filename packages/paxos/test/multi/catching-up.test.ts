/** Catch-up of followers for which the leader has stale progress. */
import { expect, test } from 'vitest';
import { isBehind } from '../../src/multi/follower.js';
import { Hand } from './harness.js';

/** n1 gets a and b chosen. Then n2 becomes leader, and n3 acknowledges both. */
function succeeded(): Hand {
  const hand = new Hand();
  hand.elect('n1', ['n2', 'n3']);
  for (const word of ['a', 'b']) hand.propose('n1', word);
  hand.settle();
  hand.wake('n1');
  hand.settle();
  hand.elect('n2', ['n1']);
  hand.settle();
  hand.wake('n2');
  hand.settle();
  return hand;
}

test('P18: a follower that lost its chosen index in a restart receives the slots again', () => {
  const hand = succeeded();
  expect(hand.applied('n3')).toEqual(['a', 'b']);
  hand.restart('n3');
  hand.propose('n2', 'c');
  for (const _round of [1, 2, 3]) {
    hand.settle();
    hand.wake('n2');
  }
  expect(hand.applied('n3')).toEqual(['a', 'b', 'c']);
});

test('P14: a delayed response from a lost disk does not count for its replacement', () => {
  const hand = succeeded();
  hand.propose('n2', 'c');
  hand.settle(['n1', 'n2']);
  hand.wake('n2');
  hand.settle();
  hand.wake('n2');
  hand.deliver({ to: 'n3' });
  const [late] = hand.waiting({ from: 'n3', type: 'accepted' });
  hand.lose();
  hand.replaceDisk('n3');
  hand.flush('n3');
  hand.wake('n2');
  hand.deliver({ to: 'n3' });
  hand.flush('n3');
  hand.deliver({ from: 'n3' });
  hand.deliverOne(late!);
  for (const _round of [1, 2, 3]) {
    hand.settle();
    hand.wake('n2');
  }
  expect(hand.applied('n3')).toEqual(['a', 'b', 'c']);
});

test('P14: a delayed read index for a lost disk does not complete reads on its replacement', () => {
  const hand = succeeded();
  hand.read('n3');
  hand.deliver({ from: 'n3', type: 'readIndex' });
  hand.deliver({ to: 'n1' });
  hand.deliver({ from: 'n1' });
  const [late] = hand.waiting({ to: 'n3', type: 'readable' });
  hand.lose();
  hand.replaceDisk('n3');
  for (const _round of [1, 2, 3]) {
    hand.settle();
    hand.wake('n2');
  }
  expect(hand.applied('n3')).toEqual(['a', 'b']);
  hand.propose('n2', 'c');
  hand.settle(['n1', 'n2']);
  expect(hand.applied('n2')).toEqual(['a', 'b', 'c']);
  const read = hand.read('n3');
  hand.deliverOne(late!);
  expect(hand.outcome(read)).toBeNull();
});

test('a follower that reads continuously does not starve when latency exceeds its retry interval', () => {
  const hand = succeeded();
  const read = hand.read('n3');
  for (let turn = 0; turn < 25; turn++) {
    hand.pass(20, 40);
    hand.read('n3');
  }
  expect(hand.outcome(read)).toBe('readable');
});

test('G5: a follower detects that it is missing chosen slots', () => {
  const hand = succeeded();
  hand.propose('n2', 'c');
  hand.settle(['n1', 'n2']);
  hand.restart('n3');
  hand.wake('n2');
  hand.deliver({ from: 'n2', to: 'n3' });
  expect([hand.state('n3').leader, isBehind(hand.state('n3'))]).toEqual(['n2', true]);
  for (const _round of [1, 2]) {
    hand.settle();
    hand.wake('n2');
  }
  expect(isBehind(hand.state('n3'))).toBe(false);
});
