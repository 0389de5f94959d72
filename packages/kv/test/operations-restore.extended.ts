import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describeWith, ETCD, ETCDCTL, inChunks, newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { testCluster } from '@dsys/raft/service-testing';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { connectKv } from '../src/etcd-client.js';
import { startTestEtcd } from '../src/etcd-server.js';
import { openKv, type RestoreOptions, restoreKv } from '../src/index.js';
import { etcdctl, startEtcd } from './etcd.js';

const folder = newFolder('dsys-kv-restore-');
let directories = 0;
const newDir = () => join(folder, `${++directories}`, 'data');

async function bytesOf(chunks: AsyncIterable<Uint8Array>) {
  const all: Uint8Array[] = [];
  for await (const chunk of chunks) all.push(chunk);
  return Buffer.concat(all);
}

/** The two forms of one store's backup, and the last revision that the store issued afterwards. */
const made = { plain: Buffer.alloc(0), withTrailer: Buffer.alloc(0), lastRevision: 0 };

beforeAll(async () => {
  const etcd = await startTestEtcd();
  const client = await connectKv({ endpoints: etcd.url });
  const { id } = await etcd.member.backend.grantLease(600, 0n);
  await client.put('leased', 'yes', { lease: id });
  await client.put('large', new Uint8Array(300_000).fill(7));
  made.plain = await bytesOf(await etcd.member.backup());
  made.withTrailer = await bytesOf(client.snapshot());
  made.lastRevision = (await client.put('lost', '')).revision;
  await client.close();
  await etcd.close();
});

const restore = (backup: RestoreOptions['backup'], dir: string, changes: Partial<RestoreOptions> = {}) =>
  restoreKv({ backup, dir, name: 'new', id: 'n1', address: '127.0.0.1:7000', ...changes });

async function restored(bytes: Uint8Array, chunkBytes = 65_536) {
  const [dir, address] = [newDir(), `127.0.0.1:${await freePort()}`];
  const result = await restore(inChunks(bytes, chunkBytes), dir, { address });
  async function start() {
    const kv = await openKv({ name: 'new', id: 'n1', dir, members: { n1: address }, log: () => undefined });
    onTestFinished(() => kv.close());
    return kv;
  }
  return { result, start };
}

test.each(['plain', 'withTrailer'] as const)(
  'a %s backup restores keys and leases at a higher revision',
  async (form) => {
    const { result, start } = await restored(made[form], 1_001);
    expect(result).toEqual({ from: { name: 'kv', id: 'local' }, revision: 3, keys: 2, leases: 1 });
    const kv = await start();
    const { revision } = kv.status();
    expect(revision).toBeGreaterThan(made.lastRevision);
    const { entries } = await kv.list({ prefix: '' });
    expect(entries.map(({ key, value, modRevision }) => [key, value.length, modRevision])).toEqual([
      ['large', 300_000, 3],
      ['leased', 3, 2],
    ]);
    expect(await kv.backend.listLeases()).toEqual([entries[1]!.lease]);
    // A watcher of the old cluster must notice that it has missed the rollback.
    const watcher = kv.watch({ prefix: '', fromRevision: made.lastRevision + 1 });
    await expect(watcher[Symbol.asyncIterator]().next()).rejects.toMatchObject({ code: 'compacted' });
    await kv.put('next', '');
    await kv.close();
    expect((await (await start()).get('next'))!.createRevision).toBe(revision + 1);
  },
);

test('fencing tokens keep rising when the same backup is restored twice', async () => {
  const tokens: number[] = [];
  for (let i = 0; i < 2; i++) {
    const kv = await (await restored(made.plain)).start();
    tokens.push((await kv.lock('job')).token);
    await kv.close();
  }
  expect(tokens[1]).toBeGreaterThan(tokens[0]!);
});

const flipped = (bytes: Buffer, at: number) => bytes.with(at, bytes.at(at)! ^ 1);

test.each<[string, () => Uint8Array, string]>([
  ['is empty', () => Buffer.alloc(0), 'it is empty'],
  ['is text', () => Buffer.from('This is not a backup of anything.'), 'does not start with the header'],
  ['ends in its header', () => made.plain.subarray(0, 40), 'it is cut short'],
  ['ends in its snapshot', () => made.withTrailer.subarray(0, 200_000), 'its end is missing'],
  ['ends in its trailer', () => made.withTrailer.subarray(0, -1), 'trailer is cut short'],
  ['has a flipped bit in its header', () => flipped(made.plain, 30), 'checksum'],
  ['has a flipped bit in its snapshot', () => flipped(made.plain, 100_000), 'its checksum does not match'],
  ['has a flipped bit in its trailer', () => flipped(made.withTrailer, -1), 'SHA-256 checksum does not match'],
  ['has trailing bytes', () => Buffer.concat([made.withTrailer, Buffer.of(0)]), 'trailing bytes'],
])('a file that %s is refused, and leaves nothing behind', async (_, bytes, cause) => {
  const dir = newDir();
  await expect(restore(inChunks(bytes(), 4_096), dir)).rejects.toMatchObject({
    name: 'WrongBackup',
    message: expect.stringContaining(cause),
  });
  expect(existsSync(join(dir, '..'))).toBe(false);
});

test('the backup of another Raft service is refused, and an existing directory stays empty', async () => {
  const other = await testCluster({ members: ['n1'], state: { count: 0 }, commands: {} });
  onTestFinished(() => other.close());
  const backup = await other.member('n1').node.backup();
  if (backup.outcome !== 'backed-up') throw new Error(backup.outcome);
  const dir = newDir();
  mkdirSync(dir, { recursive: true });
  await expect(restore(backup.bytes, dir)).rejects.toThrow('it holds another Raft service');
  expect(readdirSync(dir)).toEqual([]);
});

test('a directory with files, the old name and a malformed address are refused', async () => {
  const dir = newDir();
  const backup = () => inChunks(made.plain, 65_536);
  await expect(restore(backup(), dir, { name: 'kv' })).rejects.toThrow('name must be different');
  await expect(restore(backup(), dir, { address: 'nowhere' })).rejects.toMatchObject({ option: 'address' });
  mkdirSync(dir, { recursive: true });
  writeFileSync(join(dir, 'mine'), '');
  await expect(restore(backup(), dir)).rejects.toThrow('dir must be an empty directory');
  expect(readdirSync(dir)).toEqual(['mine']);
});

test('an aborted restore releases its source, and leaves nothing behind', async () => {
  const [dir, controller] = [newDir(), new AbortController()];
  let isReleased = false;
  async function* source() {
    try {
      yield made.plain.subarray(0, 100_000);
      controller.abort(new Error('stop'));
      yield made.plain.subarray(100_000);
    } finally {
      isReleased = true;
    }
  }
  await expect(restore(source(), dir, { signal: controller.signal })).rejects.toThrow('stop');
  expect([isReleased, existsSync(dir)]).toEqual([true, false]);
});

describeWith([ETCD, ETCDCTL], 'a real etcd', () => {
  test('its snapshot is refused by name', async () => {
    const etcd = await startEtcd();
    onTestFinished(() => etcd.close());
    const [file, dir] = [join(folder, 'etcd.db'), newDir()];
    await etcdctl(etcd.url, 'snapshot', 'save', file);
    await expect(restore(file, dir)).rejects.toThrow('it is a snapshot of etcd itself');
    expect(existsSync(dir)).toBe(false);
  });
});
