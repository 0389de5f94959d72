import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '@dsys/machine-kit/ports';
import { type Latencies, type LatencyPart, openStoreBackup, pbs, quorum } from '@dsys/quorum';
import { openStore, type QuorumClient } from '@dsys/quorum/clients';
import { QuorumNode, type RestoreTarget, restoreStore } from '@dsys/quorum/driver';
import { operatorHandler, operatorListener } from '@dsys/quorum/operator';
import { openQuorum, type QuorumStore } from '@dsys/quorum/service';
import { type QuorumTestCluster, testCluster } from '@dsys/quorum/service-testing';
import { mockUpgrade } from '@dsys/quorum/upgrade-testing';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import type { Rows } from './rows.ts';

const VALUE = Uint8Array.of(1);
const prefixes = { counter: 'counter', set: 'set', map: 'map' } as const;
const CLUSTER = { cluster: 'shop', nodes: [{ id: 'n1' }], prefixes };

const part: LatencyPart = { share: 1, kind: 'constant', ms: 1 };
const latencies: Latencies = { w: [part], a: [part], r: [part], s: [part] };
const estimate = (more: object) => pbs({ n: 1, r: 1, w: 1, runs: 1, latencies, ...more });

async function start(how: 'bootstrap' | 'join' | 'restart', more: object, use?: (node: QuorumNode) => unknown) {
  const id = how === 'join' ? 'n2' : 'n1';
  await using transport = memoryNetwork().join(id);
  await using node = await QuorumNode[how]({ ...CLUSTER, id, transport, storage: openMemory(), ...more });
  await use?.(node);
}

const onNode = (call: (node: QuorumNode, unknown: object) => unknown) => (unknown: object) =>
  start('bootstrap', {}, (node) => call(node, unknown));

const onClient = (call: (client: QuorumClient, unknown: object) => unknown) => async (unknown: object) => {
  const transport = { isAuthenticated: false, request: async () => ({ type: 'lost', reason: 'stub' }) as const };
  await using client = openStore({ nodes: { n1: '' }, transport, timeoutMs: 1 });
  await call(client, unknown);
};

async function withCluster(options: object, use?: (cluster: QuorumTestCluster) => unknown) {
  await using cluster = await testCluster({ members: ['n1'], prefixes, ...options });
  await use?.(cluster);
}

const onStore = (call: (store: QuorumStore, unknown: object) => unknown) => (unknown: object) =>
  withCluster({}, (cluster) => call(cluster.member('n1'), unknown));

async function open(more: object) {
  await using dir = await mkdtempDisposable(join(tmpdir(), 'dsys-'));
  const members = { n1: `127.0.0.1:${await freePort()}` };
  const options = { name: 'shop', id: 'n1', dir: dir.path, members, create: 'if-all-empty', insecure: true } as const;
  await (await openQuorum({ ...options, ...more })).close();
}

async function restore(node: QuorumNode, target: RestoreTarget) {
  const result = await node.backup();
  if (result.outcome === 'backed-up') await restoreStore(openMemory(), target, await openStoreBackup(result.bytes));
}

