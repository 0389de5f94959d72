/** Leadership transfer. The election timeout is 300 ms. */
import { expect, test } from 'vitest';
import { Hand } from './harness.js';

/** Leader n1 has a command that n3 has not received. */
function begun(): Hand {
  const hand = new Hand();
  hand.elect('n1', ['n2', 'n3']);
  hand.propose('n1', 'a');
  hand.settle(['n1', 'n2']);
  hand.wake('n1');
  hand.settle(['n1', 'n2']);
  return hand;
}

test('the target campaigns once it has caught up, without an election timeout', () => {
  const hand = begun();
  const ref = hand.transfer('n1', 'n3');
  expect(hand.waiting({ type: 'handOver' })).toEqual([]);
  expect(hand.answers.get(hand.propose('n1', 'b'))).toEqual({ outcome: 'transferring', to: 'n3' });
  expect(hand.answers.get(hand.transfer('n1', 'n2'))).toEqual({ outcome: 'transferring', to: 'n3' });
  hand.wake('n1');
  for (const id of ['n2', 'n3']) {
    hand.deliver({ to: id, type: 'accept' });
    hand.flush(id);
    hand.deliver({ from: id, type: 'accepted' });
  }
  // The target has reported that it is missing the command.
  expect(hand.waiting({ type: 'handOver' })).toEqual([]);
  const before = hand.now;
  hand.settle();
  expect(hand.state('n3').role).toBe('leader');
  expect(hand.now).toBe(before);
  expect(hand.answers.get(ref)).toEqual({ outcome: 'transferred', to: 'n3' });
  hand.propose('n3', 'c');
  hand.settle();
  expect(hand.applied('n3')).toEqual(['a', 'c']);
});

test('the leader remains if the target does not catch up', () => {
  const hand = begun();
  const ref = hand.transfer('n1', 'n3');
  hand.pass(299, 1, ['n1', 'n2']);
  expect(hand.outcome(ref)).toBeNull();
  hand.pass(2, 1, ['n1', 'n2']);
  expect(hand.answers.get(ref)).toEqual({ outcome: 'not-transferred', leader: 'n1' });
  hand.propose('n1', 'b');
  hand.settle(['n1', 'n2']);
  expect(hand.applied('n1')).toEqual(['a', 'b']);
});

test('if the target crashes during the handover, another node is elected and the caller is notified', () => {
  const hand = begun();
  hand.settle();
  hand.wake('n1');
  hand.settle();
  const ref = hand.transfer('n1', 'n3');
  hand.wake('n1');
  hand.lose({ to: 'n3' });
  hand.pass(1_000, 1, ['n1', 'n2']);
  const { leader } = hand.state('n1');
  expect(['n1', 'n2']).toContain(leader);
  expect(hand.outcome(ref)).toBe('not-transferred');
});

test('a delayed duplicate of handOver deposes no leader', () => {
  const hand = begun();
  const ref = hand.transfer('n1', 'n3');
  hand.wake('n1');
  while (hand.waiting({ type: 'handOver', to: 'n3' }).length === 0) {
    hand.flush('n3');
    hand.deliver();
  }
  const [copy] = hand.waiting({ type: 'handOver', to: 'n3' });
  hand.settle();
  expect(hand.outcome(ref)).toBe('transferred');
  const { ballotRound } = hand.state('n3');
  hand.deliverOne(copy!);
  hand.settle();
  expect(hand.state('n3')).toMatchObject({ role: 'leader', ballotRound });
});

test('only a leader can transfer leadership, and only to another voter', () => {
  const hand = begun();
  hand.settle();
  expect(hand.answers.get(hand.transfer('n2', 'n3'))).toEqual({ outcome: 'not-leader', hint: 'n1' });
  expect(hand.answers.get(hand.transfer('n1', 'n1'))).toMatchObject({ outcome: 'refused', reason: 'leads-already' });
  expect(hand.answers.get(hand.transfer('n1', 'n9'))).toMatchObject({ outcome: 'refused', reason: 'unknown-member' });
});
