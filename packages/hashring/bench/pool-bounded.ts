/**
 * The cost of bounded loads in a pool of 500 nodes, compared with plain routing. The calls do no I/O.
 *
 *     pnpm build && node bench/pool-bounded.ts [--only idle] [--json]
 */
import { Bench } from '@dsys/bench-kit';
import { openPool } from '@dsys/hashring/pool';

const CALLS = 10_000;
const bench = new Bench('hashring-pool-bounded', { peers: [], from: import.meta.url });
const nodes = Array.from({ length: 500 }, (_, i) => `web-${i}`);
const keys = Array.from({ length: CALLS }, (_, i) => `/page/${i}`);

/** Opens a pool on which `streams` calls stay in flight. */
async function contender(name: string, bounded: { epsilon: number } | undefined, streams: number) {
  const pool = openPool({ nodes, open: (id) => id, bounded, drainTimeoutMs: 0 });
  for (let i = 0; i < streams; i++) await pool.run(`/live/${i}`, (_, { hold }) => hold());
  async function run(): Promise<void> {
    for (const key of keys) await pool.run(key, (id) => id);
  }
  return { name, run, pool };
}

for (const [load, streams] of [
  ['idle', 0],
  ['ten streams per node', 10 * nodes.length],
] as const) {
  const contenders = [
    await contender('bounded', { epsilon: 0.25 }, streams),
    await contender('plain', undefined, streams),
  ];
  await bench.compare({
    title: `pool.run on ${nodes.length} nodes, ${load}`,
    clock: 'cpu',
    unit: 'calls',
    operations: CALLS,
    contenders,
    baseline: 'plain',
  });
  for (const { pool } of contenders) await pool.close();
}
bench.end();
