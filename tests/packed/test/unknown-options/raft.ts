import { raft, readDisk, recoverFromSurvivor, withBufferedSnapshots } from '@dsys/raft';
import { RaftNode } from '@dsys/raft/driver';
import { operatorHandler, operatorListener } from '@dsys/raft/operator';
import { defineService, replayData, replicate } from '@dsys/raft/service';
import { rehearseUpgrade, replicateIn, testCluster } from '@dsys/raft/service-testing';
import { defineSharded, replicateShard } from '@dsys/raft/shards';
import { testShardedCluster } from '@dsys/raft/shards-testing';
import { mockUpgrade } from '@dsys/raft/upgrade-testing';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import type { Rows } from './rows.ts';

const GROUP = { cluster: 'c' };
const MEMBER = { id: 'n1', incarnation: 1, address: 'n1' };
const TARGET = { voters: [MEMBER], learners: [] };
const CONFIGURATION = { ...TARGET, outgoing: null };
const SURVIVOR = { to: GROUP, member: MEMBER };
const VALUE = Uint8Array.of(1);

const stateMachine = withBufferedSnapshots({
  apply: (entries) => entries.map(() => VALUE),
  snapshot: () => VALUE,
  restore: () => undefined,
});

/** Starts a node with `options`, calls `use` with it, and closes everything. */
const startWith =
  (start) =>
  async (options: object, use = (_node) => undefined) => {
    const [transport, storage] = [memoryNetwork().join('n1'), openMemory()];
    try {
      const node = await start({ ...GROUP, id: 'n1', members: [MEMBER], transport, storage, stateMachine, ...options });
      try {
        await use(node);
      } finally {
        await node.close();
      }
    } finally {
      await Promise.all([transport.close(), storage.close()]);
    }
  };

const bootstrap = startWith(RaftNode.bootstrap);
const onNode = (call) => (unknown: object) => bootstrap({}, (node) => call(node, unknown));

const recover = (options: object) =>
  raft(GROUP).recover({ bootstrap: null, ...options }, { id: 'n1', boot: 1, damage: null, snapshots: [] }, [], 0);

const COUNTER = { name: 'counter', state: { count: 0 }, commands: { add: (state) => ++state.count } };
const SHARDED = defineSharded({ initial: () => ({ count: 0 }), commands: COUNTER.commands });
const MEMBERS = { n1: '127.0.0.1:1' };

const DEFINED = defineService({ state: COUNTER.state, commands: COUNTER.commands });

export const rows: Rows = {
  raft: (unknown) => raft({ ...GROUP, ...unknown }),
  'raft: recover': recover,
  'raft: bootstrap': (unknown) => recover({ bootstrap: { ...CONFIGURATION, ...unknown } }),
  'raft: bootstrap.voters': (unknown) =>
    recover({ bootstrap: { ...CONFIGURATION, voters: [{ ...MEMBER, ...unknown }] } }),
  encodeMessage: 'The group is a part of the frame, like the message.',
  decodeMessage: 'The group is the part of the frame that the caller expects.',
  'new RaftCore': 'It takes a state.',
  readDisk: (unknown) => readDisk([], unknown),
  recoverFromSurvivor: (unknown) => recoverFromSurvivor([], { ...SURVIVOR, ...unknown }),
  'recoverFromSurvivor: to': (unknown) => recoverFromSurvivor([], { ...SURVIVOR, to: { ...GROUP, ...unknown } }),
  'recoverFromSurvivor: member': (unknown) =>
    recoverFromSurvivor([], { ...SURVIVOR, member: { ...MEMBER, ...unknown } }),

  '/driver RaftNode.bootstrap': bootstrap,
  '/driver RaftNode.bootstrap: members': (unknown) => bootstrap({ members: [{ ...MEMBER, ...unknown }] }),
  '/driver RaftNode.bootstrap: electionTimeoutMs': (unknown) =>
    bootstrap({ electionTimeoutMs: { min: 300, max: 600, ...unknown } }),
  '/driver RaftNode.bootstrap: leaseReads': (unknown) => bootstrap({ leaseReads: { maxDriftPpm: 0, ...unknown } }),
  '/driver RaftNode.bootstrap: limits': (unknown) => bootstrap({ limits: unknown }),
  '/driver RaftNode.join': startWith(RaftNode.join),
  '/driver RaftNode.restart': startWith(RaftNode.restart),
  '/driver RaftNode.propose': onNode((node, unknown) => node.propose(VALUE, unknown)),
  '/driver RaftNode.read': onNode((node, unknown) => node.read(unknown)),
  '/driver RaftNode.changeMembers': onNode((node, unknown) => node.changeMembers(TARGET, unknown)),
  '/driver RaftNode.changeMembers: target': onNode((node, unknown) => node.changeMembers({ ...TARGET, ...unknown })),
  '/driver RaftNode.changeMembers: learners': onNode((node, unknown) =>
    node.changeMembers({ ...TARGET, learners: [{ ...MEMBER, id: 'n2', ...unknown }] }),
  ),
  '/driver RaftNode.cancelChange': onNode((node, unknown) => node.cancelChange(unknown)),
  '/driver RaftNode.transferLeadership': onNode((node, unknown) => node.transferLeadership('n1', unknown)),
  '/driver RaftNode.backup': onNode((node, unknown) => node.backup(unknown)),
  '/driver RaftNode.rescueBackup': onNode((node, unknown) => node.rescueBackup(unknown)),

  '/operator operatorListener': onNode(operatorListener),
  '/operator operatorHandler': onNode(operatorHandler),
  '/etcd-trace etcdView': 'It takes a state.',
  '/upgrade-testing mockUpgrade': (unknown) => mockUpgrade({ ...GROUP, ...unknown }),

  '/service replicate': (unknown) => replicate({ ...COUNTER, id: 'n1', members: MEMBERS, dir: 'unused', ...unknown }),
  '/service replayData': (unknown) => replayData({ definition: DEFINED, path: 'unused', ...unknown }),
  '/service-testing testCluster': (unknown) => testCluster({ ...COUNTER, ...unknown }),
  '/service-testing testCluster: nodeOptions': (unknown) => testCluster({ ...COUNTER, nodeOptions: unknown }),
  '/service-testing replicateIn': (unknown) =>
    replicateIn({ transport: memoryNetwork().join('n1') }, { ...COUNTER, ...unknown }),
  '/service-testing rehearseUpgrade': (unknown) => rehearseUpgrade({ from: DEFINED, to: DEFINED, ...unknown }),
  '/shards replicateShard': (unknown) =>
    replicateShard(SHARDED, { name: 'c', id: 'n1', shard: 0, shards: [MEMBERS], dir: 'unused', ...unknown }),
  '/shards-testing testShardedCluster': (unknown) => testShardedCluster(SHARDED, unknown),
};
