import { generateKeyPairSync } from 'node:crypto';
import { cron, type Election, exportEtcdSnapshot, type KvBackend, type KvMember, openKv, restoreKv } from '@dsys/kv';
import { distribute } from '@dsys/kv/distribute';
import { connectKv, type EtcdClient } from '@dsys/kv/etcd-client';
import { checkEtcdServerOptions, serveEtcd, startTestEtcd } from '@dsys/kv/etcd-server';
import { openKvIn, testKvCluster } from '@dsys/kv/testing';
import { selfSignedCertificate } from '../../../../apps/cli/src/commands/pbft/certificate.ts';
import type { Rows } from './rows.ts';

type Call<T> = (target: T, unknown: object) => unknown;

const KEY = Uint8Array.of(1);
const LISTEN = { listen: '127.0.0.1:0' };
const ENDPOINTS = { endpoints: ['https://127.0.0.1:1'] };
const MEMBER = { name: 'shop', id: 'n1', dir: '/dev/null/kv', members: { n1: '127.0.0.1:1' } };
const work = (): void => undefined;

async function credentials() {
  const key = `${generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' })}`;
  const cert = await selfSignedCertificate('n1', key);
  return { cert, key, ca: cert };
}

const onMember = (call: Call<KvMember>) => async (unknown: object) => {
  await using kv = await openKv();
  await call(kv, unknown);
};

const onClient = (call: Call<EtcdClient>) => async (unknown: object) => {
  await using etcd = await startTestEtcd();
  await using client = await connectKv({ endpoints: [etcd.url] });
  await call(client, unknown);
};

const onElection = (call: Call<Election>) => onMember((kv, unknown) => call(kv.elect('name'), unknown));

const BACKEND_CALLS: Record<string, Call<KvBackend>> = {
  execute: (backend, unknown) => backend.execute({ type: 'range', key: KEY }, unknown),
  compact: (backend, unknown) => backend.compact(1, unknown),
  watch: (backend, unknown) => backend.watch({ key: KEY }, unknown),
  grantLease: (backend, unknown) => backend.grantLease(10, 0n, unknown),
  renewLease: (backend, unknown) => backend.renewLease(1n, unknown),
  revokeLease: (backend, unknown) => backend.revokeLease(1n, unknown),
  leaseStatus: (backend, unknown) => backend.leaseStatus(1n, false, unknown),
  listLeases: (backend, unknown) => backend.listLeases(unknown),
};

/** A member and a client each have their own implementation. */
const backendRows = Object.entries(BACKEND_CALLS).flatMap(([method, call]) => [
  [`KvBackend.${method}`, onMember((kv, unknown) => call(kv.backend, unknown))],
  [`KvBackend.${method} of a client`, onClient((client, unknown) => call(client.backend, unknown))],
]);

const transact = (transaction: (unknown: object) => object) =>
  onMember((kv, unknown) => kv.txn(transaction(unknown) as never));

