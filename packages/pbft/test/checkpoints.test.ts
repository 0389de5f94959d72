/** Checkpoints (PBFT §4.3). */
import { expect, test } from 'vitest';
import type { PbftMessage } from '../src/index.js';
import { Hand } from './harness.js';

test('the window stands still while no snapshot can be taken, and moves on afterwards', () => {
  const hand = new Hand({ checkpointSlots: 2 }, { viewChangeTimeoutMs: 100_000, resendMs: 100 });
  for (const id of hand.cluster.ids) hand.full.add(id);
  for (let timestamp = 1; timestamp < 7; timestamp++) {
    hand.ask('n1', `${timestamp}`, { timestamp });
    hand.settle();
  }
  expect(hand.applied('n2')).toHaveLength(4);
  hand.full.clear();
  for (let times = 0; times < 3; times++) {
    for (const id of hand.cluster.ids) hand.wake(id);
    hand.settle();
  }
  expect(hand.state('n2').stable).toMatchObject({ sequence: 4 });
  for (const id of hand.cluster.ids) expect(hand.applied(id)).toHaveLength(6);
});

test('a replica that was away fetches the state, and goes on from there after a restart', () => {
  const hand = new Hand({ checkpointSlots: 2 });
  const ask = (from: number, to: number, ids: readonly string[]) => {
    for (let timestamp = from; timestamp <= to; timestamp++) {
      hand.ask('n1', `${timestamp}`, { timestamp });
      hand.settle(ids);
    }
  };
  ask(1, 7, ['n1', 'n2', 'n3']);
  hand.lose();
  for (let times = 0; times < 12; times++) {
    hand.wake('n4');
    hand.settle();
  }
  expect(hand.applied('n4')).toEqual(['1', '2', '3', '4', '5', '6', '7']);
  hand.restart('n4');
  hand.settle();
  ask(8, 8, hand.cluster.ids);
  expect(hand.applied('n4').slice(-2)).toEqual(['7', '8']);
});

test('a replica that has lost its disk follows, and votes no more', () => {
  const hand = new Hand();
  hand.replace('n4', { incarnation: 2 });
  hand.ask('n1', 'a');
  hand.settle();
  expect(hand.applied('n4')).toEqual(['a']);
  expect(hand.sent.filter(({ from, message }) => from === 'n4' && 'vote' in message)).toEqual([]);
  expect(hand.events('n4')).toMatchObject([{ type: 'abstains', reason: 'replaced' }]);
});

test('a source that sends the state in crumbs is left for another', () => {
  const hand = new Hand({ checkpointSlots: 2 });
  for (let timestamp = 1; timestamp < 3; timestamp++) {
    hand.ask('n1', `${timestamp}`, { timestamp });
    hand.settle(['n1', 'n2', 'n3']);
  }
  hand.lose();
  hand.hear({ from: 'n1', to: 'n4', message: { type: 'stable', stable: hand.state('n1').stable! } });
  hand.deliver({ type: 'fetchState' });
  const [letter] = hand.waiting({ type: 'state' });
  const message = letter!.message as Extract<PbftMessage, { type: 'state' }>;
  hand.lose();
  hand.hear({ ...letter!, message: { ...message, bytes: message.bytes.subarray(0, 1) } });
  expect(hand.state('n4').receiving).toBeNull();
  for (let times = 0; times < 8; times++) {
    hand.wake('n4');
    hand.lose({ from: 'n1' });
    hand.lose({ to: 'n1' });
    hand.settle();
  }
  expect(hand.applied('n4')).toEqual(['1', '2']);
});
