/** Disks that become slow while the cluster runs. The election timeout is 50 to 150 ms. */
import { openMemory } from '@dsys/wal';
import { expect, test } from 'vitest';
import { Cluster } from './running.ts';

/** Starts three nodes whose flushes take the time in `delays`. */
async function start(options = {}) {
  const cluster = new Cluster();
  const { clock } = cluster;
  const delays = new Map<string, number>();
  for (const id of ['n1', 'n2', 'n3']) {
    const flushTakes = () =>
      new Promise<void>((resolve) => (delays.get(id) ? clock.wakeAfter(delays.get(id)!, resolve) : resolve()));
    await cluster.start('bootstrap', id, { storage: openMemory(undefined, { flushTakes }), ...options });
  }
  return { cluster, delays };
}

/**
 * Proposes 100 commands in 5 s while each node's flushes take `flushMs`, which starts with the initial leader's. Returns
 * the number of applied commands and the flush duration of the final leader.
 */
async function run(
  flushMs: readonly number[],
  options = {},
): Promise<{ applied: number; leaderFlushMs: number | undefined }> {
  const { cluster, delays } = await start(options);
  const { clock, nodes } = cluster;
  const first = await cluster.leader();
  for (const [i, id] of [...new Set([first.id, ...nodes.keys()])].entries()) delays.set(id, flushMs[i]!);
  const leader = () => [...nodes.values()].find((node) => node.status().role === 'leader');
  let applied = 0;
  for (let ms = 0; ms < 5_000; ms += 10) {
    if (ms % 50 === 0)
      void leader()
        ?.propose(new Uint8Array(0))
        .then(({ outcome }) => (applied += outcome === 'applied' ? 1 : 0));
    clock.advance(10);
    await clock.settle();
  }
  const leaderFlushMs = delays.get(leader()?.id ?? '');
  delays.clear();
  await cluster.close();
  return { applied, leaderFlushMs };
}

test.each([
  ['all disks take as long as the minimum election timeout', [50, 50, 50]],
  ['all disks take longer than the maximum election timeout', [200, 200, 200]],
  ['the leader and one follower have slow disks', [200, 200, 0]],
])('most commands are applied when %s', async (_, flushMs) => {
  expect((await run(flushMs)).applied).toBeGreaterThan(50);
});

test('most commands are applied when all flushes exceed hungDiskMs, but are short for an election', async () => {
  expect((await run([40, 40, 40], { electionTimeoutMs: 250, hungDiskMs: 20 })).applied).toBeGreaterThan(50);
});

test('a leader whose disk alone is slow is replaced by a faster node', async () => {
  expect((await run([200, 0, 0])).leaderFlushMs).toBe(0);
});

test.each([
  ['have recovered', 0, 300],
  ['are still slow', 200, 3_000],
])(
  'an idle cluster whose disks %s (%i ms) fails over within %i ms',
  { tags: 'extended' },
  async (_, flushMs, maxMs) => {
    const { cluster, delays } = await start();
    const { clock, nodes } = cluster;
    const first = await cluster.leader();
    for (const id of nodes.keys()) delays.set(id, 200);
    await cluster.during(first.propose(new Uint8Array(0)));
    for (let ms = 0; ms < 20_000; ms += 10) await cluster.pass(10);

    for (const id of nodes.keys()) delays.set(id, flushMs);
    const startMs = clock.now();
    await cluster.stop(await cluster.leader());
    await cluster.leader();
    expect(clock.now() - startMs).toBeLessThan(maxMs);
    await cluster.close();
  },
);
