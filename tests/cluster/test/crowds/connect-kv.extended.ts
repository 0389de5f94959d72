/**
 * The rows of `connectKv` in the table of crowds. They need real sockets and real time, so they count only calls, and
 * their timeouts are too long to be reached.
 */
import { connectKv } from '@dsys/kv/etcd-client';
import { serveEtcd } from '@dsys/kv/etcd-server';
import { testKvCluster } from '@dsys/kv/testing';
import { describe, test } from 'vitest';
import { sleep, until } from '../../src/waiting.ts';

const IDS = ['n1', 'n2', 'n3'];
const options = { timeoutMs: 120_000, log() {} };
/** A client's reads, or its watches, together make at most four rounds per second, after the first few. */
const CALLS_PER_SECOND = 4 * IDS.length;
/** Renewals make ten rounds per second, and the calls of two members count. */
const RENEWALS_PER_SECOND = 10 * 2;
const FIRST_ROUNDS = 10 * IDS.length;

const times = <T>(count: number, each: (i: number) => T): T[] => Array.from({ length: count }, (_, i) => each(i));

async function startCluster() {
  const cluster = await testKvCluster(options);
  await cluster.member('n1').put('start', '');
  const leader = cluster.member('n1').leader!;
  // Clients use the leader until it fails.
  const ids = [leader, ...IDS.filter((id) => id !== leader)];
  const servers = await Promise.all(ids.map((id) => serveEtcd(cluster.member(id), { listen: '127.0.0.1:0' })));

  /** Returns how many calls of a method the two followers have received. */
  async function calls(method: string): Promise<number> {
    const pages = await Promise.all(servers.slice(1).map(async ({ url }) => (await fetch(`${url}/metrics`)).text()));
    const lines = pages.join('').matchAll(new RegExp(`^grpc_server_started_total{.*"${method}".*} (\\d+)$`, 'gm'));
    return [...lines].reduce((sum, [, count]) => sum + Number(count), 0);
  }

  return { cluster, ids, servers, calls };
}

type Started = Awaited<ReturnType<typeof startCluster>>;

/** Each resolves once the fault has begun, with a function that lets it run its course. */
const FAULTS: Record<string, (started: Started) => Promise<() => Promise<unknown>>> = {
  async 'the leader is killed'({ cluster, ids, servers }) {
    await cluster.crash(ids[0]!);
    await servers[0]!.close();
    return async () => undefined;
  },
  async 'the leader is cut off'({ cluster, ids }) {
    cluster.partition(ids[0]!);
    const hasSteppedDown = () => cluster.member(ids[0]!).leader === null;
    return () => until('the old leader steps down', hasSteppedDown).then(() => cluster.heal());
  },
  async 'the leader restarts'({ cluster, ids }) {
    await cluster.member(ids[0]!).close();
    return () => cluster.restart(ids[0]!);
  },
  async 'there is no majority'({ cluster, ids }) {
    for (const id of ids) cluster.partition(id);
    await until('no member has a leader', () => ids.every((id) => cluster.member(id).leader === null));
    return () => sleep(4_000).then(() => cluster.heal());
  },
};

describe.each([100, 1_000])('%i renewals, reads and watches of connectKv', (size) => {
  test.for(Object.keys(FAULTS))('do not multiply their calls if %s', async (fault, { expect, onTestFinished }) => {
    const started = await startCluster();
    const { cluster, ids, servers, calls } = started;
    const kv = await connectKv({ ...options, endpoints: servers.map(({ url }) => url) });
    onTestFinished(async () => {
      await kv.close({ drainTimeoutMs: 0 });
      await Promise.all(servers.map((server) => server.close()));
      await cluster.close();
    });

    const lease = await kv.backend.grantLease(600, 0n);
    const key = new TextEncoder().encode('watched');
    const watches = await Promise.all(times(size, () => kv.backend.watch({ key, fromRevision: 1 })));

    const sinceMs = performance.now();
    const runItsCourse = await FAULTS[fault]!(started);
    const renewals = times(size, () => kv.backend.renewLease(lease.id));
    const reads = times(size, () => kv.backend.execute({ type: 'txn', compare: [], success: [], failure: [] }));
    await runItsCourse();
    await cluster.member(ids[1]!).put('watched', '');

    expect(await Promise.all(renewals)).toEqual(times(size, () => 600));
    expect(await Promise.all(reads)).toHaveLength(size);
    for (const watch of watches) expect((await watch.next())?.changes).toHaveLength(1);

    const seconds = (performance.now() - sinceMs) / 1_000;
    const retries = FIRST_ROUNDS + CALLS_PER_SECOND * seconds;
    const counts = {
      renewals: await calls('LeaseKeepAlive'),
      reads: await calls('Txn'),
      watches: await calls('Watch'),
    };
    // Each waiter may try both followers before it joins the shared retries.
    expect.soft(counts.renewals).toBeLessThan(3 * size + FIRST_ROUNDS + RENEWALS_PER_SECOND * seconds);
    expect.soft(counts.reads).toBeLessThan(3 * size + retries);
    expect.soft(counts.watches).toBeLessThan(2 * size + retries);
  });
});
