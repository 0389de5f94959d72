import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { afterEach, expect, test } from 'vitest';
import type { MultiPaxosNodeOptions } from '../../src/driver/index.ts';
import { operatorHandler } from '../../src/operator/index.ts';
import { bytesOf, Cluster, textOf } from './running.ts';

let cluster = new Cluster();
afterEach(async () => {
  await cluster.close();
  cluster = new Cluster();
});

test('a command is applied on all nodes, and every node serves reads', async () => {
  await cluster.all();
  const leader = await cluster.leader();
  const applied = await cluster.during(leader.propose(bytesOf('a')));
  expect(applied).toMatchObject({ outcome: 'applied', index: 1 });
  for (const node of cluster.nodes.values()) {
    expect(await cluster.during(node.read())).toMatchObject({ outcome: 'readable' });
    expect(cluster.diaries.get(node.id)!.lines).toEqual(['a']);
  }
  const follower = await cluster.follower();
  expect(await cluster.during(follower.propose(bytesOf('b')))).toEqual({ outcome: 'not-leader', hint: leader.id });
});

test('a session command is applied once, even if it is retried on another leader', async () => {
  await cluster.all();
  const first = await cluster.leader();
  const opened = await cluster.during(first.openSession());
  if (opened.outcome !== 'opened') throw new Error(opened.outcome);
  const { session } = opened;
  const { bytes } = session.command(bytesOf('once'));
  expect(await cluster.during(first.propose(bytes))).toMatchObject({ outcome: 'applied' }); // Treat this response as lost.
  await cluster.stop(first);
  const second = await cluster.leader();
  const again = await cluster.during(second.propose(bytes, { session }));
  expect(again.outcome === 'applied' && textOf(again.answer)).toBe('1');
  expect(cluster.diaries.get(second.id)!.lines).toEqual(['once']);
});

test('a node that was down receives a snapshot and then the remaining entries', async () => {
  const options = { snapshotAfterBytes: 500 };
  await cluster.all(options);
  const away = await cluster.follower();
  await cluster.stop(away);
  const leader = await cluster.leader();
  const said = Array.from({ length: 60 }, (_, i) => `${i}`);
  for (const word of said) await cluster.during(leader.propose(bytesOf(word)));
  const back = await cluster.start('restart', away.id, options);
  const events: unknown[] = [];
  back.on('snapshot', (event) => events.push(event));
  await cluster.until(() => cluster.diaries.get(away.id)!.lines.length === said.length, 'the whole list');
  expect(cluster.diaries.get(away.id)!.lines).toEqual(said);
  expect(events).toContainEqual(expect.objectContaining({ what: 'installed' }));
});

test('G5: a node is not ready until its state machine has installed a received snapshot', async () => {
  const options = { snapshotAfterBytes: 100 };
  await cluster.all(options);
  const away = await cluster.follower();
  await cluster.stop(away);
  const leader = await cluster.leader();
  for (let i = 0; i < 20; i++) await cluster.during(leader.propose(bytesOf(`${i}`)));
  let finish = () => {};
  const finished = new Promise<void>((resolve) => {
    finish = resolve;
  });
  let isAsked = false;
  const stateMachine: MultiPaxosNodeOptions['stateMachine'] = {
    apply: (entries) => entries.map(() => bytesOf('')),
    async *snapshot() {},
    async restore(chunks) {
      for await (const _chunk of chunks) isAsked = true;
      await finished;
    },
  };
  const back = await cluster.start('restart', away.id, { ...options, stateMachine });
  await cluster.until(() => isAsked, 'the snapshot');
  expect(back.status().leader).toBe(leader.id);
  expect(back.health()).toMatchObject({ live: true, ready: false, reasons: [{ code: 'lagging' }] });
  finish();
  await cluster.until(() => back.health().ready, 'readiness');
});

test('the cluster resumes after all nodes restart', async () => {
  await cluster.all();
  await cluster.during((await cluster.leader()).propose(bytesOf('a')));
  for (const node of [...cluster.nodes.values()]) await cluster.stop(node);
  for (const id of cluster.ids) await cluster.start('restart', id);
  const leader = await cluster.leader();
  expect(await cluster.during(leader.propose(bytesOf('b')))).toMatchObject({ outcome: 'applied', index: 2 });
  expect(cluster.diaries.get(leader.id)!.lines).toEqual(['a', 'b']);
});

test('a missing snapshot file fails the restart, which succeeds once the file is restored', async () => {
  await cluster.all();
  await cluster.during((await cluster.leader()).propose(bytesOf('one')));
  const node = await cluster.follower();
  await cluster.until(() => node.status().appliedIndex === 1);
  node.takeSnapshot();
  await cluster.until(() => node.status().snapshotIndex === 1);
  await cluster.stop(node);
  const whole = cluster.disks.get(node.id)!.clone();
  const storage = openMemory(cluster.disks.get(node.id)!);
  for (const { name } of await storage.snapshots.list()) await storage.snapshots.remove(name);
  await storage.close();
  await expect(cluster.start('restart', node.id)).rejects.toMatchObject({
    code: 'lost-votes',
    message: expect.stringMatching(/snapshot "taken-1-.*" is missing or corrupted/),
  });
  cluster.disks.set(node.id, whole);
  await cluster.start('restart', node.id);
  await cluster.until(() => cluster.diaries.get(node.id)!.lines.length === 1);
});

