/** Online backups, and restoring them as a new cluster. */
import { inChunks } from '@dsys/machine-kit';
import { asStateMachine, bytesOf, Diary, text } from '@dsys/machine-kit/diary';
import { type Backup, openBackup, recoverFromSurvivor, WrongBackup, withSessions } from '@dsys/raft';
import { RaftNode, restoreCluster } from '@dsys/raft/driver';
import { MemoryDisk, openMemory, WalError } from '@dsys/wal';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Cluster } from '../running.ts';

let cluster: Cluster;
beforeEach(async () => {
  cluster = await new Cluster().all();
});
afterEach(() => cluster.close());

async function fileOf(node: RaftNode): Promise<Uint8Array> {
  const backup = await cluster.during(node.backup());
  if (backup.outcome !== 'backed-up') throw new Error(backup.outcome);
  const chunks: Uint8Array[] = [];
  for await (const chunk of backup.bytes) chunks.push(chunk);
  const file = new Uint8Array(Buffer.concat(chunks));
  expect(file.length).toBe(backup.byteLength);
  return file;
}

async function readAll(backup: Backup): Promise<string> {
  let all = '';
  for await (const chunk of backup.bytes) all += text(chunk);
  return all;
}

test('a backup from any node has all committed entries and restores as a new cluster', async () => {
  const leader = await cluster.leader();
  for (const word of ['one', 'two']) await cluster.during(leader.propose(bytesOf(word)));
  const file = await fileOf(await cluster.follower());
  await cluster.during(leader.propose(bytesOf('too late')));

  const backup = await openBackup(inChunks(file));
  expect(backup.from.cluster).toBe('diary');
  const member = { id: 'm1', incarnation: 1, address: 'm1' };
  const survived = recoverFromSurvivor(backup.records, { to: { cluster: 'second' }, member });
  expect(survived).toMatchObject({ newlyCommitted: null, wasDamaged: false });
  const disk = new MemoryDisk();
  const storage = openMemory(disk);
  await restoreCluster(storage, survived, backup.bytes);
  await storage.close();

  const diary = new Diary();
  const node = await RaftNode.restart({
    ...cluster.parts('m1'),
    cluster: 'second',
    storage: openMemory(disk),
    stateMachine: withSessions(asStateMachine(diary)),
  });
  cluster.nodes.set('m1', node);
  await cluster.until(() => node.status().role === 'leader');
  expect(await cluster.during(node.propose(bytesOf('three')))).toMatchObject({ outcome: 'applied' });
  expect(diary.lines).toEqual(['one', 'two', 'three']);
});

test('no node starts from a restore that a crash interrupted at any point', async () => {
  const old = new MemoryDisk();
  const node = await cluster.bootstrap('alone', { storage: openMemory(old), members: [{ id: 'alone' }] });
  await cluster.until(() => node.status().role === 'leader');
  await cluster.during(node.propose(bytesOf('one')));
  node.takeSnapshot();
  await cluster.until(() => node.status().snapshotIndex > 0);
  await cluster.during(node.propose(bytesOf('two')));
  await cluster.stop(node);

  const member = { id: 'alone', incarnation: 1, address: '' };
  const survived = recoverFromSurvivor(old.inspect(), { to: { cluster: 'second' }, member });
  const { snapshots } = openMemory(old);
  for (let survivors = 1; survivors <= 3; survivors++) {
    const disk = new MemoryDisk();
    const storage = openMemory(disk);
    storage.hang(1); // The snapshot is written, and the records are in flight.
    const founding = restoreCluster(storage, survived, snapshots.read(survived.snapshot!.name));
    await cluster.pass(1);
    expect(disk.inFlight).toBe(4);
    storage.crash({ survivors });
    await expect(founding).rejects.toMatchObject({ code: 'log-closed' });
    const restarted = cluster.restart('alone', { storage: openMemory(disk), cluster: 'second' });
    await expect(restarted, `${survivors} records`).rejects.toThrow('no identity record');
  }
});

test('a backup reuses a snapshot that is recent enough', async () => {
  const leader = await cluster.leader();
  await cluster.during(leader.propose(bytesOf('one')));
  const taken: string[] = [];
  leader.on('snapshot', ({ what }) => taken.push(what));
  const [first, second] = [await fileOf(leader), await fileOf(leader)];
  expect(Buffer.compare(first, second)).toBe(0);
  expect(taken).toEqual(['taken']);
});

