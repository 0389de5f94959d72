/** Kubernetes' API server keeps its state in a follower of three members, and continues when the leader crashes. */
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { APISERVER, OPENSSL, startApiServer, testWith } from '@dsys/machine-kit';
import { expect, onTestFinished } from 'vitest';
import { serveEtcd } from '../../../src/etcd-server.ts';
import { testKvCluster } from '../../../src/testing/index.ts';

const MAPS = '/api/v1/namespaces/default/configmaps';
const POLLING = { timeout: 300_000, interval: 500 };

testWith(
  [APISERVER, OPENSSL],
  'Kubernetes stores, pages, watches and compacts across the loss of the leader',
  async () => {
    const cluster = await testKvCluster({ history: 'manual', log: () => undefined });
    onTestFinished(() => cluster.close());
    const follower = ['n1', 'n2', 'n3'].map(cluster.member).find(({ id, leader }) => id !== leader)!;
    const { send } = await startApiServer((await serveEtcd(follower, { listen: '127.0.0.1:0' })).url);
    const json = async (method: string, path: string, body?: object) =>
      JSON.parse(await text(await send(method, path, body)));
    const isReady = () => expect.poll(async () => text(await send('GET', '/readyz')), POLLING).toBe('ok');
    await isReady();
    await expect.poll(async () => (await json('GET', '/api/v1/namespaces/default')).kind, POLLING).toBe('Namespace');

    const names = Array.from({ length: 25 }, (_, i) => `map-${i + 10}`);
    const maps = await Promise.all(
      names.map((name) => json('POST', MAPS, { metadata: { name }, data: { colour: 'red' } })),
    );
    const firstPage = await json('GET', `${MAPS}?limit=20`);
    const lastPage = await json('GET', `${MAPS}?limit=20&continue=${firstPage.metadata.continue}`);
    expect([...firstPage.items, ...lastPage.items].map(({ metadata }) => metadata.name)).toEqual(names);

    const watch = await send('GET', `${MAPS}?watch=true&resourceVersion=${firstPage.metadata.resourceVersion}`);
    const events = createInterface(watch)
      .on('error', () => undefined)
      [Symbol.asyncIterator]();
    await cluster.crash(follower.leader!);
    await follower.backend.sync();
    await isReady();

    const update = (colour: string) => json('PUT', `${MAPS}/${names[0]}`, { ...maps[0], data: { colour } });
    expect((await update('green')).data).toEqual({ colour: 'green' });
    expect((await update('blue')).reason).toBe('Conflict');
    expect(JSON.parse((await events.next()).value)).toMatchObject({
      type: 'MODIFIED',
      object: { data: { colour: 'green' } },
    });
    watch.destroy();

    const event = {
      metadata: { name: 'noted' },
      involvedObject: { kind: 'ConfigMap', namespace: 'default', name: names[0] },
    };
    expect((await json('POST', '/api/v1/namespaces/default/events', event)).kind).toBe('Event');
    expect(follower.backend.status().leases).toBeGreaterThan(0);

    await json('DELETE', MAPS);
    expect((await json('GET', MAPS)).items).toEqual([]);
    await expect
      .poll(() => follower.backend.status().compactRevision, POLLING)
      .toBeGreaterThan(Number(firstPage.metadata.resourceVersion));
  },
);
