/** Overload in virtual time. The cluster executes about 1,000 requests per second, and the seed is fixed. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { SignatureCache } from '../../src/driver/signature-cache.ts';
import { LoadedCluster } from './overload.ts';

const OPTIONS = { timeout: 600_000 };

/** Returns a cluster that has adapted to this many clients with 50 requests each, and its earlier rate with eight. */
async function overloaded(clients: number) {
  const cluster = await LoadedCluster.start(4);
  cluster.addClients(8, 50);
  await cluster.run(1_000);
  const normalRate = await cluster.run(2_000);
  cluster.addClients(clients - 8, 50);
  await cluster.run(4_000);
  return { cluster, normalRate };
}

// With 80 clients, the backlog exceeds two timeouts, and every client also sends its bundles to all replicas.
test.each([
  { clients: 32, share: 0.8 },
  { clients: 80, share: 0.5 },
])(
  '$clients clients get $share of the normal throughput, without a view change',
  OPTIONS,
  async ({ clients, share }) => {
    const { cluster, normalRate } = await overloaded(clients);
    for (let i = 0; i < 3; i++) expect(await cluster.run(4_000)).toBeGreaterThan(share * normalRate);
    expect(cluster.nodes[0]!.status().queued).toBeGreaterThan(0);
    expect(Math.min(...cluster.applied.values())).toBeGreaterThan(0);
    expect([cluster.views, cluster.failures]).toEqual([[0, 0, 0, 0], 0]);
  },
);

test('a processor that loses half of its speed under overload causes no view change', OPTIONS, async () => {
  const { cluster, normalRate } = await overloaded(32);
  cluster.slowdown *= 2;
  expect(await cluster.run(12_000)).toBeGreaterThan(normalRate / 6);
  expect([cluster.views, cluster.failures]).toEqual([[0, 0, 0, 0], 0]);
});

test('a primary that crashes under overload is replaced, and the throughput recovers', OPTIONS, async () => {
  const { cluster, normalRate } = await overloaded(32);
  cluster.isLost = (from, to) => from === 'n1' || to === 'n1';
  await cluster.run(12_000);
  expect(Math.min(...cluster.views.slice(1))).toBeGreaterThan(0);
  expect(await cluster.run(4_000)).toBeGreaterThan(normalRate / 2);
  expect(cluster.failures).toBe(0);
});

test('a primary that censors one client under overload is replaced, and the client is served', OPTIONS, async () => {
  const { cluster } = await overloaded(32);
  cluster.censor('n1', 'c0');
  await cluster.run(7_000);
  expect(Math.min(...cluster.views)).toBeGreaterThan(0);
  const before = cluster.applied.get('c0')!;
  await cluster.run(8_000);
  expect(cluster.applied.get('c0')).toBeGreaterThan(before);
  expect(cluster.failures).toBe(0);
});

test('replicas forget old signatures, but verify none twice at full load or in a view change', OPTIONS, async () => {
  const cluster = await LoadedCluster.start(1);
  const verify = vi.spyOn(SignatureCache.prototype, 'verify');
  onTestFinished(() => verify.mockRestore());

  // Each request has its own signature.
  cluster.addClients(64, 1);
  while (cluster.nodes[1]!.core.state.lastExecuted < 300) await cluster.run(200);
  cluster.isLost = (from, to) => from === 'n1' || to === 'n1';
  await cluster.run(3_000);
  expect(cluster.views.slice(1)).toEqual([1, 1, 1]);

  const caches = new Set(verify.mock.contexts);
  expect(caches.size).toBe(4);
  for (const cache of caches) {
    const verified = verify.mock.calls.flatMap(([open], i) => (verify.mock.contexts[i] === cache ? open : []));
    expect(new Set(verified.map(({ name }) => name)).size).toBe(verified.length);
    expect(cache.known.get(verified[0].name, verified[0].payload.text)).toBeUndefined();
  }
});