export const rows: Rows = {
  pbs: estimate,
  'pbs: latencies': (unknown) => estimate({ latencies: { ...latencies, ...unknown } }),
  'pbs: a latency part': (unknown) => estimate({ latencies: { ...latencies, w: [{ ...part, ...unknown }] } }),
  quorum: (unknown) => quorum({ ...CLUSTER, ...unknown }),
  'quorum: a member': (unknown) => quorum({ ...CLUSTER, nodes: [{ id: 'n1', ...unknown }] }),
  'quorum: a prefix': (unknown) => quorum({ ...CLUSTER, prefixes: { a: unknown } }),
  '/upgrade-testing mockUpgrade': (unknown) => mockUpgrade({ ...CLUSTER, ...unknown }),

  '/clients openStore': (unknown) => openStore({ nodes: { n1: 'http://127.0.0.1:7000' }, ...unknown }).close(),
  '/clients openStore: tls': (unknown) => openStore({ nodes: { n1: 'https://127.0.0.1:7000' }, tls: unknown }).close(),
  '/clients QuorumClient.get': onClient((client, unknown) => client.get('a', unknown)),
  '/clients QuorumClient.put': onClient((client, unknown) => client.put('a', VALUE, unknown)),
  '/clients QuorumClient.delete': onClient((client, unknown) => client.delete('a', unknown)),
  '/clients QuorumClient.list': onClient((client, unknown) => client.list(unknown)),

  '/driver QuorumNode.bootstrap': (unknown) => start('bootstrap', unknown),
  '/driver QuorumNode.bootstrap: limits': (unknown) => start('bootstrap', { limits: unknown }),
  '/driver QuorumNode.bootstrap: a member': (unknown) => start('bootstrap', { nodes: [{ id: 'n1', ...unknown }] }),
  '/driver QuorumNode.bootstrap: a prefix': (unknown) => start('bootstrap', { prefixes: { a: unknown } }),
  '/driver QuorumNode.restart': (unknown) => start('restart', unknown),
  '/driver QuorumNode.join': (unknown) => start('join', unknown),
  '/driver QuorumNode.get': onNode((node, unknown) => node.get('a', unknown)),
  '/driver QuorumNode.put': onNode((node, unknown) => node.put('a', VALUE, unknown)),
  '/driver QuorumNode.delete': onNode((node, unknown) => node.delete('a', unknown)),
  '/driver QuorumNode.list': onNode((node, unknown) => node.list(unknown)),
  '/driver QuorumNode.addPrefix': onNode((node, unknown) => node.addPrefix('a', 'set', unknown)),
  '/driver QuorumNode.addPrefix: config': onNode((node, unknown) => node.addPrefix('a', unknown)),
  '/driver QuorumNode.changeMembers': onNode((node, unknown) => node.changeMembers(CLUSTER.nodes, unknown)),
  '/driver QuorumNode.changeMembers: a member': onNode((node, unknown) =>
    node.changeMembers([{ id: 'n1', ...unknown }]),
  ),
  '/driver QuorumCounter.add': onNode((node, unknown) => node.getCounter('counter').add(1, unknown)),
  '/driver QuorumCounter.read': onNode((node, unknown) => node.getCounter('counter').read(unknown)),
  '/driver QuorumSet.add': onNode((node, unknown) => node.getSet('set').add(VALUE, unknown)),
  '/driver QuorumSet.remove': onNode((node, unknown) => node.getSet('set').remove(VALUE, unknown)),
  '/driver QuorumSet.read': onNode((node, unknown) => node.getSet('set').read(unknown)),
  '/driver QuorumMap.set': onNode((node, unknown) => node.getMap('map').set('a', VALUE, unknown)),
  '/driver QuorumMap.remove': onNode((node, unknown) => node.getMap('map').remove('a', unknown)),
  '/driver QuorumMap.read': onNode((node, unknown) => node.getMap('map').read(unknown)),
  '/driver restoreStore': onNode((node, unknown) =>
    restore(node, { cluster: 'new', member: { id: 'n1' }, ...unknown }),
  ),
  '/driver restoreStore: member': onNode((node, unknown) =>
    restore(node, { cluster: 'new', member: { id: 'n1', ...unknown } }),
  ),

  '/operator operatorHandler': onNode(operatorHandler),
  '/operator operatorListener': onNode(operatorListener),

  '/service openQuorum': open,
  '/service openQuorum: nodeOptions': (unknown) => open({ nodeOptions: unknown }),
  '/service openQuorum: nodeOptions.limits': (unknown) => open({ nodeOptions: { limits: unknown } }),
  '/service openQuorum: a prefix': (unknown) => open({ prefixes: { a: unknown } }),
  '/service openQuorum: admin': (unknown) => open({ admin: { listen: '127.0.0.1:0', ...unknown } }),
  '/service QuorumStore.get': onStore((store, unknown) => store.get('a', unknown)),
  '/service QuorumStore.getSiblings': onStore((store, unknown) => store.getSiblings('a', unknown)),
  '/service QuorumStore.put': onStore((store, unknown) => store.put('a', 1, unknown)),
  '/service QuorumStore.delete': onStore((store, unknown) => store.delete('a', unknown)),
  '/service QuorumStore.update': onStore((store, unknown) => store.update('a', () => 1, unknown)),
  '/service QuorumStore.list': onStore((store, unknown) => store.list(unknown).next()),
  '/service QuorumStore.addPrefix': onStore((store, unknown) => store.addPrefix('a', 'set', unknown)),
  '/service QuorumStore.addPrefix: config': onStore((store, unknown) => store.addPrefix('a', unknown)),
  '/service StoreCounter.add': onStore((store, unknown) => store.getCounter('counter').add(1, unknown)),
  '/service StoreCounter.get': onStore((store, unknown) => store.getCounter('counter').get(unknown)),
  '/service StoreSet.add': onStore((store, unknown) => store.getSet('set').add(1, unknown)),
  '/service StoreSet.remove': onStore((store, unknown) => store.getSet('set').remove(1, unknown)),
  '/service StoreSet.get': onStore((store, unknown) => store.getSet('set').get(unknown)),
  '/service StoreMap.set': onStore((store, unknown) => store.getMap('map').set('a', 1, unknown)),
  '/service StoreMap.remove': onStore((store, unknown) => store.getMap('map').remove('a', unknown)),
  '/service StoreMap.get': onStore((store, unknown) => store.getMap('map').get(unknown)),
  '/service StoreMembers.add': onStore((store, unknown) => store.members.add('n2', 'n2', unknown)),
  '/service StoreMembers.remove': onStore((store, unknown) => store.members.remove('n2', unknown)),
  '/service-testing testCluster': (unknown) => withCluster(unknown),
  '/service-testing testCluster: nodeOptions': (unknown) => withCluster({ nodeOptions: unknown }),
  '/service-testing QuorumTestCluster.restart': (unknown) =>
    withCluster({}, (cluster) => cluster.restart('n1', unknown)),
};
