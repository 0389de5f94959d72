/** A backup that was restored on several machines. */
import { join } from 'node:path';
import { newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { openQuorum } from '@dsys/quorum/service';
import { expect, onTestFinished, test } from 'vitest';
import { dsys } from './dsys.ts';

const IDS = ['n1', 'n2', 'n3'];
const newAddresses = async (): Promise<Record<string, string>> =>
  Object.fromEntries(await Promise.all(IDS.map(async (id) => [id, `127.0.0.1:${await freePort()}`])));

test('status reports three restores as separate stores, and its remedy leaves one', async () => {
  const folder = newFolder('quorum-restore-');
  const [members, admins] = [await newAddresses(), await newAddresses()];
  const quorum = (ids: string[], ...args: string[]) =>
    dsys(['quorum', ...args, '--url', ids.map((id) => `http://${admins[id]}`).join()]);
  async function open(name: string, id: string, dir: string, listed = members) {
    const options = { name, id, members: listed, dir: join(folder, dir), admin: admins[id], timeoutMs: 120_000 };
    const db = await openQuorum({ ...options, create: 'if-all-empty', log() {} });
    onTestFinished(() => db.close());
    return db;
  }
  const old = await open('shop', 'n1', 'old', { n1: members['n1']! });
  await old.put('k', 1);
  await quorum(['n1'], 'backup', join(folder, 'backup'));
  await old.close();
  for (const id of IDS)
    await dsys(['quorum', 'restore', join(folder, 'backup'), join(folder, id), '--cluster', 'shop-2', '--id', id]);
  const [n1, ...others] = await Promise.all(IDS.map((id) => open('shop-2', id, id, { [id]: members[id]! })));

  const split = '3 separate stores: shop-2 on n1; shop-2 on n2; shop-2 on n3';
  expect(await quorum(IDS, 'status')).toMatchObject({ code: 1, out: expect.stringContaining(split) });
  expect((await quorum(IDS, 'status', '--json')).code).toBe(1);
  expect((await quorum(IDS, 'backup', join(folder, 'mixed'))).err).toContain('3 separate stores');
  expect((await quorum(['n1'], 'status')).code).toBe(0);

  await Promise.all([n1!, ...others].map((db) => db.close()));
  await open('shop-2', 'n1', 'n1');
  const joining = Promise.all(others.map(({ id }) => open('shop-2', id, `empty-${id}`)));
  const added = await quorum(['n1'], 'add', `n2=${members['n2']}`, `n3=${members['n3']}`);
  expect(added).toMatchObject({ code: 0 });
  expect(await Promise.all((await joining).map((db) => db.get('k')))).toEqual([1, 1]);
  await expect.poll(async () => (await quorum(IDS, 'status')).code, { timeout: 60_000 }).toBe(0);
});
