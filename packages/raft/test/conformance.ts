/** Adapts Raft to the conformance tests of `@dsys/core/testing`. */
import { below } from '@dsys/core';
import type { ProtocolUnderTest } from '@dsys/core/testing';
import { type Member, type RaftOptions, type RaftTypes, raft } from '../src/index.ts';

export function subject(options: Partial<RaftOptions> = {}, nodeCount = 3): ProtocolUnderTest<RaftTypes> {
  return {
    protocol: raft({ cluster: 'laws' }),
    nodeCount,
    options: (nodes, id) => ({
      bootstrap: {
        voters: nodes.map((node) => ({ id: node, incarnation: 1, address: '' })),
        outgoing: null,
        learners: [],
      },
      seed: nodes.indexOf(id),
      electionTimeoutMs: { min: 30, max: 60 },
      heartbeatMs: 10,
      ...options,
    }),
    input: (_random, ref) => ({ type: 'read', ref }),
  };
}

/** Three initial members, with constant changes between all three and two of them. */
export function changing(): ProtocolUnderTest<RaftTypes> {
  let ids: readonly string[] = [];
  const member = (id: string): Member => ({ id, incarnation: 1, address: 'somewhere' });
  const inner = subject({ snapshotAfterBytes: 200, keepBytes: 50 });
  return {
    ...inner,
    options(nodes, id) {
      ids = nodes;
      return inner.options(nodes, id);
    },
    input(random, ref) {
      const kind = below(random, 4);
      if (kind === 0) return { type: 'read', ref };
      if (kind === 1) return { type: 'transfer', ref, to: ids[below(random, ids.length)]! };
      if (kind === 2) return { type: 'cancelChange', ref };
      const out = below(random, ids.length + 1); // Possibly no node.
      const voters = ids.filter((_, i) => i !== out).map(member);
      return { type: 'changeMembers', ref, target: { voters, learners: [] } };
    },
  };
}
