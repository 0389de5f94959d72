import { casPaxos, checkQuorums, multiPaxos, paxos, withBufferedSnapshots } from '@dsys/paxos';
import { CasRegister, MultiPaxosNode, PaxosNode, recoverLog, restoreLog, restoreRegisters } from '@dsys/paxos/driver';
import { operatorHandler, operatorListener } from '@dsys/paxos/operator';
import { defineService, replayData, replicate } from '@dsys/paxos/service';
import { rehearseUpgrade, replicateIn, testCluster } from '@dsys/paxos/service-testing';
import { defineSharded, replicateShard } from '@dsys/paxos/shards';
import { testShardedCluster } from '@dsys/paxos/shards-testing';
import { mockCasUpgrade, mockLogUpgrade, mockUpgrade } from '@dsys/paxos/upgrade-testing';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import type { Rows } from './rows.ts';

const INSTANCE = { name: 'c', acceptors: ['n1'] };
const MEMBER = { id: 'n1', address: 'n1' };
const GROUP = { cluster: 'c', members: [MEMBER] };
const MAJORITY = { kind: 'majority', members: ['n1'] };
const QUORUMS = { phase1: MAJORITY, phase2: MAJORITY };
const RANGE = { min: 300, max: 600 };
const TARGET = { voters: [MEMBER], learners: [] };
const VALUE = Uint8Array.of(1);

const stateMachine = withBufferedSnapshots({
  apply: (entries) => entries.map(() => VALUE),
  snapshot: () => VALUE,
  restore: () => undefined,
});

/** Starts a node with `options`, calls `use` with it, and closes everything. */
const startWith =
  (start, required: object) =>
  async (options: object, use = (_node) => undefined) => {
    const [transport, storage] = [memoryNetwork().join('n1'), openMemory()];
    try {
      const node = await start({ id: 'n1', transport, storage, ...required, ...options });
      try {
        await use(node);
      } finally {
        await node.close();
      }
    } finally {
      await Promise.all([transport.close(), storage.close()]);
    }
  };

const single = startWith(PaxosNode.bootstrap, INSTANCE);
const multi = startWith(MultiPaxosNode.bootstrap, { ...GROUP, stateMachine });
const cas = startWith(CasRegister.bootstrap, GROUP);
const on = (start, call) => (unknown: object) => start({}, (node) => call(node, unknown));

const recover = (protocol, options: object) =>
  protocol.recover(options, { id: 'n1', boot: 1, damage: null, snapshots: [] }, [], 0);

const LOG_BACKUP = { from: { cluster: 'old' }, snapshot: {}, bytes: (async function* () {})() };
const REGISTER_BACKUP = { cluster: 'old', registers: new Map() };
const SURVIVOR = { records: [], snapshots: { read: () => undefined } };
const NEW_CLUSTER = { cluster: 'c', member: MEMBER };

const COUNTER = { name: 'counter', state: { count: 0 }, commands: { add: (state) => ++state.count } };
const SHARDED = defineSharded({ initial: () => ({ count: 0 }), commands: COUNTER.commands });
const MEMBERS = { n1: '127.0.0.1:1' };

const DEFINED = defineService({ state: COUNTER.state, commands: COUNTER.commands });

