/**
 * Protocol conformance tests for single-decree Paxos: with classic ballots, with a fast round, and with separate roles.
 */
import { type ProtocolUnderTest, protocolCases } from '@dsys/core/testing';
import { describe, test } from 'vitest';
import { type PaxosInstance, type PaxosTypes, paxos } from '../src/index.js';

/** The node IDs that the conformance tests use. */
const NODES = ['~Ada~', '~Barbara~', '~Edsger~', '~Grace~', '~Leslie~'];

const subject = (instance: Partial<PaxosInstance> = {}, nodeCount = 3): ProtocolUnderTest<PaxosTypes> => ({
  protocol: paxos({ name: 'laws', acceptors: NODES.slice(0, nodeCount), ...instance }),
  nodeCount,
  options: (nodes, id) => ({ seed: nodes.indexOf(id), retryMs: { min: 10, max: 80 }, learnIntervalMs: 50 }),
  appliesProposals: false,
});

const SUBJECTS: Record<string, ProtocolUnderTest<PaxosTypes>> = {
  'three nodes': subject(),
  'three nodes with a fast round': subject({ fast: true }),
  'separate acceptors, proposer and learner': subject(
    { acceptors: NODES.slice(0, 3), proposers: [NODES[3]!], learners: [NODES[4]!] },
    5,
  ),
  'one node': subject({}, 1),
};

for (const [name, each] of Object.entries(SUBJECTS))
  describe(`conformance: ${name}`, () => {
    for (const { name: law, run } of protocolCases(each, { seeds: 1 })) test(law, run);
  });
