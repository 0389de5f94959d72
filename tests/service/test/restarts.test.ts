/** A member that starts again on its disk. */
import { readRecord } from '@dsys/core/service/internal';
import { RaftNode } from '@dsys/raft/driver';
import { expect, onTestFinished, test, vi } from 'vitest';
import { refusal, scenario } from './scenario.ts';
import { counter } from './virtual-cluster.ts';

test('a restart with credentials that no member accepts fails, instead of waiting for a leader', async () => {
  const s = await scenario('Raft', { ids: ['n1', 'n2'] });
  s.isolate('n2');
  s.faults.intercept = () => refusal('unauthorized', 'wrong secret');
  await expect(s.run(s.start('n2'))).rejects.toMatchObject({ code: 'wrong-secret' });
});

test('a member that has joined keeps no addresses from its admission for the next start', async () => {
  const s = await scenario('Raft', { ids: ['n1'] });
  await s.run(s.member('n1').members.add('n2', 'n2'));
  await s.run(s.start('n2'));
  expect(await readRecord(s.storage('n2').snapshots)).toMatchObject({ id: 'n2', peers: [] });
});

test('a node that replays a state check before its start has resolved continues afterwards', async () => {
  const stateMachine = { apply: () => [], async *snapshot() {}, async restore() {} };
  const s = await scenario('Raft', { ids: ['n1'], state: undefined, commands: undefined, stateMachine });
  await s.run(s.replica('n1').trySystem({ type: 'check' }));
  const { restart } = RaftNode;
  const slow = vi
    .spyOn(RaftNode, 'restart')
    .mockImplementation((options) =>
      restart(options).finally(() => new Promise<void>((resolve) => s.clock.wakeAfter(1_000, resolve))),
    );
  onTestFinished(() => slow.mockRestore());
  await s.run(s.start('n1'));
  expect(s.health('n1').ready).toBe(true);
});

test('a member whose corrected code replays to the right state is not excluded for its earlier report', async () => {
  const s = await scenario('Raft');
  const add = (state: { count: number }, n: number) => (state.count += n + 5);
  await s.run(s.start('n3', { commands: { ...counter.commands, add } }));
  s.faults.isLost = ({ channel }) => channel === 'repair';
  vi.spyOn(s.storage('n3').snapshots, 'create').mockRejectedValue(new Error('the disk is full'));
  await s.run(s.member('n1').call.add(10));
  await s.until(() => !s.health('n3').ready);
  await s.advance(200);
  const corrected = await s.run(s.start('n3'));
  expect(await s.run(corrected.query.count())).toBe(10);
});
