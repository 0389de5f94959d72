/** Writes with a TTL through a member and a remote client. */
import { expect, onTestFinished, test } from 'vitest';
import { connectKv } from '../../src/etcd-client.ts';
import { serveEtcd } from '../../src/etcd-server.ts';
import { openKv } from '../../src/index.ts';
import { virtualCluster } from '../virtual-cluster.ts';

const DAY = { ttlSeconds: 86_400 };
/** It has room for 100 leases, of which one may be emptied. */
const quotaBytes = 25_600;

test('overwrites with a TTL do not fill the store', async () => {
  const { a, finish } = await virtualCluster({ quotaBytes });
  for (let round = 0; round < 10; round++)
    await finish(Promise.all(Array.from({ length: 30 }, () => a.put('k', '', DAY))));
  expect(a.status().leases).toBe(2);
});

test('writes with and without a TTL keep their order', async () => {
  const { a, finish } = await virtualCluster({ quotaBytes });
  const options = [{}, DAY, {}, { ...DAY, previous: true }, {}];
  const results = await finish(Promise.all(options.map((each, i) => a.put('k', `${i}`, each))));
  expect(results.map(({ revision }) => revision - results[0]!.revision)).toEqual([0, 1, 2, 3, 4]);
  expect(results[3]!.previous).toMatchObject({ lease: 0n });
});

test('every kind of write expires, and a conflict leaves no lease', async () => {
  const { a, finish, elapse } = await virtualCluster({ quotaBytes });
  const [kv, ttl] = [a.namespace('n/'), { ttlSeconds: 2 }];
  await finish(Promise.all([kv.put('a', '', ttl), kv.increment('b', 1, ttl), kv.compareAndSet('c', null, '', ttl)]));
  expect(await finish(kv.compareAndSet('c', null, '', DAY))).toBe(false);
  await elapse(1_500);
  expect([await finish(kv.count({ prefix: '' })), a.status().leases]).toEqual([3, 3]);
  await elapse(1_000);
  expect([await finish(kv.count({ prefix: '' })), a.status().leases]).toEqual([0, 0]);
});

test("a remote client's emptied leases end too, unless it has granted them explicitly", async () => {
  const member = await openKv({ quotaBytes });
  onTestFinished(() => member.close());
  const { url } = await serveEtcd(member, { listen: '127.0.0.1:0' });
  const client = await connectKv({ endpoints: [url] });
  onTestFinished(() => client.close());
  await client.put('k', '', { lease: await client.lease(DAY) });
  for (let i = 0; i < 5; i++) await client.put('k', '', DAY);
  expect(member.status().leases).toBe(3);
});
