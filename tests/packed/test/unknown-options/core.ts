import { join } from 'node:path';
import { Executor } from '@dsys/core';
import { createClientHandler, httpTransport, listenForClients, openClient } from '@dsys/core/clients';
import { backUpLog, Driver, LogNode, ProtocolNode, startDriver, startLogDriver } from '@dsys/core/driver';
import { handlerFor, listenerFor, probes } from '@dsys/core/operator';
import { defineService } from '@dsys/core/service';
import { connect } from '@dsys/core/service-tcp';
import { ClientSession, sessionMachine, withSessions } from '@dsys/core/sessions';
import { defineSharded } from '@dsys/core/shards';
import { connectSharded } from '@dsys/core/shards-tcp';
import { intercept, protocolCases } from '@dsys/core/testing';
import { newFolder } from '@dsys/machine-kit';
import { replicate as replicateOnPaxos } from '@dsys/paxos/service';
import { replicate } from '@dsys/raft/service';
import { testCluster } from '@dsys/raft/service-testing';
import { testShardedCluster } from '@dsys/raft/shards-testing';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import type { Rows } from './rows.ts';

const IMPLEMENTED = 'Users implement it.';
const NO_OPTIONS = 'Its parameters are state and results, not options.';
const CORE_SETTINGS = "It reads a few fields of a core's settings, which may have any others.";

const nothing = () => undefined;
const bytes = Uint8Array.of(1);

const core = { step: () => [], deadline: () => null, clone: () => core, fingerprint: () => '' };
const protocol = {
  name: 'idle',
  recover: () => ({ core, outputs: [] }),
  encodeMessage: () => bytes,
  decodeMessage: nothing,
  encodeRecords: () => [],
};
const machine = { apply: () => [], snapshot: () => bytes, restore: nothing };
const parts = () => ({ id: 'n1', transport: memoryNetwork().join('n1'), storage: openMemory() });
const start = { how: 'restart', protocol, options: {}, isInitialized: () => true, className: 'Idle' };
const executor = { protocol, core, host: {}, nextPosition: 1 };
const node = { propose: nothing, read: nothing };
const routes = probes({ health: () => ({ live: true, ready: true }) });

/** Nothing listens there, and no call gets as far as connecting. */
const ADDRESS = '127.0.0.1:1';
const nodes = { n1: `https://${ADDRESS}/` };
const tls = { cert: 'unread', key: 'unread', ca: 'unread' };

const counter = { state: { count: 0 }, commands: { add: (state) => ++state.count } };
const bank = defineSharded({ initial: () => ({ balance: 0 }), commands: {} });
const member = () => ({
  ...counter,
  name: 'test',
  id: 'n1',
  members: { n1: ADDRESS },
  dir: join(newFolder('dsys-options-'), 'n1'),
});

/** Returns a function that makes a row from a call on a fresh resource. */
const rowsOn = (open) => (call) => async (unknown) => {
  const resource = await open();
  try {
    await call(resource, unknown);
  } finally {
    await resource.close();
  }
};

const onClient = rowsOn(() => openClient({ nodes }));
const onDriver = rowsOn(() => Driver.start({ ...parts(), protocol, options: {} }));
const onNode = (call) =>
  onDriver((driver, unknown) =>
    call(new LogNode({ driver, events: [], stateMachine: withSessions(machine) }), unknown),
  );
const onCluster = rowsOn(() => testCluster({ ...counter, members: ['n1'] }));
const onMember = (call) => onCluster((cluster, unknown) => call(cluster.member('n1'), unknown));
const onCustomCluster = rowsOn(() => testCluster({ stateMachine: machine, members: ['n1'] }));
const onShards = rowsOn(() => testShardedCluster(bank, { shards: 1, members: ['n1'] }));
const onShardedClient = (call) => onShards(async (cluster, unknown) => call(await cluster.connect(), unknown));

const each = (reason: string, ...names: string[]) => Object.fromEntries(names.map((name) => [name, reason]));

