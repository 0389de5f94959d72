/** Tests of `RaftNode` and `MultiPaxosNode` on their drivers, with a manual clock. */
import { openMemory } from '@dsys/wal';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { NodeCluster } from '../manual-time.ts';

const IDS = ['n1', 'n2', 'n3'];

/** The methods that both node classes have. */
interface LogNode {
  readonly id: string;
  status(): { readonly role: string };
  propose(command: Uint8Array): Promise<{ readonly outcome: string }>;
  read(): Promise<unknown>;
  leaseFreeEpoch(): unknown;
  hintLeaderDown(leader: string, epoch: unknown): void;
  close(): Promise<void>;
}

/** A cluster of n1, n2 and n3, whose default election timeout is 50 to 150 ms. */
export interface DriverCluster extends NodeCluster<LogNode> {
  bootstrap(id: string, options: object): Promise<LogNode>;
  leader(): Promise<LogNode>;
}

/** Starts the nodes. Each flush of a node takes the time that `delays` has for it, in ms. */
export async function startWithSlowDisks<C extends DriverCluster>(
  cluster: C,
  options: object = {},
): Promise<{ cluster: C; delays: Map<string, number> }> {
  const { clock } = cluster;
  const delays = new Map<string, number>();
  for (const id of IDS) {
    const flushTakes = () =>
      new Promise<void>((resolve) => (delays.get(id) ? clock.wakeAfter(delays.get(id)!, resolve) : resolve()));
    await cluster.bootstrap(id, {
      storage: openMemory(undefined, { flushTakes }),
      seed: Number(id.slice(1)),
      ...options,
    });
  }
  return { cluster, delays };
}

export function testDrivers(newCluster: () => DriverCluster): void {
  describe('disks that become slow', () => testSlowDisks(newCluster));

  test('followers that get the leader-down hint elect a leader before their election timeout', async () => {
    const cluster = newCluster();
    onTestFinished(() => cluster.close());
    for (const id of IDS) await cluster.bootstrap(id, { electionTimeoutMs: { min: 400, max: 500 }, heartbeatMs: 50 });
    const leader = await cluster.leader();
    await cluster.during(leader.read());
    const epoch = leader.leaseFreeEpoch()!;
    await cluster.stop(leader);
    const stoppedMs = cluster.clock.now();
    for (const follower of cluster.nodes.values()) follower.hintLeaderDown(leader.id, epoch);
    await cluster.leader();
    expect(cluster.clock.now() - stoppedMs).toBeLessThan(200);
  });
}

function testSlowDisks(newCluster: () => DriverCluster): void {
  /**
   * Proposes 100 commands in 5 s while each node's flushes take `flushMs`, which starts with the initial leader's. Returns
   * the number of applied commands and the flush duration of the final leader.
   */
  async function run(
    flushMs: readonly number[],
    options = {},
  ): Promise<{ applied: number; leaderFlushMs: number | undefined }> {
    const { cluster, delays } = await startWithSlowDisks(newCluster(), options);
    const { clock, nodes } = cluster;
    const first = await cluster.leader();
    for (const [i, id] of [...new Set([first.id, ...nodes.keys()])].entries()) delays.set(id, flushMs[i]!);
    const leader = () => [...nodes.values()].find((node) => node.status().role === 'leader');
    let applied = 0;
    for (let ms = 0; ms < 5_000; ms += 10) {
      if (ms % 50 === 0) {
        void leader()
          ?.propose(new Uint8Array(0))
          .then(({ outcome }) => (applied += outcome === 'applied' ? 1 : 0));
      }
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
      const { cluster, delays } = await startWithSlowDisks(newCluster());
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
}
