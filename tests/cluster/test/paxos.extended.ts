import { expect } from 'vitest';
import { sleep, until } from '../src/index.ts';
import { clusterTest, underFaults, withCluster } from './kv-run.ts';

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

clusterTest(
  'five Multi-Paxos processes, two of them with slow disks, serve again after their leader is killed',
  async () => {
    await withCluster({ protocol: 'multi-paxos', voters: 5 }, async (kv) => {
      const client = kv.newClient(5_000); // Without the leader, every commit waits for a slow disk.
      const write = () =>
        until('a write', async () => !['unknown', 'failed'].includes(await client.put('k', Uint8Array.of(1))));
      const leader = await kv.leader();
      const followers = kv.cluster.ids.filter((id) => id !== leader);
      for (const id of followers.slice(0, 2)) kv.cluster.disk(id).set('slow 700');
      // The slow voters extend their timeouts, so a fast one always campaigns first.
      for (let i = 0; i < 10; i++, await sleep(500)) await write();

      await kv.kill(await kv.leader());
      await write();
      expect(await kv.leader()).not.toBe(leader);
    });
  },
);
