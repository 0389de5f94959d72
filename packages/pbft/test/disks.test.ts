/** Disks that are full, that lose a snapshot, and replicas that start again from what is on them. */
import { expect, test } from 'vitest';
import { findEquivocations, statementsOf } from '../src/index.js';
import { Hand } from './harness.js';

const BACKUPS = ['n2', 'n3', 'n4'];
const TIMES = { viewChangeTimeoutMs: 100, resendMs: 100 };

/** These replicas wait in vain for a request, and go on to the next view without their primary. */
function changeView(hand: Hand, ids: readonly string[], timestamp: number): void {
  for (const id of ids) hand.ask(id, 'x', { timestamp });
  hand.lose();
  for (const id of ids) if (hand.state(id).viewChangeAt !== null) hand.wake(id, hand.state(id).viewChangeAt!);
  hand.lose({ type: 'requests' });
  hand.settle(ids);
}

test('B17: a replica whose snapshot is lost still knows what was settled, fetches the state, and nobody calls it a liar', () => {
  const hand = new Hand({ checkpointSlots: 2 }, TIMES);
  hand.order(1, 4);
  const before = statementsOf(hand.state('n2'));
  hand.loseSnapshots('n4');
  hand.restart('n4');
  hand.lose();
  changeView(hand, BACKUPS, 5);
  expect(hand.state('n2').newView).toMatchObject({ view: 1 });
  expect(findEquivocations(hand.cluster, [...before, ...statementsOf(hand.state('n2'))])).toEqual([]);
  hand.pass(10);
  expect(hand.applied('n4')).toEqual(['1', '2', '3', '4', 'x']);
});

test('a replica whose disk is full asks for another view all the same', () => {
  const hand = new Hand({}, TIMES);
  hand.crowded.add('n4');
  hand.order(1, 1);
  changeView(hand, BACKUPS, 2);
  expect(hand.state('n2')).toMatchObject({ view: 1, isActive: true });
});

test('a checkpoint makes room on a full disk, and keeps how the present view began', () => {
  const hand = new Hand({ checkpointSlots: 2 }, TIMES);
  changeView(hand, BACKUPS, 1);
  hand.settle();
  hand.crowded.add('n4');
  changeView(hand, ['n1', 'n3', 'n4'], 2);
  for (let timestamp = 3; timestamp <= 5; timestamp++) {
    hand.ask('n3', `${timestamp}`, { timestamp });
    hand.settle();
  }
  expect(hand.state('n4').base).not.toBeNull();
  hand.restart('n4');
  expect(hand.state('n4')).toMatchObject({ view: 2, isActive: true });
});