export const rows: Rows = {
  restoreKv: (unknown) =>
    restoreKv({ backup: 'backup', dir: MEMBER.dir, name: 'shop', id: 'n1', address: '127.0.0.1:1', ...unknown }),
  exportEtcdSnapshot: (unknown) => exportEtcdSnapshot({ backup: 'backup', ...unknown }),
  openKv: (unknown) => openKv({ ...MEMBER, ...unknown }),
  'openKv in memory': (unknown) => openKv(unknown),
  'openKv: history': (unknown) => openKv({ history: unknown }),
  'openKv: watch': (unknown) => openKv({ watch: unknown }),
  'openKv: tls': (unknown) => openKv({ ...MEMBER, tls: unknown }),
  'openKv: admin': "It is the option of a service, which core's rows pass.",

  'KvMember.transferLeadership': onMember((kv, unknown) => kv.transferLeadership(kv.id, unknown)),
  'KvMember.repair': onMember((kv, unknown) => kv.repair({ from: kv.id, ...unknown })),
  'KvMember.cancelRepair': onMember((kv, unknown) => kv.cancelRepair(unknown)),
  'KvMember.backup': onMember((kv, unknown) => kv.backup(unknown)),
  'KvMember.setCredentials': "It is the method of a service, which core's rows call.",
  'KvMember.memberIdOf': 'It takes a member, as members.list() returns it.',
  'KvMember.compact': onMember((kv, unknown) => kv.compact(1, unknown)),
  'KvMember.close': onMember((kv, unknown) => kv.close(unknown)),
  'KvMember.get': onMember((kv, unknown) => kv.get('key', unknown)),
  'KvMember.getText': onMember((kv, unknown) => kv.getText('key', unknown)),
  'KvMember.getJson': onMember((kv, unknown) => kv.getJson('key', unknown)),
  'KvMember.list': onMember((kv, unknown) => kv.list({ prefix: '', ...unknown })),
  'KvMember.scan': onMember((kv, unknown) => kv.scan({ prefix: '', ...unknown })),
  'KvMember.count': onMember((kv, unknown) => kv.count({ prefix: '', ...unknown })),
  'KvMember.put': onMember((kv, unknown) => kv.put('key', '', unknown)),
  'KvMember.putJson': onMember((kv, unknown) => kv.putJson('key', 1, unknown)),
  'KvMember.delete': onMember((kv, unknown) => kv.delete('key', unknown)),
  'KvMember.delete: keys': onMember((kv, unknown) => kv.delete({ prefix: 'key', ...unknown })),
  'KvMember.compareAndSet': onMember((kv, unknown) => kv.compareAndSet('key', null, '', unknown)),
  'KvMember.update': onMember((kv, unknown) => kv.update('key', () => '', unknown)),
  'KvMember.updateJson': onMember((kv, unknown) => kv.updateJson('key', () => 1, unknown)),
  'KvMember.increment': onMember((kv, unknown) => kv.increment('key', 1, unknown)),
  'KvMember.txn': onMember((kv, unknown) => kv.txn({ do: [] }, unknown)),
  'KvMember.txn: transaction': transact((unknown) => ({ do: [], ...unknown })),
  'KvMember.txn: if': transact((unknown) => ({ if: [{ key: 'key', exists: true, ...unknown }] })),
  'KvMember.txn: get': transact((unknown) => ({ do: [{ get: 'key', ...unknown }] })),
  'KvMember.txn: list': transact((unknown) => ({ do: [{ list: { prefix: '', ...unknown } }] })),
  'KvMember.txn: count': transact((unknown) => ({ do: [{ count: { prefix: '', ...unknown } }] })),
  'KvMember.txn: put': transact((unknown) => ({ do: [{ put: 'key', value: '', ...unknown }] })),
  'KvMember.txn: delete': transact((unknown) => ({ else: [{ delete: 'key', ...unknown }] })),
  'KvMember.watch': onMember((kv, unknown) => kv.watch({ prefix: '', ...unknown })),
  'KvMember.mirror': onMember((kv, unknown) => kv.mirror('key/', unknown)),
  'KvMember.lease': onMember((kv, unknown) => kv.lease(unknown)),
  'KvMember.lock': onMember((kv, unknown) => kv.lock('name', unknown)),
  'KvMember.tryLock': onMember((kv, unknown) => kv.tryLock('name', unknown)),
  'KvMember.withLock': onMember((kv, unknown) => kv.withLock('name', work, unknown)),
  'KvMember.every': onMember((kv, unknown) => kv.every('name', 60_000, work, unknown)),
  'KvMember.register': onMember((kv, unknown) => kv.register('name', 'id', '', unknown)),
  'KvMember.discover': onMember((kv, unknown) => kv.discover('name', unknown)),
  'KvMember.namespace': onMember((kv, unknown) => kv.namespace('name/', unknown)),
  'KvMember.listJobs': onMember((kv, unknown) => kv.listJobs(unknown)),
  'KvMember.listLocks': onMember((kv, unknown) => kv.listLocks(unknown)),
  'KvMember.listServices': onMember((kv, unknown) => kv.listServices(unknown)),
  cron: onMember((kv, unknown) => cron(kv, 'name', '* * * * *', work, unknown)),

  'Election.campaign': onElection((election, unknown) => election.campaign('', unknown)),
  'Election.leader': onElection((election, unknown) => election.leader(unknown)),
  'Election.observe': onElection((election, unknown) => election.observe(unknown)),
  'Leadership.proclaim': onElection(async (election, unknown) => (await election.campaign('')).proclaim('', unknown)),
  'Registration.update': onMember(async (kv, unknown) => (await kv.register('name', 'id', '')).update('', unknown)),
  'Semaphore.acquire': onMember((kv, unknown) => kv.semaphore('name', 1).acquire(unknown)),
  'Semaphore.tryAcquire': onMember((kv, unknown) => kv.semaphore('name', 1).tryAcquire(unknown)),
  'Semaphore.withPermit': onMember((kv, unknown) => kv.semaphore('name', 1).withPermit(work, unknown)),
  'Semaphore.setLimit': onMember((kv, unknown) => kv.semaphore('name', 1).setLimit(2, unknown)),
  'Semaphore.remove': onMember((kv, unknown) => kv.semaphore('name', 1).remove(unknown)),

  ...Object.fromEntries(backendRows),
  'LocalBackend.sync': onMember((kv, unknown) => kv.backend.sync(unknown)),
  'LocalBackend.bumpRevision': onMember((kv, unknown) => kv.backend.bumpRevision(1, unknown)),
  'LocalBackend.setMetadata': onMember((kv, unknown) => kv.backend.setMetadata('name', '', unknown)),

  '/testing openKvIn': (unknown) => openKvIn({ transport: { send: work } } as never, unknown),
  '/testing testKvCluster': (unknown) => testKvCluster(unknown),
  '/testing testKvCluster: nodeOptions': (unknown) => testKvCluster({ members: ['n1'], nodeOptions: unknown }),
  '/testing TestKvCluster.restart': async (unknown) => {
    await using cluster = await testKvCluster({ members: ['n1'] });
    await cluster.restart('n1', unknown);
  },

  '/distribute distribute': onMember((kv, unknown) => distribute(kv, 'name', { id: 'a', items: [], ...unknown }, work)),
  '/distribute Group.waitForOwner': onMember(async (kv, unknown) => {
    const group = await distribute(kv, 'name', { id: 'a', items: ['item'] }, work);
    await group.waitForOwner('item', unknown);
  }),

  '/etcd-server serveEtcd': onMember((kv, unknown) => serveEtcd(kv, { ...LISTEN, ...unknown })),
  '/etcd-server serveEtcd: tls': onMember((kv, unknown) => serveEtcd(kv, { ...LISTEN, tls: unknown })),
  '/etcd-server EtcdServer.setCredentials': async (unknown) => {
    const tls = await credentials();
    await using etcd = await startTestEtcd({ tls });
    etcd.setCredentials({ ...tls, ...unknown });
  },
  '/etcd-server startTestEtcd': (unknown) => startTestEtcd(unknown),
  '/etcd-server checkEtcdServerOptions': (unknown) => checkEtcdServerOptions({ ...LISTEN, ...unknown }),

  '/etcd-client connectKv': (unknown) => connectKv({ ...ENDPOINTS, ...unknown }),
  '/etcd-client connectKv: tls': (unknown) => connectKv({ ...ENDPOINTS, tls: unknown }),
  '/etcd-client EtcdClient.setCredentials': async (unknown) => {
    const tls = await credentials();
    await using etcd = await startTestEtcd({ tls });
    await using client = await connectKv({ endpoints: [etcd.url], tls: { ...tls, servername: 'n1' } });
    client.setCredentials({ ...tls, ...unknown });
  },
  '/etcd-client EtcdClient.status': onClient((client, unknown) => client.status(unknown)),
  '/etcd-client EtcdClient.members': onClient((client, unknown) => client.members(unknown)),
  '/etcd-client EtcdClient.snapshot': onClient((client, unknown) => client.snapshot(unknown).next()),
};
