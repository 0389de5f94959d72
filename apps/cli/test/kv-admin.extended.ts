import { join } from 'node:path';
import { openKv } from '@dsys/kv';
import { newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { expect, onTestFinished, test } from 'vitest';
import { dsys } from './dsys.ts';

const folder = newFolder('dsys-kv-admin-');
let paths = 0;
const newPath = () => join(folder, `${++paths}`);

test('dsys raft operates members without an etcd endpoint, and recovers a survivor at a higher revision', async () => {
  const newAddress = async () => `127.0.0.1:${await freePort()}`;
  const members = { n1: await newAddress(), n2: await newAddress() };
  async function open(name: string, id: string, dir: string, listed: Record<string, string>) {
    const admin = await newAddress();
    const member = await openKv({ name, id, dir, members: listed, admin, quotaBytes: 10_000, log: () => undefined });
    onTestFinished(() => member.close());
    return { member, dir, url: `http://${admin}` };
  }
  const [n1, n2] = await Promise.all([open('shop', 'n1', newPath(), members), open('shop', 'n2', newPath(), members)]);
  const raft = (call: string) => dsys(`raft ${call} --url ${n1.url},${n2.url}`);
  await n1.member.put('a', new Uint8Array(8_500));
  expect((await raft('status')).out).toMatch(/warning by n1.*: The store is nearly full/);
  expect((await raft('members')).out).toContain(members.n2);

  expect((await raft('add n3=127.0.0.1:3,n4=127.0.0.1:4')).err).toContain('Put a space between the members');

  const backup = newPath();
  expect((await raft(`backup ${backup}`)).code).toBe(0);
  const restored = await dsys(`kv restore ${backup} ${newPath()} --cluster shop-2 --id n1 --address ${members.n1}`);
  expect(restored.out).toContain('1 key and 0 leases, at revision 2');

  expect((await raft('transfer n1')).code).toBe(0);
  const closed = new Promise((resolve) => n2.member.on('closed', resolve));
  expect((await raft('remove n2 --yes')).code).toBe(0);
  expect(await closed).toMatchObject({ reason: 'removed' });

  await n1.member.close();
  const into = newPath();
  expect((await dsys(`raft recover-from-survivor ${n1.dir} --into ${into} --cluster shop-3 --yes`)).code).toBe(0);
  const { member } = await open('shop-3', 'n1', into, { n1: members.n1 });
  expect(member.status()).toMatchObject({ keys: 1, revision: expect.toSatisfy((revision) => revision > 1e9) });
});
