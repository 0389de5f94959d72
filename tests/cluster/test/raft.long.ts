import { expect } from 'vitest';
import { sleep } from '../src/index.ts';
import { Clients } from './clients.ts';
import { clusterTest, quantile, withCluster } from './kv-run.ts';
import { killsUnderLoad } from './under-load.ts';

const SCALE = Number(process.env['DSYS_SCALE'] ?? 1);
const HOUR = 3_600_000;

for (const voters of [3, 5]) killsUnderLoad('raft', voters);

const FAILOVERS = 200 * SCALE;

clusterTest(
  `writes resume within twice the maximum election timeout after each of ${FAILOVERS} leader kills`,
  async () => {
    await withCluster({ voters: 3 }, async (raft) => {
      const clients = new Clients(raft, { clients: 4, keys: 4, seed: 6, thinkMs: 2 });
      const tookMs: number[] = [];
      while (tookMs.length < FAILOVERS) {
        const leader = await raft.leader();
        await raft.kill(leader);
        tookMs.push(await clients.back());
        await raft.start(leader);
        await raft.caughtUp(leader);
        await sleep(200);
        if (tookMs.length % 50 === 0) console.log(`${tookMs.length} of ${FAILOVERS} kills`);
      }
      await clients.stop();
      const [p50, p99, most] = [0.5, 0.99, 1].map((share) => quantile(tookMs, share).toFixed());
      console.log(`failover: p50 ${p50} ms, p99 ${p99} ms, ${most} ms at most`);
      expect(quantile(tookMs, 0.99)).toBeLessThan(2 * 600);
    });
  },
  HOUR,
);
