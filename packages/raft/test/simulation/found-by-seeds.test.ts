/** Regression tests for bugs that randomized simulation found in the core. */
import { expect, test } from 'vitest';
import { Harness } from '../harness.ts';

test('a rejection of entries that the leader has since compacted triggers a snapshot, not a crash', () => {
  const harness = new Harness(3, { keepBytes: 0, snapshotAfterBytes: 200 });
  harness.elect('n1', ['n1', 'n2']);
  harness.propose('n1', 'before');
  harness.settle(['n1', 'n2']);
  harness.restart('n1'); // Otherwise it would remain leader.
  harness.elect('n2', ['n1', 'n2']);
  harness.wake('n2');
  harness.deliver(harness.take('n2', 'n3', 'appendEntries'));
  const refusal = harness.take('n3', 'n2', 'appendEntriesResult');
  expect(refusal.message).toMatchObject({ result: { matched: false } });
  for (let i = 0; i < 20; i++) {
    harness.propose('n2', `after ${i}`);
    harness.settle(['n1', 'n2']);
  }
  harness.step('n2', { type: 'takeSnapshot' });
  harness.settle(['n1', 'n2']);
  const { result } = refusal.message as { result: { rejectedIndex: number } };
  expect(harness.state('n2').log.baseIndex).toBeGreaterThan(result.rejectedIndex);
  harness.deliver(refusal);
  expect(harness.state('n2').progress.get('n3')!.mode).toBe('snapshot');
  harness.settle();
  for (let i = 0; i < 3; i++) harness.heartbeat('n2');
  expect(harness.applied('n3')).toEqual(harness.applied('n2'));
});

test('a leader whose removal is reverted does not wait to catch up with itself', () => {
  const harness = new Harness(4, {}, ['n1', 'n2', 'n3']);
  const voters = (id: string): string =>
    harness
      .state(id)
      .configuration.voters.map((voter) => voter.id)
      .join(' ');
  const next = (): void => {
    const envelope = harness.mail.shift();
    if (envelope !== undefined) harness.deliver(envelope);
    else for (const id of harness.ids) harness.flush(id);
  };
  harness.elect('n1');
  harness.change('n1', 'n2 n4');
  for (let i = 0; i < 90 && harness.state('n4').configuration.outgoing === null; i++) next();
  for (const id of harness.ids) harness.flush(id);
  harness.drop();
  // It is re-elected during joint consensus, and gets a new target before it leaves the joint configuration.
  harness.restart('n1');
  harness.now += 1000;
  harness.wake('n1');
  for (let i = 0; i < 90 && harness.state('n1').role !== 'leader'; i++) next();
  expect(harness.state('n1').configuration.outgoing).not.toBeNull();
  const ref = harness.change('n1', 'n1 n2 n4');
  harness.settle();
  harness.stabilize();
  expect(harness.outcome('n1', ref)).toBe('changed');
  expect(harness.state('n1').role).toBe('leader');
  for (const id of ['n1', 'n2', 'n4']) expect(voters(id), id).toBe('n1 n2 n4');
});

test('R31: a node removed by an entry that only it has still campaigns (thesis §4.2.2)', () => {
  const harness = new Harness(4, {}, ['n1', 'n2']);
  harness.elect('n1');
  harness.change('n1', 'n3 n4');
  // All nodes have the joint configuration. Only n1 has the final one when it crashes.
  for (let i = 0; i < 200 && harness.state('n1').configurations.at(-2)?.configuration.outgoing == null; i++) {
    const envelope = harness.mail.shift();
    if (envelope !== undefined) harness.deliver(envelope);
    else for (const id of harness.ids) harness.flush(id);
  }
  const voters = (id: string): string =>
    harness
      .state(id)
      .configuration.voters.map((voter) => voter.id)
      .join(' ');
  expect(harness.state('n1').configuration.outgoing).toBeNull();
  for (const id of harness.ids) harness.flush(id);
  harness.drop();
  for (const id of harness.ids) harness.restart(id);
  for (const id of ['n2', 'n3', 'n4']) expect(harness.state(id).configuration.outgoing, id).not.toBeNull();
  // Both n1 and n2 must vote, and n1 has the longest log.
  for (const id of ['n2', 'n3', 'n4']) expect(() => harness.elect(id), id).toThrow('not elected');
  harness.now += 1000;
  harness.wake('n1');
  harness.settle(); // It is elected, commits that entry, and transfers leadership.
  for (const id of ['n3', 'n4']) expect(voters(id), id).toBe('n3 n4');
  expect(['n3', 'n4'].filter((id) => harness.state(id).role === 'leader')).toHaveLength(1);
  for (let i = 0; i < 3; i++) harness.wake('n1');
  expect(harness.state('n1').role).toBe('follower');
});

test('R37: a follower receives one snapshot and then entries, even if a newer snapshot is taken during the transfer', () => {
  const harness = new Harness(3, { keepBytes: 0, snapshotAfterBytes: 300, chunkBytes: 40 });
  harness.elect('n1', ['n1', 'n2']);
  for (let i = 0; i < 100; i++) {
    harness.propose('n1', `word${i}`);
    harness.settle(['n1', 'n2']);
  }
  const fed = new Set<number>();
  harness.wake('n1');
  for (let left = 2_000; left > 0 && harness.applied('n3').length < harness.applied('n1').length; left--) {
    const envelope = harness.mail.shift();
    if (envelope === undefined) harness.wake('n1');
    else {
      harness.deliver(envelope);
      if (envelope.message.type === 'installSnapshot') {
        fed.add(envelope.message.snapshot.index);
        harness.propose('n1', 'w'); // No larger than a chunk.
      }
    }
    for (const id of harness.ids) harness.flush(id);
  }
  expect(harness.state('n1').snapshot!.index).toBeGreaterThan([...fed][0]!);
  expect(harness.applied('n3')).toEqual(harness.applied('n1'));
  expect(fed.size).toBe(1);
});
