/** State transfer from replicas that may be Byzantine. */
import { expect, test } from 'vitest';
import type { PbftMessage } from '../../src/index.ts';
import { Harness } from '../harness.ts';

const FIRST = ['n1', 'n2', 'n3'];
const TIMES = { viewChangeTimeoutMs: 1_000, resendMs: 10 };

/** n4 has missed four requests, and n1 offers it the snapshot. */
function behind(): Harness {
  const harness = new Harness({ checkpointSlots: 2 }, TIMES);
  harness.order(1, 4, FIRST);
  harness.drop();
  harness.inject({ from: 'n1', to: 'n4', message: { type: 'stable', stable: harness.state('n1').stableCheckpoint! } });
  return harness;
}

test('B13: a late snapshot is not mistaken for the snapshot of a later checkpoint', () => {
  const harness = behind();
  harness.slow.add('n4');
  harness.deliver({ type: 'fetchState' });
  harness.deliver({ type: 'state' });
  harness.order(5, 8, FIRST);
  harness.drop();
  harness.now += 50; // n4 is waiting for its disk, and concludes that its source has stalled.
  harness.inject({ from: 'n2', to: 'n4', message: { type: 'stable', stable: harness.state('n2').stableCheckpoint! } });
  harness.drop();
  harness.node('n4').finishSnapshots();
  harness.slow.delete('n4');
  harness.flush('n4');
  expect(harness.applied('n4')).toEqual([]);
  harness.pass(20, ['n4', 'n1', 'n2', 'n3']);
  expect(harness.applied('n4')).toEqual(['1', '2', '3', '4', '5', '6', '7', '8']);
});

test('a replica switches to a newer snapshot if the requested one is gone', () => {
  const harness = behind();
  harness.drop();
  harness.order(5, 12, FIRST);
  harness.drop();
  harness.pass(10);
  expect(harness.applied('n4')).toHaveLength(12);
});

test('a replica abandons a source that keeps offering newer snapshots but sends none', () => {
  const harness = behind();
  for (let last = 6; last <= 16; last += 2) {
    harness.order(last - 1, last, FIRST);
    harness.drop();
    harness.inject({
      from: 'n1',
      to: 'n4',
      message: { type: 'stable', stable: harness.state('n1').stableCheckpoint! },
    });
    harness.now += 8;
  }
  harness.drop();
  harness.step('n4', { type: 'timeout' });
  expect(harness.waiting({ from: 'n4', type: 'fetchState' }).map(({ to }) => to)).toEqual(['n2']);
});

test('an undersized chunk is rejected', () => {
  const harness = behind();
  harness.deliver({ type: 'fetchState' });
  const [envelope] = harness.waiting({ type: 'state' });
  const message = envelope!.message as Extract<PbftMessage, { type: 'state' }>;
  harness.inject({ ...envelope!, message: { ...message, bytes: message.bytes.slice(0, 1) } });
  expect(harness.state('n4').receiving).toBeNull();
  harness.inject(envelope!);
  harness.flush('n4');
  expect(harness.applied('n4')).toHaveLength(4);
});

test('a replica that requests many chunks at once receives one', () => {
  const harness = behind();
  harness.slow.add('n1');
  for (let offset = 0; offset < 10; offset++)
    harness.inject({ from: 'n4', to: 'n1', message: { type: 'fetchState', sequence: 4, offset } });
  expect(harness.state('n1').chunkReads).toHaveLength(1);
});

test('a state transfer that outlasts a checkpoint interval completes, and the source retains one snapshot for it', {
  tags: 'extended',
}, () => {
  const harness = new Harness({ checkpointSlots: 2, requestBytes: 1 << 20 }, TIMES);
  let asked = 0;
  const order = (count: number, length: number, ids: readonly string[]) => {
    for (let i = 0; i < count; i++) {
      harness.ask('n1', `${++asked}`.padEnd(length), { timestamp: asked });
      harness.settle(ids);
    }
  };
  order(4, 300_000, FIRST); // five chunks
  harness.drop();
  harness.held.add('state');
  for (let round = 0; round < 12; round++) {
    order(2, 1, harness.cluster.ids); // the next checkpoint
    harness.pass(1);
    harness.deliver({ type: 'state' }); // one chunk
  }
  expect(harness.applied('n4')).toHaveLength(asked);
  harness.held.clear();
  harness.pass(20);
  for (const id of harness.cluster.ids) expect(harness.node(id).snapshots.size).toBe(1);
});
