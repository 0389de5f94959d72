/** Checkpoints (PBFT §4.3). */
import { expect, test } from 'vitest';
import type { PbftMessage } from '../../src/index.ts';
import { Harness } from '../harness.ts';

test('the window stalls while snapshots fail, and advances once they succeed', () => {
  const harness = new Harness({ checkpointSlots: 2 }, { viewChangeTimeoutMs: 100_000, resendMs: 100 });
  for (const id of harness.cluster.ids) harness.node(id).snapshotSpace = 0;
  for (let timestamp = 1; timestamp < 7; timestamp++) {
    harness.ask('n1', `${timestamp}`, { timestamp });
    harness.settle();
  }
  expect(harness.applied('n2')).toHaveLength(4);
  for (const node of harness.nodes.values()) node.snapshotSpace = Number.POSITIVE_INFINITY;
  for (let times = 0; times < 3; times++) {
    for (const id of harness.cluster.ids) harness.wake(id);
    harness.settle();
  }
  expect(harness.state('n2').stableCheckpoint).toMatchObject({ sequence: 4 });
  for (const id of harness.cluster.ids) expect(harness.applied(id)).toHaveLength(6);
});

test('a lagging replica fetches the state and resumes from it after a restart', () => {
  const harness = new Harness({ checkpointSlots: 2 });
  const ask = (from: number, to: number, ids: readonly string[]) => {
    for (let timestamp = from; timestamp <= to; timestamp++) {
      harness.ask('n1', `${timestamp}`, { timestamp });
      harness.settle(ids);
    }
  };
  ask(1, 7, ['n1', 'n2', 'n3']);
  harness.drop();
  for (let times = 0; times < 12; times++) {
    harness.wake('n4');
    harness.settle();
  }
  expect(harness.applied('n4')).toEqual(['1', '2', '3', '4', '5', '6', '7']);
  harness.restart('n4');
  harness.settle();
  ask(8, 8, harness.cluster.ids);
  expect(harness.applied('n4').slice(-2)).toEqual(['7', '8']);
});

test('a replica that has lost its disk catches up but no longer votes', () => {
  const harness = new Harness();
  harness.replace('n4', { incarnation: 2 });
  harness.ask('n1', 'a');
  harness.settle();
  expect(harness.applied('n4')).toEqual(['a']);
  expect(harness.sent.filter(({ from, message }) => from === 'n4' && 'vote' in message)).toEqual([]);
  expect(harness.events('n4')).toMatchObject([{ type: 'abstains', reason: 'replaced' }]);
});

test('a replica switches sources if the state arrives in tiny chunks', () => {
  const harness = new Harness({ checkpointSlots: 2 });
  for (let timestamp = 1; timestamp < 3; timestamp++) {
    harness.ask('n1', `${timestamp}`, { timestamp });
    harness.settle(['n1', 'n2', 'n3']);
  }
  harness.drop();
  harness.inject({ from: 'n1', to: 'n4', message: { type: 'stable', stable: harness.state('n1').stableCheckpoint! } });
  harness.deliver({ type: 'fetchState' });
  const [envelope] = harness.waiting({ type: 'state' });
  const message = envelope!.message as Extract<PbftMessage, { type: 'state' }>;
  harness.drop();
  harness.inject({ ...envelope!, message: { ...message, bytes: message.bytes.subarray(0, 1) } });
  expect(harness.state('n4').receiving).toBeNull();
  for (let times = 0; times < 8; times++) {
    harness.wake('n4');
    harness.drop({ from: 'n1' });
    harness.drop({ to: 'n1' });
    harness.settle();
  }
  expect(harness.applied('n4')).toEqual(['1', '2']);
});
