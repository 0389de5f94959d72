/** Protocol conformance tests for Multi-Paxos: with frequent snapshots and paged promises, and on a single node. */
import { type ProtocolUnderTest, protocolCases } from '@dsys/core/testing';
import { describe, test } from 'vitest';
import { type MultiPaxosOptions, type MultiPaxosTypes, multiPaxos } from '../../src/index.js';

/** The node IDs that the conformance tests use. */
const NODES = ['~Ada~', '~Barbara~', '~Edsger~'];

const subject = (options: MultiPaxosOptions, nodeCount = 3): ProtocolUnderTest<MultiPaxosTypes> => ({
  protocol: multiPaxos({ cluster: 'laws', members: NODES.slice(0, nodeCount).map((id) => ({ id })) }),
  nodeCount,
  options: (nodes, id) => ({
    seed: nodes.indexOf(id),
    electionTimeoutMs: { min: 30, max: 60 },
    heartbeatMs: 10,
    ...options,
  }),
  input: (_random, ref) => ({ type: 'read', ref }),
});

const SUBJECTS: Record<string, ProtocolUnderTest<MultiPaxosTypes>> = {
  'three nodes that take snapshots all the time': subject({
    snapshotAfterBytes: 200,
    keepBytes: 50,
    chunkBytes: 16,
    appendBytes: 40,
  }),
  'one node': subject({ snapshotAfterBytes: 100 }, 1),
};

for (const [name, each] of Object.entries(SUBJECTS))
  describe(`conformance: ${name}`, () => {
    for (const { name: law, run } of protocolCases(each, { seeds: 1 })) test(law, run);
  });
