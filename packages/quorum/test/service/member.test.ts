/** What a member reports to its application and its peers, and keeps on its disk. */

import { NotInitialized } from '@dsys/core/driver';
import * as shared from '@dsys/core/service/internal';
import { expect, onTestFinished, test, vi } from 'vitest';
import { QuorumNode } from '../../src/driver/quorum-node.ts';
import { failure } from './cluster.ts';
import { scenario } from './scenario.ts';

/** A multiplexed frame starts with the name of its channel. */
const channelOf = (frame: Uint8Array) => new TextDecoder().decode(frame.subarray(0, 12));
const STATUS = { type: 'status' } as const;
const starting = (text: string) => ({
  live: true,
  ready: false,
  reasons: [{ code: 'starting', detail: expect.stringContaining(text) }],
});
const claim = {
  type: 'introduce',
  id: 'n9',
  clusterId: 'other',
  lastIndex: 0,
  members: [{ id: 'n1', address: 'n1' }],
} as const;

test('a new node reports what it waits for, and the members announce each change once', async () => {
  const s = scenario();
  const db = await s.run(s.start('n1', ['n1']));
  const announced: string[] = [];
  db.on('members', (members) => announced.push(members.map(({ state }) => state).join()));
  const recorded = async () => (await shared.readRecord(s.storage('n1').snapshots))!.peers.length;
  const joining = s.start('n2', ['n1', 'n2']);
  await s.advance(1_500);
  expect(s.member('n2').health()).toMatchObject(starting('members.add("n2", "n2")'));
  for (const request of [STATUS, claim]) expect(await s.ask('n2', request)).toMatchObject({ reason: 'unavailable' });
  expect(await s.ask('n1', { type: 'describe' })).toMatchObject({ detail: 'it is a quorum store' });
  expect(await recorded()).toBe(1);

  await s.run(Promise.all([db.members.add('n2', 'n2'), joining]));
  await s.advance(2_000);
  expect([announced, await recorded()]).toEqual([['active,joining', 'active,active'], 0]);
  const files = await s.storage('n1').snapshots.list();
  await s.run(s.crash('n2'));
  await expect(s.run(db.members.remove('n2', { timeoutMs: 1_500 }))).rejects.toMatchObject({ name: 'OutcomeUnknown' });
  expect(await s.storage('n1').snapshots.list()).toEqual(files);
});

test('a member that is down is listed as leaving until its removal has finished', async () => {
  const s = scenario();
  await s.startAll();
  await s.run(s.crash('n3'));
  expect(await s.isPendingAfter(500, s.db('n1').members.remove('n3'))).toBe(true);
  expect(s.states('n1')).toEqual(['n1 active', 'n2 active', 'n3 leaving']);
});

test('no initial member is ready before the first epoch', async () => {
  const s = scenario();
  s.peers.lose(({ frame }) => channelOf(frame).includes('quorum'));
  const started = Promise.all(['n1', 'n2'].map((id, _, ids) => s.start(id, ids)));
  await s.advance(500);
  expect(s.member('n1').health()).toMatchObject(starting('agree on the topology'));
  expect(await s.ask('n1', claim)).toMatchObject({ reason: 'unavailable' });
  s.peers.lose(() => false);
  await s.run(started);
});

test('an aborted start rejects with the reason, and closes the disk', async () => {
  const s = scenario();
  const aborting = new AbortController();
  const started = s.start('n1', ['n1', 'n2'], { signal: aborting.signal });
  await s.advance(100);
  expect(await s.ask('n1', claim)).toMatchObject({ reason: 'unavailable' });
  aborting.abort('enough');
  await expect(s.run(started)).rejects.toBe('enough');
  expect([s.storage('n1').status().state, s.member('n1').health().reasons]).toEqual(['closed', []]);
});

test('a restart with another n fails, and the data stays', async () => {
  const s = scenario();
  await s.run((await s.run(s.start('n1', ['n1']))).put('k', 1));
  await expect(s.run(s.start('n1', ['n1'], { n: 1 }))).rejects.toMatchObject({ code: 'other-ring' });
  expect(await s.run((await s.run(s.start('n1', ['n1']))).get('k'))).toBe(1);
});

test('a sole member that is adding a node only warns of another cluster', async () => {
  const s = scenario();
  const db = await s.run(s.start('n1', ['n1']));
  await s.run(db.members.add('n2', 'n2'));
  expect(await s.ask('n1', claim)).toMatchObject({ type: 'view', isReady: true });
  expect(db.health().warnings.map(({ code }) => code)).toContain('second-cluster');
});

test('a sole member that has just removed its only peer does not stop for another cluster', async () => {
  const s = scenario({ nodeOptions: { requestTimeoutMs: 100 } });
  const db = await s.run(s.start('n1', ['n1']));
  await s.grow('n2');
  await s.run(db.members.remove('n2'));
  expect(await s.ask('n1', claim)).toMatchObject({ type: 'view', isReady: true });
});

test('a sloppy write needs only one replica for its context, and invalid arguments are named', async () => {
  const s = scenario({ nodeOptions: { requestTimeoutMs: 100 } });
  const [db] = await s.startAll(['n1', 'n2']);
  await s.run(db!.put('k', 1));
  expect(await s.run(db!.get('k', { resolve: () => 2 }))).toBe(1);
  await expect(db!.put(7 as never, 1)).rejects.toThrow(/^key must be/);
  await expect(db!.put('k'.repeat(100_000), 1)).rejects.toMatchObject({ option: 'key' });
  await s.run(s.crash('n2'));
  await expect(s.run(db!.put('k', 1, { sloppyQuorum: true }))).rejects.toMatchObject(
    failure('OutcomeUnknown', 'unavailable'),
  );
  await expect(s.run(db!.put('k', 1, { w: 1, sloppyQuorum: 1 as never }))).rejects.toThrow('sloppyQuorum');
});

test('a waiting node asks its peers once per second, and not again right after its discovery', async () => {
  const s = scenario();
  await s.run(s.start('n1', ['n1']));
  const startMs = s.clock.now();
  const times: number[] = [];
  s.peers.lose(({ from, frame }) => {
    if (from === 'n2' && channelOf(frame).includes('requests')) times.push(s.clock.now() - startMs);
    return false;
  });
  const joining = s.start('n2', ['n1', 'n2']);
  await s.clock.settle();
  expect(await s.isPendingAfter(2_500, joining)).toBe(true);
  expect(times.map((ms) => Math.round(ms / 1_000))).toEqual([0, 1, 2]);
});

test.each([
  ['its first write was interrupted', Object.create(NotInitialized.prototype), true, 1],
  ['it is an unfinished restore', Object.create(NotInitialized.prototype), false, 0],
  ['it cannot be read', new Error('unreadable'), true, 0],
])('whether a used disk is initialized again if %s', async (_, error, hasRecord, bootstraps) => {
  const s = scenario();
  await s.run(s.start('n1', ['n1']));
  const { snapshots } = s.storage('n1');
  if (!hasRecord) for (const { name } of await snapshots.list()) await snapshots.remove(name);
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(QuorumNode, 'restart').mockRejectedValue(error);
  const bootstrap = vi.spyOn(QuorumNode, 'bootstrap').mockRejectedValue(error);
  await expect(s.run(s.start('n1', ['n1']))).rejects.toBe(error);
  expect(bootstrap).toHaveBeenCalledTimes(bootstraps);
});