test('a backup that is never read closes its snapshot after a minute', async () => {
  const storage = openMemory();
  const node = await cluster.bootstrap('alone', { storage, members: [{ id: 'alone' }] });
  await cluster.until(() => node.status().role === 'leader');
  let isOpen = false;
  vi.spyOn(storage.snapshots, 'read').mockImplementation(async function* () {
    try {
      isOpen = true;
      yield bytesOf('state');
    } finally {
      isOpen = false;
    }
  });

  await cluster.during(node.backup());
  expect(isOpen).toBe(true);
  cluster.clock.advance(60_000);
  await cluster.clock.settle();
  expect(isOpen).toBe(false);
});

test('a backup returns no-snapshot if the disk is full', async () => {
  const storage = openMemory();
  vi.spyOn(storage.snapshots, 'create').mockRejectedValue(new WalError('log-full', 'no room'));
  const parts = { ...cluster.parts('alone'), cluster: 'alone', members: [{ id: 'alone' }], storage };
  const node = await RaftNode.bootstrap(parts);
  cluster.nodes.set('alone', node);
  await cluster.until(() => node.status().role === 'leader');
  expect(await cluster.during(node.backup())).toEqual({ outcome: 'no-snapshot' });
});

test('an abort resolves immediately during a slow snapshot', async () => {
  let finish = (): void => undefined;
  const stateMachine = {
    ...asStateMachine(new Diary()),
    async *snapshot() {
      await new Promise<void>((resolve) => {
        finish = resolve;
      });
      yield bytesOf('');
    },
  };
  const parts = { ...cluster.parts('alone'), cluster: 'alone', members: [{ id: 'alone' }], stateMachine };
  const node = await RaftNode.bootstrap(parts);
  cluster.nodes.set('alone', node);
  await cluster.until(() => node.status().role === 'leader');
  const controller = new AbortController();
  const backup = node.backup({ signal: controller.signal });
  await cluster.pass(10);
  controller.abort();
  expect(await cluster.during(backup)).toEqual({ outcome: 'unknown' });
  finish();
});

test('a backup fails without a leader, or if the node closes during it', async () => {
  const leader = await cluster.leader();
  await cluster.during(leader.propose(bytesOf('one')));
  const backup = leader.backup();
  await cluster.stop(leader);
  expect(await backup).toMatchObject({ outcome: 'unknown' });
  const [left, last] = [...cluster.nodes.values()];
  await cluster.stop(left!);
  await cluster.until(() => last!.status().leader === null);
  expect((await cluster.during(last!.backup())).outcome).toBe('not-leader');
});

test('a truncated, corrupted, extended or foreign file is rejected by the end of the stream', async () => {
  const leader = await cluster.leader();
  await cluster.during(leader.propose(bytesOf('a word that can be spoilt')));
  const file = await fileOf(leader);
  const reading = async (bytes: Uint8Array) => readAll(await openBackup(inChunks(bytes)));
  expect(await reading(file)).toContain('a word that can be spoilt');
  for (let length = 0; length < file.length; length++)
    await expect(reading(file.subarray(0, length)), `${length} bytes`).rejects.toThrow(WrongBackup);
  for (let at = 0; at < file.length; at++) {
    const spoilt = file.slice();
    spoilt[at]! ^= 0x10;
    await expect(reading(spoilt), `byte ${at}`).rejects.toThrow(WrongBackup);
  }
  await expect(reading(Buffer.concat([file, file]))).rejects.toThrow('it has trailing bytes');
});

test('a rescue backup waits for the entries that are being applied, and can be aborted', async () => {
  const leader = await cluster.leader();
  const { id } = await cluster.follower();
  await cluster.during(cluster.nodes.get(id)!.close());
  const machine = asStateMachine(new Diary());
  let release!: () => void;
  const released = new Promise<void>((resolve) => (release = resolve));
  const apply: typeof machine.apply = (entries) => released.then(() => machine.apply(entries));
  const node = await cluster.restart(id, { stateMachine: withSessions({ ...machine, apply }) });
  const { index } = (await cluster.during(leader.propose(bytesOf('slow')))) as { index: number };
  await cluster.until(() => node.status().lag.entries > 0, 'a pending apply');

  const rescuing = node.rescueBackup();
  const aborted = await cluster.during(node.rescueBackup({ signal: AbortSignal.abort() }));
  release();
  expect(aborted).toEqual({ outcome: 'unknown' });
  const backup = await openBackup(((await cluster.during(rescuing)) as Backup).bytes);
  expect(backup.snapshot.index).toBe(index);
  expect(await readAll(backup)).toContain('slow');
});

test('a node that has applied nothing has no rescue backup', async () => {
  cluster.disks.set('n4', new MemoryDisk());
  const node = await cluster.join('n4');
  expect(await cluster.during(node.rescueBackup())).toMatchObject({ outcome: 'no-state' });
});
