/** Online backup and restore of Multi-Paxos. */
import { inChunks } from '@dsys/machine-kit';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { afterEach, expect, test } from 'vitest';
import { type MultiPaxosNode, restoreLog } from '../../src/driver/index.ts';
import { openLogBackup, readLogDisk } from '../../src/index.ts';
import { operatorHandler } from '../../src/operator/index.ts';
import { bytesOf, Cluster } from './running.ts';

let cluster = new Cluster();
afterEach(async () => {
  await cluster.close();
  cluster = new Cluster();
});

async function fileOf(node: MultiPaxosNode): Promise<Uint8Array> {
  const backup = await cluster.during(node.backup());
  if (backup.outcome !== 'backed-up') throw new Error(backup.outcome);
  const chunks: Uint8Array[] = [];
  for await (const chunk of backup.bytes) chunks.push(chunk);
  const file = new Uint8Array(Buffer.concat(chunks));
  expect(file.length).toBe(backup.byteLength);
  return file;
}

test('a backup from any node has all chosen commands and restores to a cluster that others can join', async () => {
  await cluster.all();
  const leader = await cluster.leader();
  expect(await cluster.during(leader.backup())).toEqual({ outcome: 'no-snapshot' });
  for (const word of ['one', 'two']) await cluster.during(leader.propose(bytesOf(word)));
  const file = await fileOf(await cluster.follower());
  await cluster.during(leader.propose(bytesOf('too late')));
  for (const node of [...cluster.nodes.values()]) await cluster.stop(node);

  const disk = new MemoryDisk();
  const storage = openMemory(disk);
  const founder = { cluster: 'second', member: { id: 'n7', address: 'n7' } };
  await restoreLog(storage, founder, await openLogBackup(inChunks(file)));
  await storage.close();
  expect(readLogDisk(disk.inspect())).toMatchObject({
    identity: { cluster: 'second', id: 'n7' },
    chosenIndex: 2,
    lastIndex: 2,
    holes: 0,
    members: { voters: [{ id: 'n7' }] },
  });
  cluster.disks.set('n7', disk);
  await cluster.start('restart', 'n7', { cluster: 'second' });
  await cluster.start('join', 'n8', { cluster: 'second' });
  await cluster.change(['n7', 'n8']);
  expect(await cluster.during((await cluster.leader()).propose(bytesOf('three')))).toMatchObject({
    outcome: 'applied',
  });
  await cluster.until(() => cluster.diaries.get('n8')!.lines.length === 3, 'the third word');
  expect(cluster.diaries.get('n8')!.lines).toEqual(['one', 'two', 'three']);
});

test.each([0, 1])('a reader that abandons a backup after %i chunks releases its snapshot', async (count) => {
  const left: string[] = [];
  const storage = openMemory();
  const { snapshots } = storage;
  const read = snapshots.read.bind(snapshots);
  snapshots.read = (name, options) => {
    const chunks = read(name, options)[Symbol.asyncIterator]();
    const end = async () => {
      left.push(name);
      return { done: true, value: undefined } as const;
    };
    return { [Symbol.asyncIterator]: () => ({ next: () => chunks.next(), return: end }) };
  };
  cluster = new Cluster(['n1']);
  const node = await cluster.start('bootstrap', 'n1', { storage });
  await cluster.leader();
  await cluster.during(node.propose(bytesOf('one')));
  const backup = await cluster.during(node.backup());
  if (backup.outcome !== 'backed-up') throw new Error(backup.outcome);
  const chunks = backup.bytes[Symbol.asyncIterator]();
  for (let i = 0; i < count; i++) await chunks.next();
  await chunks.return!();
  expect(left).toHaveLength(1);
});

test('the admin API takes backups and changes the membership', async () => {
  await cluster.all();
  const leader = await cluster.leader();
  await cluster.during(leader.propose(bytesOf('one')));
  const ask = (what: string, body?: object) => {
    const init = body && {
      method: 'POST',
      body: JSON.stringify(body),
      headers: { 'content-type': 'application/json' },
    };
    return cluster.during(operatorHandler(leader, { insecure: true })(new Request(`http://n/${what}`, init)));
  };
  const file = new Uint8Array(await cluster.during((await ask('backup')).arrayBuffer()));
  expect((await openLogBackup(inChunks(file))).snapshot.index).toBe(1);
  const voters = cluster.ids.filter((id) => id !== leader.id).map((id) => ({ id, incarnation: 1, address: id }));
  const stale = await ask('members', { voters, learners: [], from: { voters: [] } });
  expect([stale.status, await stale.json()]).toEqual([409, expect.objectContaining({ outcome: 'members-changed' })]);
  const misspelt = await ask('members', { voters: [{ id: leader.id, incarnaton: 2 }], learners: [] });
  expect([misspelt.status, await misspelt.text()]).toEqual([400, expect.stringContaining('incarnaton')]);
  const done = await ask('members', { voters, learners: [], from: leader.status().members! });
  expect([done.status, await done.json()]).toEqual([200, expect.objectContaining({ outcome: 'changed' })]);
  expect((await ask('cancel', {})).status).toBe(409);
});

test('the members from status() are a valid target', async () => {
  await cluster.all();
  const leader = await cluster.leader();
  expect(await cluster.during(leader.changeMembers(leader.status().members!))).toMatchObject({ outcome: 'changed' });
});

test('a restore rejects an invalid backup, the old cluster name and non-empty storage', async () => {
  await cluster.all();
  await cluster.during((await cluster.leader()).propose(bytesOf('one')));
  const file = await fileOf(await cluster.leader());
  const founder = { cluster: 'second', member: { id: 'n7' } };
  const found = async (bytes: Uint8Array, of = founder) =>
    restoreLog(openMemory(), of, await openLogBackup(inChunks(bytes)));
  const spoiled = file.slice();
  spoiled[spoiled.length - 1]! ^= 1;
  for (const bytes of [file.subarray(0, -1), new Uint8Array([...file, 0]), spoiled, bytesOf('nothing of the kind')])
    await expect(found(bytes)).rejects.toMatchObject({ code: 'paxos-wrong-backup' });
  await expect(found(file, { ...founder, cluster: 'words' })).rejects.toMatchObject({
    code: 'bad-option',
    message: expect.stringContaining('cluster must be different from "words"'),
  });
  const used = openMemory();
  await used.append([bytesOf('a record')]);
  await expect(restoreLog(used, founder, await openLogBackup(inChunks(file)))).rejects.toMatchObject({
    code: 'bad-option',
    message: expect.stringContaining('storage must be empty'),
  });
  const { bytes } = await openLogBackup(inChunks(file));
  await expect(restoreLog(openMemory(), founder, { bytes } as never)).rejects.toMatchObject({ code: 'bad-option' });
});
