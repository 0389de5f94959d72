/** Protocol conformance tests for CASPaxos, with small limits that force message splitting and compaction. */

import { below } from '@dsys/core';
import { type ProtocolUnderTest, protocolCases } from '@dsys/core/testing';
import { nodeIds } from '@dsys/scenario-kit/conformance';
import { test } from 'vitest';
import { type CasTypes, casPaxos, encodeRequest } from '../../src/index.js';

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

/** These properties inspect each step several times and take about a second each. */
const SLOW = /^(?:the same state|a clone|a core never modifies|a fingerprint|a run is reproducible)/;

for (const { name, run } of protocolCases(subject, { seeds: 1 }))
  test(name, { tags: SLOW.test(name) ? 'extended' : [] }, run);
