/** Soak tests for memory and file descriptor leaks, and for catch-up after a long outage. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { judge, sleep } from '../src/index.ts';
import { Clients } from './clients.ts';
import { clusterTest, withCluster } from './kv-run.ts';

const SCALE = Number(process.env['DSYS_SCALE'] ?? 1);
const MINUTES = Math.min(10, 2 * SCALE);

/** Returns a process's memory in MiB and its open file count. */
function weigh(pid: number): { readonly mib: number; readonly files: number } {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return { mib: Number(/VmRSS:\s+(\d+) kB/.exec(status)![1]) / 1024, files: readdirSync(`/proc/${pid}/fd`).length };
}

clusterTest(
  `memory and open files stay stable during ${MINUTES} minutes of load with snapshots`,
  async () => {
    await withCluster({ voters: 3 }, async (raft) => {
      const clients = new Clients(raft, { clients: 16, keys: 64, seed: 7, valueBytes: 2000 });
      const weights: { mib: number; files: number }[] = [];
      const until = performance.now() + MINUTES * 60_000;
      while (performance.now() < until) {
        await sleep(1000);
        const all = [...raft.cluster.processes.pids.values()].map(weigh);
        weights.push({
          mib: Math.max(...all.map(({ mib }) => mib)),
          files: Math.max(...all.map(({ files }) => files)),
        });
      }
      await clients.stop();
      // The in-memory log grows between snapshots, so compare the peaks of the second and last thirds.
      const third = Math.floor(weights.length / 3);
      const most = (what: 'mib' | 'files', from: number): number =>
        Math.max(...weights.slice(from, from + third).map((weight) => weight[what]));
      const [before, after] = [third, 2 * third].map((from) => ({
        mib: most('mib', from),
        files: most('files', from),
      }));
      const tenth = Math.floor(weights.length / 10);
      const tenths = Array.from({ length: 10 }, (_, i) => {
        return Math.max(...weights.slice(i * tenth, (i + 1) * tenth).map(({ mib }) => mib)).toFixed();
      });
      const snapshots = raft.cluster.ids.map(async (id) => (await raft.status(id))!.snapshotIndex);
      console.log(
        `${clients.acknowledged.length} changes in ${MINUTES} minutes; snapshots up to ${(await Promise.all(snapshots)).join()}; ` +
          `at most ${tenths.join(', ')} MiB in each tenth of the time; ${before!.files} then ${after!.files} files`,
      );
      expect(after!.mib).toBeLessThan(before!.mib * 1.15 + 16);
      expect(after!.files).toBeLessThanOrEqual(before!.files + 2);
      expect(judge(clients.history).verdict).toBe('ok');
    });
  },
  3_600_000,
);

const AWAY = 100_000;

clusterTest(
  `a follower that missed ${AWAY} entries catches up with little effect on throughput`,
  async () => {
    await withCluster({ voters: 3 }, async (raft) => {
      const leader = await raft.leader();
      const late = raft.cluster.ids.find((id) => id !== leader)!;
      const client = raft.newClient();
      let done = 0;
      let isOver = false;
      const value = Buffer.alloc(256, 'x');
      const writers = Array.from({ length: 256 }, async (_, i) => {
        while (!isOver) {
          await client.put(`k${i}`, value);
          done++;
        }
      });
      /** Measures writes per second until `end` resolves. */
      const paceUntil = async (end: Promise<unknown>): Promise<number> => {
        const [from, at] = [done, performance.now()];
        await end;
        return ((done - from) * 1000) / (performance.now() - at);
      };
      await sleep(3000);
      const before = await paceUntil(sleep(5000));
      await raft.kill(late);
      const from = done;
      while (done < from + AWAY) await sleep(50);
      await raft.start(late);
      const began = performance.now();
      const meanwhile = await paceUntil(raft.caughtUp(late));
      const tookMs = performance.now() - began;
      isOver = true;
      await Promise.all(writers);
      console.log(
        `a follower ${done - from} entries behind caught up in ${tookMs.toFixed()} ms; ` +
          `changes a second before ${before.toFixed()}, meanwhile ${meanwhile.toFixed()}`,
      );
      expect(meanwhile).toBeGreaterThan(before / 2);
    });
  },
  3_600_000,
);
