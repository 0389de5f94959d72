/** Adapts `RaftNode` and `MultiPaxosNode` to the membership simulation. */
import { withBufferedSnapshots } from '@dsys/core';
import type { Call, ClusterNode, Protocol, StartMethod, Voter } from './types.ts';

type Result = Promise<{ readonly outcome: string; readonly reason?: string }>;

interface LogNode extends ClusterNode {
  propose(command: Uint8Array, call: Call): Result;
  read(call: Call): Result;
  changeMembers(target: { readonly voters: readonly Voter[]; readonly learners: readonly Voter[] }, call: Call): Result;
  transferLeadership(to: string, call: Call): Result;
}

/** Small messages make a returning node pass through each configuration that it has missed. */
const TUNING = { electionTimeoutMs: { min: 200, max: 400 }, heartbeatMs: 90, appendBytes: 200, keepBytes: 0 };

const encode = (value: unknown): Uint8Array => new TextEncoder().encode(JSON.stringify(value));
const decode = <T>(bytes: Uint8Array): T => JSON.parse(new TextDecoder().decode(bytes));

export const logProtocol =
  (Node: Record<StartMethod, (options: never) => Promise<LogNode>>): Protocol =>
  async (how, options) => {
    let values = new Map<string, string>();
    const stateMachine = withBufferedSnapshots({
      apply: (entries) =>
        entries.map(({ bytes }) => {
          values.set(...decode<[string, string]>(bytes));
          return new Uint8Array(0);
        }),
      snapshot: () => encode([...values]),
      restore(bytes) {
        values = new Map(decode<[string, string][]>(bytes));
      },
    });

    // Half of the nodes compact their logs, so that some leaders send a snapshot and others every entry.
    const snapshotAfterBytes = options.seed % 2 === 0 ? 1_000 : null;
    const node = await Node[how]({ ...options, ...TUNING, snapshotAfterBytes, stateMachine } as never);
    return {
      node,
      async get(key, call) {
        const { outcome } = await node.read(call);
        return outcome === 'readable' ? { type: 'ok', value: values.get(key) ?? null } : { type: 'fail' };
      },
      async put(key, value, call) {
        const { outcome } = await node.propose(encode([key, value]), call);
        return { type: outcome === 'applied' ? 'ok' : outcome === 'unknown' ? 'info' : 'fail' };
      },
      changeVoters: (voters, call) => node.changeMembers({ voters, learners: [] }, call),
      async transferLeadership(to, call) {
        const { outcome, reason } = await node.transferLeadership(to, call);
        return outcome === 'transferred' || reason === 'leads-already';
      },
    };
  };
