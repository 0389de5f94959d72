/**
 * Deploys the Redis recipes into a running service, one process at a time and starting from the code that they replace.
 * Each list of releases is a guide's. Skipping to its last release must fail, or the guide's steps would be needless.
 */
import { CountMinSketch } from '@dsys/cms';
import { HyperLogLog } from '@dsys/hll';
import { describeWith, REDIS } from '@dsys/machine-kit';
import { Redis } from 'ioredis';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { openCache } from '../hash-ring/shard-a-cache/cache.ts';
import { startRedis } from '../servers/server-process.ts';
import { deduplicate } from '../sketches/shared-sketches/deduplicate.ts';
import { shareSketch } from '../sketches/shared-sketches/shared-sketch.ts';

async function start(id = 'a') {
  const server = await startRedis();
  const redis = new Redis(server.url);
  onTestFinished(() => {
    redis.disconnect();
    return server.kill();
  });
  return { id, url: server.url, redis };
}

/** Takes three processes through the releases, and calls `exercise` in every state on the way. */
async function rollOut<P>(releases: (() => P | Promise<P>)[], exercise: (processes: P[]) => Promise<void>) {
  const processes = await Promise.all([0, 1, 2].map(releases[0]!));
  await exercise(processes);
  for (const release of releases.slice(1)) {
    for (const i of processes.keys()) {
      processes[i] = await release();
      await exercise(processes);
    }
  }
}

describeWith([REDIS], 'deploying a recipe one process at a time', () => {
  describe('a sharded cache, in place of one server whose entries are deleted after a write', () => {
    async function staleReads(names: string[]): Promise<number> {
      const [old, ...others] = await Promise.all([...'abc'].map(start));
      const rows = Array.from({ length: 12 }, (_, i) => ({ key: `user:${i}`, version: 1, value: 0 }));

      function release({ raisesVersion, deletes, servers }) {
        const cache = servers && openCache(servers.map(({ id, url }) => ({ id, url })));
        onTestFinished(() => cache?.pool.close());
        return {
          async read({ key, version, value }): Promise<string> {
            if (cache) return cache.get(key, version, async () => String(value));
            await old.redis.set(key, value, 'NX');
            return old.redis.get(key);
          },
          async write(row): Promise<void> {
            row.value++;
            if (raisesVersion) row.version++;
            if (deletes) await old.redis.del(row.key);
          },
        };
      }
      const releases = {
        before: () => release({ deletes: true }),
        versions: () => release({ deletes: true, raisesVersion: true }),
        reads: () => release({ deletes: true, raisesVersion: true, servers: [old, others[0]] }),
        recipe: () => release({ raisesVersion: true, servers: [old, others[0]] }),
        grown: () => release({ raisesVersion: true, servers: [old, ...others] }),
      };

      let stale = 0;
      await rollOut(
        names.map((name) => releases[name]),
        async (processes) => {
          for (const writer of processes) {
            await Promise.all(rows.map(writer.write));
            for (const reader of processes) {
              const values = await Promise.all(rows.map(reader.read));
              stale += rows.filter(({ value }, i) => values[i] !== String(value)).length;
            }
          }
        },
      );
      return stale;
    }

    test('three releases, and then adding and removing a server, give no stale read', async () => {
      expect(await staleReads(['before', 'versions', 'reads', 'recipe', 'grown', 'recipe'])).toBe(0);
    });

    test.each([['recipe'], ['reads', 'recipe'], ['versions', 'recipe']])(
      'skipping a release gives stale reads: %#',
      async (...names) => expect(await staleReads(['before', ...names])).toBeGreaterThan(0),
    );
  });

  describe('deduplication by a filter, in place of SET NX', () => {
    /** Delivers each event to one process, and then again to all of them in this state of the deployment and the next. */
    async function repeats(names: string[]): Promise<number> {
      vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
      onTestFinished(() => void vi.useRealTimers());
      const { redis } = await start();
      const filter = () =>
        deduplicate(redis, 'events', 3_600_000, { expected: 1_000, falsePositiveRate: 1e-6, generations: 4 });
      const oldOnce = async (id: string, handle: () => unknown) => (await redis.set(id, 1, 'NX')) && handle();
      const releases = {
        before: () => ({ once: oldOnce, sync() {} }),
        async both() {
          const events = await filter();
          return { ...events, once: (id, handle) => oldOnce(id, () => events.once(id, handle)) };
        },
        recipe: filter,
      };

      const runs = new Map<string, number>();
      let recent: string[] = [];
      await rollOut(
        names.map((name) => releases[name]),
        async (processes) => {
          const deliver = (process, id: string) => process.once(id, () => runs.set(id, (runs.get(id) ?? 0) + 1));
          const fresh = processes.map((_, i) => `click:${runs.size + i}`);
          await Promise.all(processes.map((process, i) => deliver(process, fresh[i])));
          for (const process of [...processes, ...processes]) await process.sync();
          for (const process of processes) for (const id of [...recent, ...fresh]) await deliver(process, id);
          recent = fresh;
        },
      );
      expect(runs.size).toBe(3 + 9 * (names.length - 1));
      return [...runs.values()].filter((count) => count > 1).length;
    }

    test('a release that runs both checks lets no duplicate through', async () => {
      expect(await repeats(['before', 'both', 'recipe'])).toBe(0);
    });

    test('without that release, events are handled twice', async () => {
      expect(await repeats(['before', 'recipe'])).toBeGreaterThan(0);
    });
  });

  describe('shared sketches, in place of sketches that each process saves', () => {
    const empty = () => CountMinSketch.forError({ epsilon: 0.01, delta: 0.01 });

    test('saved counts are refused as a start, and count once if published as the error says', async () => {
      const { redis } = await start();
      const saved = empty();
      saved.add('page', 10);
      expect(() => shareSketch(redis, 'views', saved, CountMinSketch.fromBytes)).toThrow(/must start empty.*hset/);

      const totals = [];
      for (const instance of ['a', 'b', 'a', 'b']) {
        await redis.hset('views', `saved-by-${instance}`, Buffer.from(saved.toBytes()));
        const views = shareSketch(redis, 'views', empty(), CountMinSketch.fromBytes);
        views.add('page');
        await views.sync();
        totals.push(views.view().count('page').estimate);
      }
      expect(totals).toEqual([11, 22, 23, 24]);
    });

    test('a saved HyperLogLog can be passed at every start', async () => {
      const { redis } = await start();
      const totals = [];
      for (const instance of ['a', 'b', 'a', 'b']) {
        const saved = HyperLogLog.create();
        saved.add(`user of ${instance}`);
        const visitors = shareSketch(redis, 'visitors', saved, HyperLogLog.fromBytes);
        await visitors.sync();
        totals.push(visitors.view().estimate());
      }
      expect(totals).toEqual([1, 2, 2, 2]);
    });

    test.each([
      ['PFADD', 'user:42'],
      ['HINCRBY', 'page', 1],
    ])('a name that the old code uses for %s is refused, and its data stays as it was', async (command, ...args) => {
      const { redis } = await start();
      await redis.call(command, 'views', ...args);
      const before = await redis.dumpBuffer('views');
      const views = shareSketch(redis, 'views', empty(), CountMinSketch.fromBytes);
      views.add('page');
      await expect(views.sync()).rejects.toThrow();
      expect(await redis.dumpBuffer('views')).toEqual(before);
    });
  });
});
