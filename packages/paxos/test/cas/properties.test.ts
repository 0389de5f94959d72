/** Protocol conformance tests for CASPaxos, with small limits that force message splitting and compaction. */

import { below } from '@dsys/core';
import type { ProtocolUnderTest } from '@dsys/core/testing';
import { nodeIds, testConformance } from '@dsys/scenario-kit/conformance';
import { type CasTypes, casPaxos, encodeRequest } from '../../src/index.ts';

const CHANGES = ['get', 'set', 'delete', 'add'];

const subject: ProtocolUnderTest<CasTypes> = {
  protocol: casPaxos({ cluster: 'laws', members: nodeIds(3).map((id) => ({ id })) }),
  options: (nodes, id) => ({
    seed: nodes.indexOf(id),
    ballotTimeoutMs: 50,
    retryMs: { min: 5, max: 40 },
    requestTimeoutMs: 400,
    tombstoneGcIntervalMs: 200,
    batchBytes: 150,
    maxObsoleteRecords: 30,
    maxObsoleteBytes: 300,
  }),
  command: (random) =>
    encodeRequest({
      key: `k${below(random, 3)}`,
      change: CHANGES[below(random, CHANGES.length)]!,
      argument: new TextEncoder().encode(`${below(random, 10)}`),
    }),
  appliesProposals: false,
};

testConformance({ 'three nodes': subject });
