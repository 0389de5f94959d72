/** CASPaxos membership changes that are invalid, repeated, or lose their coordinator. */
import { expect, test } from 'vitest';
import { begun, eraOf, NEW, OLD, until } from './members-harness.js';

test('a change does not start if the target has no reachable majority', () => {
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

test('a node with corrupted storage is not added', () => {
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

test('a change without a majority times out', () => {
  const hand = begun({ requestTimeoutMs: 1_000 });
  const ref = hand.change('n1', ['n1', 'n2', 'n4']);
  hand.settle(['n1', 'n4']);
  for (let i = 0; i < 30; i++) {
    hand.wake('n1');
    hand.settle(['n1', 'n4']);
  }
  expect(hand.outcome(ref)).toBe('unknown');
});

test('repeating a change that is in progress returns its result', () => {
  const hand = begun();
  const first = hand.change('n1', NEW);
  const again = hand.change('n1', NEW);
  until(hand, () => eraOf(hand, 'n2') === 2);
  const elsewhere = hand.change('n2', NEW);
  until(hand, () => [first, again, elsewhere].every((ref) => hand.outcome(ref) !== null));
  expect([first, again, elsewhere].map((ref) => hand.outcome(ref))).toEqual(['changed', 'changed', 'changed']);
});

test('a change completes although its coordinator crashed before announcing the decision', () => {
  const hand = begun();
  hand.change('n1', ['n2', 'n3', 'n4']);
  until(hand, () => ['n2', 'n3'].every((id) => hand.state(id).slots.get('')?.durable.vote));
  expect(eraOf(hand, 'n2')).toBe(1);
  hand.take();
  until(hand, () => eraOf(hand, 'n4') === 3, ['n2', 'n3', 'n4']);
  expect(hand.state('n4').members.voters.map(({ id }) => id)).toEqual(['n2', 'n3', 'n4']);
});

test('a member’s address can be changed', () => {
  const hand = begun();
  const ref = hand.change('n1', OLD, 'now at');
  until(hand, () => hand.outcome(ref) !== null);
  expect(hand.peers.get('n2')).toEqual(['now at n1', 'now at n3']);
});

test('new nodes become transport peers before they are members, and are removed if the change fails', () => {
  const hand = begun({ requestTimeoutMs: 1_000 });
  const ref = hand.change('n1', ['n1', 'n2', 'n4']);
  expect(hand.peers.get('n1')).toEqual(['at n2', 'at n3', 'at n4']);
  expect(hand.answered('n1', ref, OLD)).toBe('not-caught-up');
  expect(hand.peers.get('n1')).toEqual(['at n2', 'at n3']);
});

test('voters that take over many keys migrate them in different orders, which avoids contention', () => {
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