export const rows: Rows = {
  paxos: (unknown) => paxos({ ...INSTANCE, ...unknown }),
  'paxos: quorums': (unknown) => paxos({ ...INSTANCE, quorums: { ...QUORUMS, ...unknown } }),
  'paxos: quorums.phase2': (unknown) =>
    paxos({ ...INSTANCE, quorums: { ...QUORUMS, phase2: { ...MAJORITY, ...unknown } } }),
  'paxos: recover': (unknown) => recover(paxos(INSTANCE), unknown),
  multiPaxos: (unknown) => multiPaxos({ ...GROUP, ...unknown }),
  'multiPaxos: members': (unknown) => multiPaxos({ ...GROUP, members: [{ ...MEMBER, ...unknown }] }),
  'multiPaxos: quorums': (unknown) => multiPaxos({ ...GROUP, quorums: { ...QUORUMS, ...unknown } }),
  'multiPaxos: recover': (unknown) => recover(multiPaxos(GROUP), unknown),
  casPaxos: (unknown) => casPaxos({ ...GROUP, ...unknown }),
  'casPaxos: members': (unknown) => casPaxos({ ...GROUP, members: [{ ...MEMBER, ...unknown }] }),
  'casPaxos: recover': (unknown) => recover(casPaxos(GROUP), unknown),
  checkQuorums: (unknown) => checkQuorums({ ...MAJORITY, ...unknown }),

  '/driver PaxosNode.bootstrap': single,
  '/driver PaxosNode.bootstrap: retryMs': (unknown) => single({ retryMs: { ...RANGE, ...unknown } }),
  '/driver PaxosNode.bootstrap: limits': (unknown) => single({ limits: unknown }),
  '/driver PaxosNode.restart': startWith(PaxosNode.restart, INSTANCE),
  '/driver PaxosNode.propose': on(single, (node, unknown) => node.propose(VALUE, unknown)),
  '/driver PaxosNode.decided': on(single, (node, unknown) => node.decided(unknown)),

  '/driver MultiPaxosNode.bootstrap': multi,
  '/driver MultiPaxosNode.bootstrap: electionTimeoutMs': (unknown) =>
    multi({ electionTimeoutMs: { ...RANGE, ...unknown } }),
  '/driver MultiPaxosNode.bootstrap: leaseReads': (unknown) => multi({ leaseReads: { maxDriftPpm: 0, ...unknown } }),
  '/driver MultiPaxosNode.bootstrap: limits': (unknown) => multi({ limits: unknown }),
  '/driver MultiPaxosNode.join': startWith(MultiPaxosNode.join, { cluster: 'c', stateMachine }),
  '/driver MultiPaxosNode.restart': startWith(MultiPaxosNode.restart, { cluster: 'c', stateMachine }),
  '/driver MultiPaxosNode.propose': on(multi, (node, unknown) => node.propose(VALUE, unknown)),
  '/driver MultiPaxosNode.changeMembers': on(multi, (node, unknown) => node.changeMembers(TARGET, unknown)),
  '/driver MultiPaxosNode.changeMembers: target': on(multi, (node, unknown) =>
    node.changeMembers({ ...TARGET, ...unknown }),
  ),
  '/driver MultiPaxosNode.changeMembers: learners': on(multi, (node, unknown) =>
    node.changeMembers({ ...TARGET, learners: [{ id: 'n2', ...unknown }] }),
  ),
  '/driver MultiPaxosNode.changeMembers: quorums': on(multi, (node, unknown) =>
    node.changeMembers({ ...TARGET, quorums: { ...QUORUMS, ...unknown } }),
  ),
  '/driver MultiPaxosNode.cancelChange': on(multi, (node, unknown) => node.cancelChange(unknown)),
  '/driver MultiPaxosNode.transferLeadership': on(multi, (node, unknown) => node.transferLeadership('n1', unknown)),
  '/driver MultiPaxosNode.backup': on(multi, (node, unknown) => node.backup(unknown)),
  '/driver MultiPaxosNode.rescueBackup': on(multi, (node, unknown) => node.rescueBackup(unknown)),

  '/driver CasRegister.bootstrap': cas,
  '/driver CasRegister.bootstrap: retryMs': (unknown) => cas({ retryMs: { ...RANGE, ...unknown } }),
  '/driver CasRegister.bootstrap: limits': (unknown) => cas({ limits: unknown }),
  '/driver CasRegister.join': startWith(CasRegister.join, { cluster: 'c' }),
  '/driver CasRegister.restart': startWith(CasRegister.restart, { cluster: 'c' }),
  '/driver CasRegister.get': on(cas, (node, unknown) => node.get('a', unknown)),
  '/driver CasRegister.set': on(cas, (node, unknown) => node.set('a', VALUE, unknown)),
  '/driver CasRegister.delete': on(cas, (node, unknown) => node.delete('a', unknown)),
  '/driver CasRegister.compareAndSet': on(cas, (node, unknown) => node.compareAndSet('a', null, VALUE, unknown)),
  '/driver CasRegister.add': on(cas, (node, unknown) => node.add('a', 1, unknown)),
  '/driver CasRegister.change': on(cas, (node, unknown) => node.change('a', 'set', VALUE, unknown)),
  '/driver CasRegister.changeMembers': on(cas, (node, unknown) => node.changeMembers(TARGET, unknown)),
  '/driver CasRegister.changeMembers: target': on(cas, (node, unknown) =>
    node.changeMembers({ ...TARGET, ...unknown }),
  ),
  '/driver CasRegister.changeMembers: voters': on(cas, (node, unknown) =>
    node.changeMembers({ voters: [{ ...MEMBER, ...unknown }] }),
  ),

  '/driver restoreLog': (unknown) => restoreLog(openMemory(), { ...NEW_CLUSTER, ...unknown }, LOG_BACKUP),
  '/driver restoreLog: member': (unknown) =>
    restoreLog(openMemory(), { cluster: 'c', member: { ...MEMBER, ...unknown } }, LOG_BACKUP),
  '/driver restoreRegisters': (unknown) =>
    restoreRegisters(openMemory(), { ...NEW_CLUSTER, ...unknown }, REGISTER_BACKUP),
  '/driver recoverLog': (unknown) => recoverLog(openMemory(), { ...NEW_CLUSTER, ...unknown }, SURVIVOR),

  '/operator operatorListener': on(single, operatorListener),
  '/operator operatorHandler': on(single, operatorHandler),

  '/upgrade-testing mockUpgrade': (unknown) => mockUpgrade({ ...INSTANCE, ...unknown }),
  '/upgrade-testing mockLogUpgrade': (unknown) => mockLogUpgrade({ ...GROUP, ...unknown }),
  '/upgrade-testing mockCasUpgrade': (unknown) => mockCasUpgrade({ ...GROUP, ...unknown }),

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
