import { expect } from 'vitest';
import { clusterTest, underFaults, withCluster } from './kv-run.js';

clusterTest(
  'Multi-Paxos and CASPaxos stay linearizable and lose no writes while nodes are killed and isolated',
  async () => {
    const faults = ['kill', 'isolate'] as const;
    const run = (protocol: 'multi-paxos' | 'caspaxos'): Promise<void> =>
      withCluster({ protocol, voters: 3 }, async (kv) => {
        const load = { clients: 8, keys: 4, seed: 1, thinkMs: 5 };
        const outcome = await underFaults(kv, load, ({ backMs }) => {
          const fault = faults[backMs.length];
          return fault === undefined ? null : { fault };
        });
        expect(outcome.verdict.verdict, protocol).toBe('ok');
        expect(outcome.acknowledged, protocol).toBeGreaterThan(20);
        // Two seconds on a quiet machine.
        expect(Math.max(...outcome.backMs), protocol).toBeLessThan(10_000);
      });
    // Run concurrently, because the runs mostly wait.
    await Promise.all([run('multi-paxos'), run('caspaxos')]);
  },
);