test('with flexible quorums, four nodes replicate with two and elect with three', async () => {
  cluster = new Cluster(['n1', 'n2', 'n3', 'n4']);
  const counted = (needed: number) => ({ kind: 'counted', members: cluster.ids, needed }) as const;
  await cluster.all({ quorums: { phase1: counted(3), phase2: counted(2) } });
  const leader = await cluster.leader();
  await cluster.stop(await cluster.follower());
  await cluster.stop(await cluster.follower());
  expect(await cluster.during(leader.propose(bytesOf('a')))).toMatchObject({ outcome: 'applied' });
  await cluster.stop(leader);
  const [last] = cluster.nodes.values();
  await cluster.until(() => last!.status().leader === null, 'the silence');
  expect(await cluster.during(last!.propose(bytesOf('b')))).toEqual({ outcome: 'not-leader', hint: null });
  expect(last!.health()).toMatchObject({ live: true, ready: false, reasons: [{ code: 'no-leader' }] });
});

test('P14: a node on a replacement disk follows the leader, but its votes do not count', async () => {
  await cluster.all();
  const lost = await cluster.follower();
  await cluster.stop(lost);
  cluster.disks.delete(lost.id);
  const back = await cluster.start('join', lost.id, { incarnation: 2 });
  const leader = await cluster.leader();
  await cluster.during(leader.propose(bytesOf('a')));
  await cluster.until(() => cluster.diaries.get(lost.id)!.lines.length === 1, 'the command');
  const other = [...cluster.nodes.values()].find((node) => node !== leader && node !== back)!;
  await cluster.stop(other);
  const answer = leader.propose(bytesOf('b'));
  await cluster.until(() => leader.status().leader === null, 'the end of the leadership');
  expect(leader.status().chosenIndex).toBe(1);
  await cluster.start('restart', other.id);
  expect(await cluster.during(answer)).toMatchObject({ outcome: 'applied', index: 2 });
});

test('invalid options and foreign storage are rejected with specific errors', async () => {
  await cluster.all();
  await cluster.leader();
  for (const node of [...cluster.nodes.values()]) await cluster.stop(node);
  cluster.disks.delete('n2');
  for (const [members, text] of [
    [[], /members must be a list that includes this node \(n1\)/],
    [[{ id: 'n2' }], /members must be a list that includes this node \(n1\)/],
    [[{ id: 'n1', incarnation: 2 }], /incarnation must be 2, to match/],
    [[{ id: 'n1' }, { id: 'n1' }], /members must be a list that has each node once/],
  ] as const)
    await expect(cluster.start('bootstrap', 'n1', { members })).rejects.toMatchObject({
      code: 'bad-option',
      message: expect.stringMatching(text),
    });
  const refusals: [overrides: object, code: string, text: RegExp][] = [
    [{ cluster: '' }, 'bad-option', /cluster must be/],
    [{ heartbeatMs: 30 }, 'bad-option', /heartbeatMs must be less than half/],
    [{ commandBytes: -1 }, 'bad-option', /commandBytes must be/],
    [{ electionTimeoutMs: { min: 50 } }, 'bad-option', /electionTimeoutMs\.max must be/],
    [{ incarnation: 2 }, 'wrong-disk', /belongs to node n1/],
  ];
  for (const [overrides, code, text] of refusals)
    await expect(cluster.start('restart', 'n1', overrides), JSON.stringify(overrides)).rejects.toMatchObject({
      code,
      message: expect.stringMatching(text),
    });
  await expect(cluster.start('bootstrap', 'n1')).rejects.toMatchObject({ code: 'already-begun' });
  await expect(cluster.start('restart', 'n2')).rejects.toMatchObject({ code: 'not-begun' });
  const other = openMemory(cluster.disks.get('n2')!);
  await other.append([Uint8Array.of(1, 1, 7)]);
  await other.close();
  await expect(cluster.start('restart', 'n2')).rejects.toMatchObject({
    code: expect.stringMatching(/^decode-/),
    message: expect.stringContaining('This log was not written by a MultiPaxosNode'),
  });
});

test('a command of the advertised maximum size is accepted', async () => {
  cluster = new Cluster(undefined, memoryNetwork({ maxFrameBytes: 5_000 }));
  await cluster.all({ commandBytes: 1 << 20 });
  const leader = await cluster.leader();
  const refused = await cluster.during(leader.propose(new Uint8Array(5_000)));
  const most = refused.outcome === 'too-large' ? refused.commandBytes : 0;
  expect(await cluster.during(leader.propose(bytesOf('a'.repeat(most))))).toMatchObject({ outcome: 'applied' });
  expect(await cluster.during(leader.propose(bytesOf('a'.repeat(most + 1))))).toEqual(refused);
});

test('the admin API transfers leadership to the given node', async () => {
  await cluster.all();
  const [leader, follower] = [await cluster.leader(), await cluster.follower()];
  const body = JSON.stringify({ to: follower.id });
  const request = new Request('http://n/transfer', {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body,
  });
  const response = await cluster.during(operatorHandler(leader, { insecure: true })(request));
  expect([response.status, await response.json()]).toEqual([200, { outcome: 'transferred', to: follower.id }]);
  expect(await cluster.leader()).toBe(follower);
});

test('the admin API reports replication progress', async () => {
  await cluster.all();
  const leader = await cluster.leader();
  await cluster.during(leader.propose(bytesOf('a')));
  const ask = async (what: string) =>
    (await operatorHandler(leader, { insecure: true })(new Request(`http://n/${what}`))).json();
  expect(await ask('status')).toMatchObject({
    kind: 'dsys-multi-paxos-status',
    role: 'leader',
    chosenIndex: 1,
    followers: [{ silentMs: expect.any(Number) }, {}],
    health: { ready: true },
  });
  expect(await ask('ready')).toMatchObject({ ready: true });
});
