/** The migration guide, with the `etcd` on the PATH: from etcd to a cluster of two members, and back. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ETCD, ETCDCTL, testWith } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { expect, onTestFinished } from 'vitest';
import { connectKv } from '../../src/etcd-client.ts';
import { exportEtcdSnapshot, type Kv, openKv } from '../../src/index.ts';
import { folder, newDir, restore } from '../restore-harness.ts';
import { etcdctl, startEtcd } from './processes.ts';

const LEASE = 2n ** 63n - 1n;
const timeoutMs = 60_000;

async function contentsOf(kv: Kv) {
  const { entries } = await kv.list({ prefix: '' });
  return entries.map(({ key, value, createRevision, modRevision, version, lease }) =>
    [key, value.toHex(), createRevision, modRevision, version, lease].join(' '),
  );
}

/** The values fill more leaves than one branch page holds. */
async function fill(kv: Kv) {
  await kv.backend.grantLease(600, LEASE);
  await kv.put('leased', '', { lease: LEASE });
  await kv.put('large', new Uint8Array(300_000).fill(7));
  await Promise.all(Array.from({ length: 400 }, (_, i) => kv.put(`item/${i % 300}`, `${i}`.repeat(1_000))));
  await kv.delete('item/7');
}

/** Checks a store that has replaced one whose last revision was `issued`. */
async function expectSuccessor(kv: Kv, contents: readonly string[], issued: number) {
  expect(await contentsOf(kv)).toEqual(contents);
  expect(await kv.backend.listLeases()).toEqual([LEASE]);
  const watcher = kv.watch({ prefix: '', fromRevision: issued + 1 });
  await expect(watcher[Symbol.asyncIterator]().next()).rejects.toMatchObject({ code: 'compacted' });
  expect(await kv.withLock('job', async ({ token }) => token)).toBeGreaterThan(issued);
}

testWith([ETCD, ETCDCTL], 'keys and leases move from etcd and back, and revisions only rise', async () => {
  const etcd = await startEtcd();
  onTestFinished(() => etcd.close());
  const [saved, exported] = [join(folder, 'saved.db'), join(folder, 'exported.db')];
  await using before = await connectKv({ endpoints: etcd.url, timeoutMs });
  await fill(before);
  const original = await contentsOf(before);
  await etcdctl(etcd.url, 'snapshot', 'save', saved);
  const issuedByEtcd = (await before.put('lost', '')).revision;
  await before.close();
  await etcd.kill();

  const members = { n1: `127.0.0.1:${await freePort()}`, n2: `127.0.0.1:${await freePort()}` };
  const [dir, common] = [newDir(), { name: 'new', timeoutMs, log: () => undefined }];
  await restore(saved, dir, { address: members.n1 });
  const startFirst = () => openKv({ ...common, id: 'n1', dir, members: { n1: members.n1 } });
  await (await startFirst()).close();
  await using first = await startFirst();
  const added = first.members.add('n2', members.n2);
  await using second = await openKv({ ...common, id: 'n2', dir: newDir(), members });
  await added;
  await expectSuccessor(second, original, issuedByEtcd);
  await second.delete('item/8');
  const value = Uint8Array.of(1);
  const success = ['item/9', 'new'].map((key) => ({ type: 'put', key: Buffer.from(key), value }) as const);
  await second.backend.execute({ type: 'txn', compare: [], success, failure: [] });
  const changed = await contentsOf(second);
  const backup = await second.backup();
  const issuedByMembers = (await second.put('lost', '')).revision;

  await writeFile(exported, await exportEtcdSnapshot({ backup }));
  // This runs bbolt's own consistency check.
  await etcdctl(etcd.url, 'snapshot', 'status', exported);
  await etcd.restore(exported);
  await etcd.start();
  await using after = await connectKv({ endpoints: etcd.url, timeoutMs });
  await expectSuccessor(after, changed, issuedByMembers);

  // etcd must be able to shrink the exported trees, and to restart from them.
  await etcdctl(etcd.url, 'lease', 'revoke', LEASE.toString(16));
  await etcdctl(etcd.url, 'del', '--prefix', 'item/');
  const { revision } = await after.put('new', '');
  await etcdctl(etcd.url, 'compaction', '--physical', `${revision}`);
  await etcd.kill();
  await etcd.start();
  await etcdctl(etcd.url, 'snapshot', 'save', saved);
  expect(await restore(saved, newDir())).toMatchObject({ revision, keys: 2 });
});
