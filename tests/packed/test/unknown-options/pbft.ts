import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Recovery, withBufferedSnapshots } from '@dsys/core';
import { checkCluster, pbft } from '@dsys/pbft';
import { clientCredentials, PbftClient } from '@dsys/pbft/clients';
import { openBackup, PbftNode, type PbftNodeOptions, restoreReplica, serveClients } from '@dsys/pbft/driver';
import { approveChange, SigningKey, verifyHistory } from '@dsys/pbft/keys';
import { operatorHandler, operatorListener } from '@dsys/pbft/operator';
import { connect, defineService, replicate } from '@dsys/pbft/service';
import { testCluster } from '@dsys/pbft/service-testing';
import { mockUpgrade } from '@dsys/pbft/upgrade-testing';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import type { Rows } from './rows.ts';

const keyOf = (n: number) => SigningKey.from(new Uint8Array(32).fill(n));
const publicKeyOf = (n: number) => `${keyOf(n).publicKey}`;
const key = keyOf(1);
const replicas = [1, 2, 3, 4].map((n) => ({ id: `n${n}`, publicKey: publicKeyOf(n) }));
const cluster = { name: 'ledger', replicas };
const change = { removeClients: ['alice'] };
const approvals = [approveChange(checkCluster(cluster), change, key)];
const bytes = new Uint8Array(1);
const definition = { state: { count: 0 }, commands: { add: (state: { count: number }) => ++state.count } };
const service = { ...definition, accept: () => true, log: () => undefined };
const file = {
  ...cluster,
  replicas: replicas.map((each, i) => ({ ...each, address: `127.0.0.1:${i + 1}` })),
  clients: [],
};

async function* noChunks(): AsyncIterable<Uint8Array> {}

const nodeOptions = (): PbftNodeOptions => ({
  ...{ cluster, id: 'n1', key, clients: [], threads: 0 },
  transport: memoryNetwork().join('n1'),
  storage: openMemory(),
  stateMachine: withBufferedSnapshots({ apply: () => [], snapshot: () => bytes, restore: () => undefined }),
});

const openClient = (options = {}) =>
  PbftClient.open({ cluster, key, transport: memoryNetwork().join('client'), ...options });

/** Returns a row that opens a resource, makes the call on it, and closes it. */
const using =
  <T extends { close(): Promise<unknown> }>(open: () => T | Promise<T>) =>
  (call: (resource: T, unknown: object) => unknown) =>
  async (unknown: object) => {
    const resource = await open();
    try {
      await call(resource, unknown);
    } finally {
      await resource.close();
    }
  };

const onNode = using(() => PbftNode.bootstrap(nodeOptions()));
const onClient = using(openClient);
const onCluster = using(() => testCluster(service));
const inDirectory = using(async () => {
  const { path: dir, remove } = await mkdtempDisposable(join(tmpdir(), 'dsys-pbft-'));
  return { dir, close: remove };
});

const approve = (given: object) => approveChange(checkCluster(cluster), given, key);

const CHECKED_CLUSTER = 'Its cluster is a result of checkCluster.';

