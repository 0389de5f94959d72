/**
 * The cost of `pool.run`, compared with a ring lookup and a direct call on the same connections. It needs `redis-server`.
 *
 *     pnpm build && node bench/pool.ts [--only wall] [--json]
 */
import { spawn } from 'node:child_process';
import { Bench } from '@dsys/bench-kit';
import { Ring } from '@dsys/hashring';
import { openPool } from '@dsys/hashring/pool';
import { freePort } from '@dsys/machine-kit/ports';
import { Redis } from 'ioredis';

const CALLERS = 64;
const READS = 10_000;
const bench = new Bench('hashring-pool', { peers: ['ioredis'], from: import.meta.url });

const nodes = [await freePort(), await freePort(), await freePort()].map((port, i) => {
  const server = spawn('redis-server', ['--bind', '127.0.0.1', '--save', '', '--port', `${port}`], { stdio: 'ignore' });
  server.unref();
  process.on('exit', () => server.kill());
  return { id: `cache-${i}`, client: new Redis(port, '127.0.0.1').on('error', () => {}) };
});
const ring = Ring.of(nodes);
const keys = Array.from({ length: READS }, (_, i) => `user:${i}`);
await Promise.all(nodes.map(({ client }) => client.ping()));
await forEachKey((key) => ring.owner(key).client.set(key, 'x'.repeat(100)));
const pool = openPool({
  nodes,
  open: ({ client }) => client,
  close: (redis) => redis.disconnect(),
  probe: (redis) => redis.ping(),
});

async function forEachKey(call: (key: string) => Promise<string | null>): Promise<void> {
  const pending = keys.values();
  const callers = Array.from({ length: CALLERS }, async () => {
    for (const key of pending) if ((await call(key)) === null) throw new Error(`${key} is missing`);
  });
  await Promise.all(callers);
}

const direct = {
  name: 'ring.owner(key).client.get(key)',
  run: () => forEachKey((key) => ring.owner(key).client.get(key)),
};
const pooled = {
  name: 'pool.run',
  run: () => forEachKey((key) => pool.run(key, (redis) => redis.get(key), { idempotent: true })),
};
for (const clock of ['wall', 'cpu'] as const)
  await bench.compare({
    title: `GET from three Redis servers, ${CALLERS} callers, ${clock} time`,
    clock,
    unit: 'reads',
    operations: READS,
    rounds: 21,
    warmup: 6,
    contenders: [pooled, direct],
    baseline: direct.name,
    ...(clock === 'wall' ? { atLeast: 0.85 } : {}),
  });

await pool.close();
bench.end();
