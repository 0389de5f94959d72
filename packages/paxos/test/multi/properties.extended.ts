/** Protocol conformance tests for Multi-Paxos: with frequent snapshots and paged promises, and on a single node. */
import type { ProtocolUnderTest } from '@dsys/core/testing';
import { nodeIds, testConformance } from '@dsys/scenario-kit/conformance';
import { type MultiPaxosOptions, type MultiPaxosTypes, multiPaxos } from '../../src/index.ts';

const subject = (options: MultiPaxosOptions, nodeCount = 3): ProtocolUnderTest<MultiPaxosTypes> => ({
  protocol: multiPaxos({ cluster: 'laws', members: nodeIds(nodeCount).map((id) => ({ id })) }),
  nodeCount,
  options: (nodes, id) => ({
    seed: nodes.indexOf(id),
    electionTimeoutMs: { min: 30, max: 60 },
    heartbeatMs: 10,
    ...options,
  }),
  input: (_random, ref) => ({ type: 'read', ref }),
});

testConformance({
  'three nodes that take snapshots all the time': subject({
    snapshotAfterBytes: 200,
    keepBytes: 50,
    chunkBytes: 16,
    appendBytes: 40,
  }),
  'one node': subject({ snapshotAfterBytes: 100 }, 1),
});