export const rows: Rows = {
  bundleText: CHECKED_CLUSTER,
  findEquivocations: CHECKED_CLUSTER,
  largestMessageBytes: CHECKED_CLUSTER,
  requestText: CHECKED_CLUSTER,
  signaturesIn: CHECKED_CLUSTER,
  signFrame: CHECKED_CLUSTER,
  verifyEquivocation: CHECKED_CLUSTER,
  encodeRequest: 'A request is a message.',
  checkCluster: (unknown) => checkCluster({ ...cluster, ...unknown }),
  'checkCluster: its own result': (unknown) => checkCluster({ ...checkCluster(cluster), ...unknown }),
  'checkCluster: replicas': (unknown) =>
    checkCluster({ ...cluster, replicas: replicas.map((each) => ({ ...each, ...unknown })) }),
  'checkCluster: restoredFrom': (unknown) =>
    checkCluster({ ...cluster, restoredFrom: { sequence: 128, bytes: 1, digest: '0'.repeat(64), ...unknown } }),
  pbft: (unknown) => pbft(cluster, unknown),
  'pbft: cluster': (unknown) => pbft({ ...cluster, ...unknown }),
  'pbft: recover': (unknown) => pbft(cluster).recover(unknown, { id: 'n1', boot: 1 } as Recovery, [], 0),

  '/clients clientCredentials': (unknown) => clientCredentials({ ...cluster, ...unknown }, key),
  '/clients PbftClient.open': openClient,
  '/clients PbftClient.propose': onClient((client, unknown) => client.propose(bytes, unknown)),
  '/clients PbftClient.reconfigure': onClient((client, unknown) => client.reconfigure(approvals, unknown)),

  '/driver openBackup': (unknown) => openBackup(noChunks(), { ...cluster, ...unknown }),
  '/driver restoreReplica': (unknown) => restoreReplica(openMemory(), noChunks(), { cluster, id: 'n1', ...unknown }),
  '/driver serveClients': onNode((node, unknown) => serveClients(node, memoryNetwork().join('n1'), unknown)),
  '/driver PbftNode.bootstrap': (unknown) => PbftNode.bootstrap({ ...nodeOptions(), ...unknown }),
  '/driver PbftNode.bootstrap: limits': (unknown) => PbftNode.bootstrap({ ...nodeOptions(), limits: unknown }),
  '/driver PbftNode.join': (unknown) => PbftNode.join({ ...nodeOptions(), history: [], ...unknown }),
  '/driver PbftNode.restart': (unknown) => PbftNode.restart({ ...nodeOptions(), ...unknown }),
  '/driver PbftNode.approve': onNode((node, unknown) => node.approve({ ...change, ...unknown })),
  '/driver PbftNode.backup': onNode((node, unknown) => node.backup(unknown)),
  '/driver PbftNode.close': onNode((node, unknown) => node.close(unknown)),
  '/driver PbftNode.reconfigure': onNode((node, unknown) => node.reconfigure(approvals, unknown)),
  '/driver PbftNode.request': onNode((node, unknown) => node.request(bytes, unknown)),

  '/keys approveChange': (unknown) => approve({ ...change, ...unknown }),
  '/keys approveChange: addClients': (unknown) => approve({ addClients: [{ publicKey: publicKeyOf(5), ...unknown }] }),
  '/keys approveChange: replaceReplica': (unknown) =>
    approve({ replaceReplica: { id: 'n4', publicKey: publicKeyOf(5), ...unknown } }),
  '/keys verifyHistory': (unknown) => verifyHistory({ ...cluster, ...unknown }, []),

  '/operator operatorHandler': onNode(operatorHandler),
  '/operator operatorListener': onNode(operatorListener),

  '/upgrade-testing mockUpgrade': (unknown) => mockUpgrade({ ...cluster, ...unknown }),

  '/service defineService': (unknown) => defineService({ ...definition, ...unknown }),
  '/service connect': inDirectory(({ dir }, unknown) => connect({ cluster: file, dir, ...unknown })),
  '/service replicate': inDirectory(({ dir }, unknown) => replicate({ ...service, cluster: file, dir, ...unknown })),
  '/service replicate: admin': inDirectory(({ dir }, unknown) =>
    replicate({ ...service, cluster: file, dir, admin: { listen: '127.0.0.1:5', ...unknown } }),
  ),
  '/service replicate: cluster': inDirectory(({ dir }, unknown) =>
    replicate({ ...service, cluster: { ...file, ...unknown }, dir }),
  ),
  '/service replicate: cluster.clients': inDirectory(({ dir }, unknown) => {
    const clients = [{ name: 'clerk', publicKey: publicKeyOf(5), ...unknown }];
    return replicate({ ...service, cluster: { ...file, clients }, dir });
  }),
  '/service replicate: nodeOptions': inDirectory(({ dir }, nodeOptions) =>
    replicate({ ...service, cluster: file, dir, nodeOptions }),
  ),
  '/service PbftCalls.with': onCluster(async (members, unknown) => (await members.connect()).with(unknown)),
  '/service PbftEndpoint.setCredentials':
    'It needs certificates, so packages/pbft/test/service/tcp.extended.ts makes the call.',

  '/service-testing testCluster': (unknown) => testCluster({ ...service, ...unknown }),
  '/service-testing testCluster: nodeOptions': (nodeOptions) => testCluster({ ...service, nodeOptions }),
  '/service-testing PbftTestCluster.connect': onCluster((members, unknown) => members.connect(unknown)),
  '/service-testing PbftTestCluster.restart': onCluster((members, unknown) => members.restart('n1', unknown)),
};
