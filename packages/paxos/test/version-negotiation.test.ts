/** Multi-Paxos and CASPaxos use a newer format only while every member reads it, and open each exchange in version 1. */
import { expect, test } from 'vitest';
import { mockCasUpgrade, mockLogUpgrade, needsNewer } from '../src/upgrade-testing.ts';
import { Harness as CasHarness } from './cas/harness.ts';
import { Harness } from './multi/harness.ts';
import { accept, ballotOf, commit, flushed, prepare, receive, sent, THREE } from './multi/scripted.ts';

/** Returns a Multi-Paxos cluster in which these nodes run the newer release, and n1 has chosen a command. */
function upgraded(ids: readonly string[]): Harness {
  const harness = new Harness();
  const { older, newer } = mockLogUpgrade({ cluster: 'test', members: THREE.map((id) => ({ id, address: id })) });
  for (const id of THREE) harness.upgrade(id, ids.includes(id) ? newer : older);
  harness.elect('n1', ['n2', 'n3']);
  commit(harness, ['a']);
  return harness;
}

test.each([
  [['n1', 'n2'], undefined],
  [THREE, 2],
])('with %j upgraded, Multi-Paxos votes have version %j, and heartbeats version 1', (ids, version) => {
  const harness = upgraded(ids);
  harness.propose('n1', 'b');
  const [proposal] = harness.take({ to: 'n2' });
  harness.deliver(proposal!);
  expect([proposal!.message.version, flushed(harness, 'n2')[0]!.version]).toEqual([version, version]);
  expect(needsNewer(harness.node('n2').records)).toBe(version === 2);
  harness.wake('n1');
  expect(sent(harness, { to: 'n2' }).map((message) => message.version)).toEqual([undefined]);
});

test('a Multi-Paxos election uses no version that the candidate or a rejected node may not read', () => {
  const harness = upgraded(THREE);
  harness.campaign('n2');
  expect(sent(harness, { to: 'n3' }).map(({ version }) => version)).toEqual([undefined]);
  for (const reads of [1, 2]) {
    receive(harness, 'n2', 'n3', { ...prepare(ballotOf(1 + reads, 'n2')), reads });
    expect(flushed(harness, 'n3')).toMatchObject([{ type: 'promise', version: reads }]);
  }
  const [refusal] = receive(harness, 'n1', 'n3', accept(ballotOf(1, 'n1'), 2));
  expect([refusal!.type, refusal!.version]).toEqual(['refused', undefined]);
});

test.each([
  [['n1', 'n2'], undefined],
  [THREE, 2],
])('with %j upgraded, a CASPaxos accept has version %j, and a prepare version 1', (ids, version) => {
  const harness = new CasHarness();
  const { older, newer } = mockCasUpgrade({
    cluster: 'test',
    members: THREE.map((id) => ({ id, address: `at ${id}` })),
  });
  for (const id of THREE) harness.upgrade(id, ids.includes(id) ? newer : older);
  harness.done('n1', 'set', '1');
  for (const key of ['a', 'b']) harness.ask('n1', 'set', '2', key);
  expect(harness.take({ to: 'n2' }).map(({ message }) => [message.reads, message.version])).toEqual([
    [2, version],
    [2, undefined],
  ]);
});
