import { expect } from 'vitest';
import { clusterTest, underFaults, withCluster } from './kv-run.ts';

clusterTest(
  'three TLS nodes stay linearizable and lose no writes while leaders are killed, paused, cut off one way and isolated',
  async () => {
    await withCluster({ voters: 3 }, async (raft) => {
      const faults = ['kill', 'pause', 'deaf', 'mute', 'isolate'] as const;
      const load = { clients: 8, keys: 4, seed: 1, thinkMs: 5 };
      const outcome = await underFaults(raft, load, ({ backMs }) => {
        const fault = faults[backMs.length];
        return fault === undefined ? null : { fault };
      });
      expect(outcome.verdict.verdict).toBe('ok');
      expect(outcome.acknowledged).toBeGreaterThan(20);
      // Two seconds on a quiet machine.
      expect(Math.max(...outcome.backMs)).toBeLessThan(10_000);
    });
  },
);
