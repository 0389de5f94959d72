/**
 * Protocol conformance tests for single-decree Paxos: with classic ballots, with a fast round, and with separate roles.
 */
import type { ProtocolUnderTest } from '@dsys/core/testing';
import { nodeIds, testConformance } from '@dsys/scenario-kit/conformance';
import { type PaxosInstance, type PaxosTypes, paxos } from '../src/index.ts';

const subject = (instance: Partial<PaxosInstance> = {}, nodeCount = 3): ProtocolUnderTest<PaxosTypes> => ({
  protocol: paxos({ name: 'laws', acceptors: nodeIds(nodeCount), ...instance }),
  nodeCount,
  options: (nodes, id) => ({ seed: nodes.indexOf(id), retryMs: { min: 10, max: 80 }, learnIntervalMs: 50 }),
  appliesProposals: false,
});

testConformance({
  'three nodes': subject(),
  'three nodes with a fast round': subject({ fast: true }),
  'separate acceptors, proposer and learner': subject(
    { acceptors: nodeIds(3), proposers: ['~Grace~'], learners: ['~Leslie~'] },
    5,
  ),
  'one node': subject({}, 1),
});
