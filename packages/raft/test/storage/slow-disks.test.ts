/** Disks that become slow while the cluster runs. The election timeout is 50 to 150 ms. */
import { openMemory } from '@dsys/wal';
import { expect, test } from 'vitest';
import { Harness } from '../harness.ts';
import { Cluster } from '../running.ts';

/** Starts three nodes whose flushes take the time in `delays`. */
async function start(options = {}) {
  const cluster = new Cluster();
  const { clock } = cluster;
  const delays = new Map<string, number>();
  for (const id of ['n1', 'n2', 'n3']) {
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

test('without pre-vote, a candidate with an outdated log does not keep a node with a slow disk from campaigning', async () => {
  const { cluster, delays } = await start({ preVote: false });
  const first = await cluster.leader();
  const [slow, outdated] = [...cluster.nodes.values()].filter((node) => node !== first);
  delays.set(slow.id, 40);
  for (const { id } of [first, slow]) cluster.network.cut(outdated.id, id);
  for (let i = 0; i < 5; i++) await cluster.during(first.propose(new Uint8Array(0)));

  await cluster.stop(first);
  cluster.network.heal();
  for (let ms = 0; ms < 3_000; ms += 10) await cluster.pass(10);
  expect(slow.status().role).toBe('leader');
  await cluster.close();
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

test.each([
  [99, true],
  [100, false],
])('during a flush that has taken %i of 100 ms, a pre-vote is granted: %s', (ms, granted) => {
  const harness = new Harness();
  const request = { incarnation: 1, lastIndex: 9, lastTerm: 1 };
  harness.inject({ from: 'n3', to: 'n1', message: { type: 'requestVote', term: 1, transfer: false, ...request } });
  harness.now += ms;
  harness.inject({ from: 'n2', to: 'n1', message: { type: 'preVote', term: 2, ...request } });
  expect(harness.take({ to: 'n2', type: 'preVoteResult' })).toMatchObject([{ message: { granted } }]);
});

test('a new leader that has had a late vote still leads after a silent timeout', () => {
  const harness = new Harness();
  const silentFor = (ms: number) => {
    for (const end = harness.now + ms; harness.now < end;) harness.wake('n1', harness.now + 10);
    return harness.state('n1').role;
  };
  const electByN2 = () => {
    while (harness.state('n1').role !== 'preCandidate') harness.wake('n1');
    const term = harness.state('n1').term + 1;
    for (const type of ['preVoteResult', 'vote']) {
      harness.inject({ from: 'n2', to: 'n1', message: { type, term, incarnation: 1, granted: true } });
      harness.flush('n1');
    }
    return term;
  };

  const term = electByN2();
  expect(silentFor(150)).toBe('follower');
  harness.inject({ from: 'n3', to: 'n1', message: { type: 'vote', term, incarnation: 1, granted: true } });

  electByN2();
  expect(silentFor(150)).toBe('leader');
  expect(silentFor(400)).not.toBe('leader');
});
