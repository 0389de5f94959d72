/** Operators who change the members of registers: changes that can't be, are asked for twice, or lose their node. */
import { expect, test } from 'vitest';
import { begun, eraOf, NEW, OLD, until } from './members-harness.js';

test('a change to members that could not decide does not begin', () => {
  const hand = begun({ requestTimeoutMs: 1_000 });
  const among = ['n1', 'n2'];
  const ref = hand.change('n1', ['n1', 'n3']);
  for (let i = 0; i < 10; i++) {
    hand.settle(among);
    hand.wake('n1');
  }
  expect(hand.outcome(ref)).toBe('not-caught-up');
  expect(hand.answered('n2', hand.ask('n2', 'append', '2'), among)).toBe('12');
});

test('a damaged disk is not let in', () => {
  const hand = begun({ requestTimeoutMs: 1_000 });
  hand.restart('n4', { resumeAt: 100 });
  hand.settle();
  const ref = hand.change('n1', ['n1', 'n4']);
  for (let i = 0; i < 10; i++) {
    hand.settle();
    hand.wake('n1');
  }
  expect(hand.outcome(ref)).toBe('not-caught-up');
  expect(hand.answered('n2', hand.ask('n2', 'append', '2'))).toBe('12');
});

test('a change for which there is no majority is answered', () => {
  const hand = begun({ requestTimeoutMs: 1_000 });
  const ref = hand.change('n1', ['n1', 'n2', 'n4']);
  hand.settle(['n1', 'n4']);
  for (let i = 0; i < 30; i++) {
    hand.wake('n1');
    hand.settle(['n1', 'n4']);
  }
  expect(hand.outcome(ref)).toBe('unknown');
});

test('an operator who asks again for the change that is under way hears of its end', () => {
  const hand = begun();
  const first = hand.change('n1', NEW);
  const again = hand.change('n1', NEW);
  until(hand, () => eraOf(hand, 'n2') === 2);
  const elsewhere = hand.change('n2', NEW);
  until(hand, () => [first, again, elsewhere].every((ref) => hand.outcome(ref) !== null));
  expect([first, again, elsewhere].map((ref) => hand.outcome(ref))).toEqual(['changed', 'changed', 'changed']);
});

test('a change is ended, though its node has died before anybody heard of the decision', () => {
  const hand = begun();
  hand.change('n1', ['n2', 'n3', 'n4']);
  until(hand, () => ['n2', 'n3'].every((id) => hand.state(id).slots.get('')?.durable.vote));
  expect(eraOf(hand, 'n2')).toBe(1);
  hand.take();
  until(hand, () => eraOf(hand, 'n4') === 3, ['n2', 'n3', 'n4']);
  expect(hand.state('n4').members.voters.map(({ id }) => id)).toEqual(['n2', 'n3', 'n4']);
});

test('a member gets another address', () => {
  const hand = begun();
  const ref = hand.change('n1', OLD, 'now at');
  until(hand, () => hand.outcome(ref) !== null);
  expect(hand.peers.get('n2')).toEqual(['now at n1', 'now at n3']);
});

test('the transport reaches new nodes before they are members, and no more where nothing comes of that', () => {
  const hand = begun({ requestTimeoutMs: 1_000 });
  const ref = hand.change('n1', ['n1', 'n2', 'n4']);
  expect(hand.peers.get('n1')).toEqual(['at n2', 'at n3', 'at n4']);
  expect(hand.answered('n1', ref, OLD)).toBe('not-caught-up');
  expect(hand.peers.get('n1')).toEqual(['at n2', 'at n3']);
});

test('voters that are late with many keys begin with different ones, and don’t refuse each other', () => {
  const hand = begun();
  for (let i = 0; i < 2_000; i++) hand.ask('n1', 'set', '1', `key ${i}`);
  hand.settle();
  hand.change('n1', ['n2', 'n3', 'n4']);
  until(hand, () => ['n2', 'n3'].every((id) => eraOf(hand, id) === 2));
  const [second, third] = ['n2', 'n3'].map((id) => {
    while (hand.state(id).works.size < 100) hand.wake(id);
    return [...hand.state(id).works.keys()];
  });
  // Two random choices of 256 among 2,000 share 33.
  expect(second!.filter((key) => third!.includes(key)).length).toBeLessThan(80);
});
