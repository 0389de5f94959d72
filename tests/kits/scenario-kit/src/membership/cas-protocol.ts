/** Adapts `CasRegister` to the membership simulation. */
import type { Call, ClusterNode, Protocol, StartMethod, Voter } from './types.ts';

type Result = Promise<{ readonly outcome: string; readonly value?: Uint8Array | null }>;

interface CasNode extends ClusterNode {
  get(key: string, call: Call): Result;
  set(key: string, value: Uint8Array, call: Call): Result;
  changeMembers(target: { readonly voters: readonly Voter[] }, call: Call): Result;
}

const TUNING = { ballotTimeoutMs: 200, requestTimeoutMs: 2_000, tombstoneGcIntervalMs: 1_000 };

export const casProtocol =
  (Node: Record<StartMethod, (options: never) => Promise<CasNode>>): Protocol =>
  async (how, options) => {
    const node = await Node[how]({ ...options, ...TUNING } as never);
    return {
      node,
      async get(key, call) {
        const { outcome, value } = await node.get(key, call);
        return outcome === 'applied'
          ? { type: 'ok', value: value && new TextDecoder().decode(value) }
          : { type: 'fail' };
      },
      async put(key, value, call) {
        const { outcome } = await node.set(key, new TextEncoder().encode(value), call);
        return { type: outcome === 'applied' ? 'ok' : outcome === 'unknown' ? 'info' : 'fail' };
      },
      changeVoters: (voters, call) => node.changeMembers({ voters }, call),
    };
  };
