/** Every way to start a node class, with the options of a node `n1`. */
import type { Entry, StateMachine } from '@dsys/core';
import { CasRegister, MultiPaxosNode, PaxosNode } from '@dsys/paxos/driver';
import * as paxosAdmin from '@dsys/paxos/operator';
import { PbftNode } from '@dsys/pbft/driver';
import { SigningKey } from '@dsys/pbft/keys';
import * as pbftAdmin from '@dsys/pbft/operator';
import { QuorumNode } from '@dsys/quorum/driver';
import * as quorumAdmin from '@dsys/quorum/operator';
import { RaftNode } from '@dsys/raft/driver';
import * as raftAdmin from '@dsys/raft/operator';

export const machineOf = (apply: (entry: Entry) => Uint8Array): StateMachine => ({
  apply: (entries) => entries.map(apply),
  async *snapshot() {},
  async restore() {},
});
const stateMachine = machineOf(({ bytes }) => bytes);
const keys = [1, 2, 3, 4].map((fill) => SigningKey.from(new Uint8Array(32).fill(fill)));
const replicas = keys.map(({ publicKey }, i) => ({ id: `n${i + 1}`, publicKey: `${publicKey}` }));
export const members = [{ id: 'n1' }];
export const log = { cluster: 'c', stateMachine };

/** The options of the first start differ between the classes, so the table is loosely typed. */
export const CASES = [
  ['RaftNode.bootstrap', RaftNode, raftAdmin, { ...log, members }],
  ['RaftNode.join', RaftNode, raftAdmin, log],
  ['MultiPaxosNode.bootstrap', MultiPaxosNode, paxosAdmin, { ...log, members }],
  ['MultiPaxosNode.join', MultiPaxosNode, paxosAdmin, log],
  ['CasRegister.bootstrap', CasRegister, paxosAdmin, { cluster: 'c', members }],
  ['CasRegister.join', CasRegister, paxosAdmin, { cluster: 'c' }],
  ['PaxosNode.bootstrap', PaxosNode, paxosAdmin, { name: 'c', acceptors: ['n1'] }],
  ['QuorumNode.bootstrap', QuorumNode, quorumAdmin, { cluster: 'c', nodes: members }],
  ['QuorumNode.join', QuorumNode, quorumAdmin, { cluster: 'c', nodes: [{ id: 'n2' }] }],
  [
    'PbftNode.bootstrap',
    PbftNode,
    pbftAdmin,
    { cluster: { name: 'c', replicas }, key: keys[0], clients: [], threads: 0, stateMachine },
  ],
] as unknown as readonly [string, typeof RaftNode, typeof raftAdmin, object][];
