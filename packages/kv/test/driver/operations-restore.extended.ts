import { inChunks } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { connectKv } from '../../src/etcd-client.ts';
import { startTestEtcd } from '../../src/etcd-server.ts';
import { openKv } from '../../src/index.ts';
import { bytesOf, newDir, restore } from '../restore-harness.ts';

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
    expect(result).toMatchObject({
      format: 'dsys',
      from: { name: 'kv', id: 'local' },
      revision: 3,
      keys: 2,
      leases: 1,
    });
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
