/** Runs the conformance tests for all protocols on the store. */
import { below } from '@dsys/core';
import { protocolCases } from '@dsys/core/testing';
import { describe, test } from 'vitest';
import { quorum } from '../src/index.ts';

/** The node IDs that the conformance tests use. */
const NODES = ['~Ada~', '~Barbara~', '~Edsger~', '~Grace~', '~Leslie~'];

const subject = (more = {}, nodeCount = 3) => ({
  protocol: quorum({ cluster: 'laws', nodes: NODES.slice(0, nodeCount).map((id) => ({ id })), ...more }),
  nodeCount,
  options: (nodes, id) => ({
    seed: nodes.indexOf(id),
    requestTimeoutMs: 20,
    antiEntropyIntervalMs: 400,
    handoffIntervalMs: 60,
    tombstoneGcIntervalMs: 100,
    compactAfterBytes: 500,
  }),
  input(random, ref) {
    const key = `key ${below(random, 4)}`;
    if (below(random, 2) === 0)
      return { type: 'get', ref, key, r: 1 + below(random, Math.min(nodeCount, more.n ?? 3)) };
    const value = below(random, 4) === 0 ? null : Uint8Array.of(below(random, 256));
    const w = 1 + below(random, Math.min(nodeCount, more.n ?? 3));
    return { type: 'put', ref, key, value, context: [], timeMs: below(random, 1_000), w, standIns: true };
  },
  appliesProposals: false,
});

const SUBJECTS = {
  'three nodes with keys of every rule': subject({
    prefixes: { 'key 1': 'newest', 'key 2': 'linearizable', 'key 3': 'set' },
  }),
  'one node': subject({}, 1),
};

for (const [name, each] of Object.entries(SUBJECTS))
  describe(`conformance: ${name}`, () => {
    for (const { name: law, run } of protocolCases(each, { seeds: 1 })) test(law, run);
  });
