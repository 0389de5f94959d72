/** A node class that is called with `new` names the calls that start a node. */
import { CasRegister, MultiPaxosNode, PaxosNode } from '@dsys/paxos/driver';
import { PbftNode } from '@dsys/pbft/driver';
import { QuorumNode } from '@dsys/quorum/driver';
import { RaftNode } from '@dsys/raft/driver';
import { expect, test } from 'vitest';

test.each([
  ['RaftNode', RaftNode, /RaftNode\.bootstrap\(\).*replicate\(\) from @dsys\/raft/],
  ['MultiPaxosNode', MultiPaxosNode, /MultiPaxosNode\.bootstrap\(\).*replicate\(\) from @dsys\/paxos/],
  ['PbftNode', PbftNode, /PbftNode\.bootstrap\(\).*replicate\(\) from @dsys\/pbft/],
  ['PaxosNode', PaxosNode, /PaxosNode\.bootstrap\(\)/],
  ['CasRegister', CasRegister, /CasRegister\.bootstrap\(\)/],
  ['QuorumNode', QuorumNode, /QuorumNode\.bootstrap\(\)/],
])('new %s() names the factory to use', (_, nodeClass, advice) => {
  for (const args of [[], [{ id: 'n1', members: ['n1', 'n2', 'n3'] }]]) {
    expect(() => Reflect.construct(nodeClass, args)).toThrow(advice);
  }
});