export const rows: Rows = {
  'new Executor': (unknown) => new Executor({ ...executor, ...unknown }),
  'new Executor: limits': (unknown) => new Executor({ ...executor, limits: unknown }),
  ...each(IMPLEMENTED, 'Protocol.recover', 'Protocol.onSuspendResume'),

  '/clients new Client': 'Only its type is exported; see /clients openClient.',
  '/clients openClient': (unknown) => openClient({ nodes, ...unknown }),
  '/clients openClient: tls': (unknown) => openClient({ nodes, tls: { ca: tls.ca, ...unknown } }),
  '/clients Client.propose': onClient((client, unknown) => client.propose(bytes, unknown)),
  '/clients Client.read': onClient((client, unknown) => client.read(bytes, unknown)),
  '/clients createClientHandler': (unknown) => createClientHandler(node, unknown),
  '/clients httpTransport': (unknown) => httpTransport(undefined, unknown),
  '/clients httpTransport: tls': (unknown) => httpTransport({ ...tls, ...unknown }),
  '/clients listenForClients': (unknown) => listenForClients({ node, ...unknown }),
  '/clients listenForClients: tls': (unknown) => listenForClients({ node, tls: { ...tls, ...unknown } }),
  ...each(
    'It calls checkCredentials, like /clients listenForClients: tls.',
    '/clients Client.setCredentials',
    '/clients ClientListener.setCredentials',
  ),
  ...each(
    IMPLEMENTED,
    '/clients NodeForClients.propose',
    '/clients NodeForClients.read',
    '/clients ClientTransport.setCredentials',
    '/clients RpcClient.request',
  ),

  '/driver Driver.start': (unknown) => Driver.start({ ...parts(), protocol, options: {}, ...unknown }),
  '/driver Driver.start: limits': (unknown) => Driver.start({ ...parts(), protocol, options: {}, limits: unknown }),
  '/driver Driver.propose': onDriver((driver, unknown) => driver.propose(bytes, unknown)),
  '/driver Driver.ask': onDriver((driver, unknown) => driver.ask(nothing, unknown)),
  '/driver Driver.close': onDriver((driver, unknown) => driver.close(unknown)),
  // The first parameter has all options of a node class, which checks them.
  '/driver startDriver': (unknown) => startDriver(parts(), { ...start, ...unknown }),
  '/driver startDriver: errors': (unknown) => startDriver(parts(), { ...start, errors: unknown }),
  '/driver startLogDriver': (unknown) =>
    startLogDriver({ ...parts(), stateMachine: machine }, { ...start, ...unknown }),
  '/driver startLogDriver: limits': (unknown) =>
    startLogDriver({ ...parts(), stateMachine: machine, limits: unknown }, start),
  '/driver new ProtocolNode': onDriver((driver, unknown) => new ProtocolNode({ driver, events: [], ...unknown })),
  '/driver new LogNode': onDriver(
    (driver, unknown) => new LogNode({ driver, events: [], stateMachine: machine, ...unknown }),
  ),
  '/driver LogNode.propose': onNode((node, unknown) => node.propose(bytes, unknown)),
  '/driver LogNode.read': onNode((node, unknown) => node.read(unknown)),
  '/driver LogNode.openSession': onNode((node, unknown) => node.openSession(unknown)),
  '/driver LogNode.close': onNode((node, unknown) => node.close(unknown)),
  '/driver backUpLog': (unknown) => backUpLog({ node }, unknown),
  '/driver backUpLog: parts': (unknown) => backUpLog({ node, ...unknown }, {}),
  ...each(
    IMPLEMENTED,
    '/driver BackupParts.headOf',
    '/driver Meter.createHistogram',
    '/driver Meter.createObservableCounter',
    '/driver Meter.createObservableGauge',
  ),

  '/operator listenerFor': (unknown) => listenerFor(routes, unknown),
  '/operator handlerFor': (unknown) => handlerFor(routes, unknown),
  '/operator backupReply': NO_OPTIONS,

  '/sessions new ClientSession': (unknown) => new ClientSession(1, unknown),
  '/sessions sessionMachine': (unknown) => sessionMachine(machine, unknown),
  '/sessions withSessions': (unknown) => withSessions(machine, unknown),

  ...each(IMPLEMENTED, '/snapshots BackupFormat.wrong', '/snapshots CoverableLog.restart'),
  ...each(
    NO_OPTIONS,
    ...['startDigesting', 'compactLog', 'removeOutdated', 'snapshotTaken', 'takeSnapshot'].map(
      (f) => `/snapshots ${f}`,
    ),
  ),
  ...each(
    CORE_SETTINGS,
    ...['retentionIndex', 'receiveChunk', 'continueSending', 'retrySending', 'startSending'].map(
      (f) => `/snapshots ${f}`,
    ),
  ),

  '/testing protocolCases': (unknown) => protocolCases({ protocol }, unknown),
  '/testing intercept': (unknown) => intercept(protocol, unknown),

  '/service defineService': (unknown) => defineService({ ...counter, ...unknown }),
  ...each(
    IMPLEMENTED,
    ...['propose', 'read', 'changeMembers', 'cancelChange', 'transferLeadership', 'rescueBackup', 'close'].map(
      (method) => `/service ServiceNode.${method}`,
    ),
    ...['bootstrap', 'join', 'restart'].map((method) => `/service ServiceProtocol.${method}`),
  ),
  '/service TestCluster.connect': onCluster((cluster, unknown) => cluster.connect(unknown)),
  '/service TestCluster.restart': onCluster((cluster, unknown) => cluster.restart('n1', unknown)),
  '/service TestCluster.restart: nodeOptions': onCluster((cluster, nodeOptions) =>
    cluster.restart('n1', { nodeOptions }),
  ),
  '/service CallsOf.with': onMember((db, unknown) => db.with(unknown)),
  'defineService: alarm': (unknown) =>
    defineService({ state: {}, commands: { nothing }, alarm: { command: 'nothing', at: nothing, ...unknown } }),
  '/service CallsOf.as': 'It takes a definition, whose names defineService checks.',
  '/service Members.add': onMember((db, unknown) => db.members.add('n2', 'n2', unknown)),
  '/service Members.invite': onMember((db, unknown) => db.members.invite('n2', unknown)),
  '/service Members.promote': onMember((db, unknown) => db.members.promote('n1', unknown)),
  '/service Members.update': onMember((db, unknown) => db.members.update('n1', 'new', unknown)),
  '/service Members.remove': onMember((db, unknown) => db.members.remove('n1', unknown)),
  '/service Members.list': onMember((db, unknown) => db.members.list(unknown)),
  '/service ServiceMember.snapshot': onMember((db, unknown) => db.snapshot(unknown)),
  '/service Service.read': onMember((db, unknown) => db.read(nothing, unknown)),
  '/service Service.activate': onMember((db, unknown) => db.activate(unknown)),
  '/service Service.resetClock': onMember((db, unknown) => db.resetClock(unknown)),
  '/service Service.pauseAlarm': onMember((db, unknown) => db.pauseAlarm(unknown)),
  '/service Service.resumeAlarm': onMember((db, unknown) => db.resumeAlarm(unknown)),
  '/service Service.checkState': onMember((db, unknown) => db.checkState(unknown)),
  '/service Service.repair': onMember((db, unknown) => db.repair({ from: 'n1', ...unknown })),
  '/service Service.cancelRepair': onMember((db, unknown) => db.cancelRepair(unknown)),
  '/service CustomService.propose': onCustomCluster((cluster, unknown) => cluster.member('n1').propose(bytes, unknown)),
  '/service CustomService.read': onCustomCluster((cluster, unknown) => cluster.member('n1').read(nothing, unknown)),

  '/service-tcp connect': (unknown) => connect({ name: 'test', members: { n1: ADDRESS }, ...unknown }),
  '/service-tcp connect: tls': (unknown) =>
    connect({ name: 'test', members: { n1: ADDRESS }, tls: { ...tls, ...unknown } }),
  'replicate: tls': (unknown) => replicate({ ...member(), tls: { ...tls, ...unknown } }),
  'replicate: admin': (unknown) => replicate({ ...member(), admin: { listen: ADDRESS, ...unknown } }),
  'replicate: nodeOptions of Raft': (nodeOptions) => replicate({ ...member(), nodeOptions }),
  'replicate: nodeOptions of Multi-Paxos': (nodeOptions) => replicateOnPaxos({ ...member(), nodeOptions }),

  '/shards ShardedTestCluster.connect': onShards((cluster, unknown) => cluster.connect(unknown)),
  '/shards TestShard.restart': onShards((cluster, unknown) => cluster.shard(0).restart('n1', unknown)),
  '/shards ShardedCalls.with': onShardedClient((db, unknown) => db.with(unknown)),
  '/shards ShardedCalls.import': onShardedClient((db, unknown) => db.import([], unknown)),
  '/shards ShardedCalls.pauseTransactions': onShardedClient((db, unknown) => db.pauseTransactions(nothing, unknown)),
  '/shards-tcp connectSharded': (unknown) =>
    connectSharded(bank, { name: 'test', shards: [{ n1: ADDRESS }], ...unknown }),
  '/shards-tcp connectSharded: tls': (unknown) =>
    connectSharded(bank, { name: 'test', shards: [{ n1: ADDRESS }], tls: { ...tls, ...unknown } }),
};
