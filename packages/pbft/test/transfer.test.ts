/** The state of a checkpoint, fetched from replicas of which one may lie. */
import { expect, test } from 'vitest';
import type { PbftMessage } from '../src/index.js';
import { Hand } from './harness.js';

const FIRST = ['n1', 'n2', 'n3'];
const TIMES = { viewChangeTimeoutMs: 1_000, resendMs: 10 };

/** n4 has missed four requests, and hears from n1 that their state can be had. */
function behind(): Hand {
  const hand = new Hand({ checkpointSlots: 2 }, TIMES);
  hand.order(1, 4, FIRST);
  hand.lose();
  hand.hear({ from: 'n1', to: 'n4', message: { type: 'stable', stable: hand.state('n1').stable! } });
  return hand;
}

test('B13: a state that comes late is not taken for that of a later checkpoint', () => {
  const hand = behind();
  hand.slow.add('n4');
  hand.deliver({ type: 'fetchState' });
  hand.deliver({ type: 'state' });
  hand.order(5, 8, FIRST);
  hand.lose();
  hand.now += 50; // n4 waits for its disk, and takes its source for a silent one.
  hand.hear({ from: 'n2', to: 'n4', message: { type: 'stable', stable: hand.state('n2').stable! } });
  hand.lose();
  hand.finishSnapshots('n4');
  hand.slow.delete('n4');
  hand.flush('n4');
  expect(hand.applied('n4')).toEqual([]);
  hand.pass(20, ['n4', 'n1', 'n2', 'n3']);
  expect(hand.applied('n4')).toEqual(['1', '2', '3', '4', '5', '6', '7', '8']);
});

test('a state that nobody has any more is left for a newer one', () => {
  const hand = behind();
  hand.lose();
  hand.order(5, 12, FIRST);
  hand.lose();
  hand.pass(10);
  expect(hand.applied('n4')).toHaveLength(12);
});

test('a source that names ever newer states, and sends none, is left', () => {
  const hand = behind();
  for (let last = 6; last <= 16; last += 2) {
    hand.order(last - 1, last, FIRST);
    hand.lose();
    hand.hear({ from: 'n1', to: 'n4', message: { type: 'stable', stable: hand.state('n1').stable! } });
    hand.now += 8;
  }
  hand.lose();
  hand.step('n4', { type: 'timeout' });
  expect(hand.waiting({ from: 'n4', type: 'fetchState' }).map(({ to }) => to)).toEqual(['n2']);
});

test('a part that is smaller than it could be is not taken', () => {
  const hand = behind();
  hand.deliver({ type: 'fetchState' });
  const [letter] = hand.waiting({ type: 'state' });
  const message = letter!.message as Extract<PbftMessage, { type: 'state' }>;
  hand.hear({ ...letter!, message: { ...message, bytes: message.bytes.slice(0, 1) } });
  expect(hand.state('n4').receiving).toBeNull();
  hand.hear(letter!);
  hand.flush('n4');
  expect(hand.applied('n4')).toHaveLength(4);
});

test('a replica that asks for many parts at once gets one', () => {
  const hand = behind();
  hand.slow.add('n1');
  for (let offset = 0; offset < 10; offset++)
    hand.hear({ from: 'n4', to: 'n1', message: { type: 'fetchState', sequence: 4, offset } });
  expect(hand.state('n1').reads).toHaveLength(1);
});

test('a state that takes longer to fetch than a checkpoint lasts arrives all the same, and one snapshot is kept for it', () => {
  const hand = new Hand({ checkpointSlots: 2, requestBytes: 1 << 20 }, TIMES);
  let asked = 0;
  const order = (count: number, length: number, ids: readonly string[]) => {
    for (let i = 0; i < count; i++) {
      hand.ask('n1', `${++asked}`.padEnd(length), { timestamp: asked });
      hand.settle(ids);
    }
  };
  order(4, 300_000, FIRST); // five parts
  hand.lose();
  hand.held.add('state');
  for (let round = 0; round < 12; round++) {
    order(2, 1, hand.cluster.ids); // the next checkpoint
    hand.pass(1);
    hand.deliver({ type: 'state' }); // one part
  }
  expect(hand.applied('n4')).toHaveLength(asked);
  hand.held.clear();
  hand.pass(20);
  for (const id of hand.cluster.ids) expect(hand.snapshots(id)).toHaveLength(1);
});
