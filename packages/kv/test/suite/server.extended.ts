/** The suite of the embedded store, through the client against the servers of a three-member cluster. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { connectKv } from '../../src/etcd-client.ts';
import { type EtcdServer, serveEtcd } from '../../src/etcd-server.ts';
import { testKvCluster } from '../../src/testing/index.ts';
import { connectTo, until } from '../etcd/scripted-etcd.ts';
import { kvSuite } from './suite.ts';

describe('through the client, against our server', () => {
  const ids = ['n1', 'n2', 'n3'];
  let cluster: Awaited<ReturnType<typeof testKvCluster>>;
  let servers: EtcdServer[];
  beforeAll(async () => {
    cluster = await testKvCluster({ history: 'manual' });
    servers = await Promise.all(ids.map((id) => serveEtcd(cluster.member(id), { listen: '127.0.0.1:0' })));
  });
  afterAll(() => cluster?.close());
  const open = (index: number) => connectKv({ endpoints: servers[index]!.url, timeoutMs: 120_000 });
  kvSuite({ open: () => open(0), openSecond: () => open(1) });

  test('a watch and a write leave a member that is cut off from the majority', async () => {
    const [kv, other] = [await connectTo(servers), await connectTo([servers[1]!])];
    const watcher = kv.watch({ prefix: 'partition/' });
    await watcher.ready;
    cluster.partition('n1');
    await until(() => cluster.member('n1').leader === null && !['n1', null].includes(cluster.member('n2').leader));
    await other.put('partition/a', '');
    await kv.put('partition/b', '');
    const keys: string[] = [];
    for await (const { key } of watcher) if (keys.push(key) === 2) break;
    expect(keys).toEqual(['partition/a', 'partition/b']);
    cluster.heal();
  });

  test('the progress of a quiet watch advances, so that it can resume after a compaction', async () => {
    const kv = await connectTo([servers[1]!]);
    const watch = await kv.backend.watch({ key: Buffer.from('quiet') });
    const { revision } = await kv.put('elsewhere', '');
    expect(await until(() => watch.progress > watch.createdAt && watch.progress)).toBeGreaterThanOrEqual(revision);
  });
});
