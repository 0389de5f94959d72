/**
 * A pool with its default timing, on real servers and through one fault after another. Each of 64 callers keeps its tenant
 * in `AsyncLocalStorage`, and reads it only inside the callback.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { openPool } from '@dsys/hashring/pool';
import { describeWith, POSTGRES, PS, REDIS } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { afterAll, beforeAll, type ExpectStatic, test } from 'vitest';
import { type Backend, http, postgres, profileOf, redis, type Server, TENANTS } from './pool-backends.ts';
import { TcpProxy } from './tcp-proxy.ts';

const BACKENDS = Object.entries({ Redis: redis, PostgreSQL: postgres, HTTP: http }) as [string, Backend<unknown>][];
const IDS = ['paused', 'killed', 'half-open', 'late'];
const RECOVERY_MS = 30_000;
/** Longer than three rounds or three probes take to eject a node whose calls time out. */
const OBSERVATION_MS = 10_000;
const CALL_INTERVAL_MS = 100;

interface Site {
  readonly node: { readonly id: string; readonly port: number };
  readonly server: Server;
  readonly proxy: TcpProxy;
}

const tenant = new AsyncLocalStorage<string>();
const sitesOf = new Map(BACKENDS.map(([, backend]) => [backend, [] as Site[]]));

/** Starts the callers, and records what happens to their calls and to the nodes. */
function startCallers(backend: Backend<unknown>, sites: Site[]) {
  const pool = openPool({ ...backend.hooks, nodes: sites.map(({ node }) => node), failover: true });
  const record = { foreignValues: [] as string[], failedCalls: [] as string[], ejected: new Set<string>() };
  /** For each node, the start of the latest call that it has served. */
  const servedMs = new Map<string, number>();
  // A node is also `ejected` while it has not started yet, but it has no calls to lose then.
  pool.on('eject', ({ node }) => servedMs.has(node.id) && record.ejected.add(node.id));
  let isRunning = true;

  const readProfile = (key: string) =>
    pool.run(
      key,
      async (client, { node, signal }) => {
        const startMs = performance.now();
        const profile = await backend.readProfile(client, tenant.getStore()!, signal);
        servedMs.set(node.id, Math.max(startMs, servedMs.get(node.id) ?? 0));
        return profile;
      },
      { idempotent: true },
    );
  async function keepCalling(name: string): Promise<void> {
    for (let i = 0; isRunning; i++) {
      await readProfile(`${name}/${i}`).then(
        (profile) => profile === profileOf(name) || record.foreignValues.push(`${name} got ${profile}`),
        (error: unknown) => record.failedCalls.push(String(error)),
      );
      await sleep(CALL_INTERVAL_MS);
    }
  }
  const callers = TENANTS.map((name) => tenant.run(name, keepCalling, name));
  const stateOf = (id: string) => pool.status().nodes.find((node) => node.id === id)?.state;
  return {
    pool,
    record,
    stateOf,
    hasServedSince: (id: string, sinceMs: number) => stateOf(id) === 'up' && servedMs.get(id)! > sinceMs,
    async stop() {
      isRunning = false;
      await Promise.all(callers);
      await pool.close();
    },
  };
}

async function goThroughFaults(backend: Backend<unknown>, expect: ExpectStatic): Promise<void> {
  const sites = sitesOf.get(backend)!;
  const [paused, killed, halfOpen, late] = sites as [Site, Site, Site, Site];
  const listen = ({ proxy, node }: Site) => proxy.listen(node.port);
  await Promise.all([paused, killed].map(listen));
  const { pool, record, stateOf, hasServedSince, stop } = startCallers(backend, [paused, killed]);
  function untilServing({ node: { id } }: Site, timeout = RECOVERY_MS) {
    const sinceMs = performance.now();
    return expect.poll(() => hasServedSince(id, sinceMs), { timeout, message: `${id} serves` }).toBe(true);
  }

  try {
    await Promise.all([untilServing(paused), untilServing(killed)]);

    // Two servers are listed before they have started. One is silent until then, and one refuses connections.
    halfOpen.server.signal('SIGSTOP');
    await listen(halfOpen);
    pool.setNodes(sites.map(({ node }) => node));
    await sleep(3_000);
    halfOpen.server.signal('SIGCONT');
    await listen(late);
    await Promise.all([untilServing(halfOpen), untilServing(late)]);

    // One key fails everywhere. Meanwhile, a server closes all its connections, twice.
    const endMs = performance.now() + OBSERVATION_MS;
    const badCallers = [1, 2, 3].map(async () => {
      while (performance.now() < endMs) {
        const call = pool.run('bad', (client, { signal }) => backend.readBadKey(client, signal), { idempotent: true });
        await expect(call).rejects.toThrow();
        await sleep(CALL_INTERVAL_MS);
      }
    });
    const kills = [1_000, 5_000].map((delayMs) => sleep(delayMs).then(() => backend.killConnections(killed.server)));
    await Promise.all([...badCallers, ...kills]);
    expect([...record.ejected]).toEqual([]);

    paused.server.signal('SIGSTOP');
    await expect.poll(() => stateOf('paused'), { timeout: RECOVERY_MS }).toBe('ejected');
    await sleep(3_000);
    paused.server.signal('SIGCONT');
    await untilServing(paused);
    expect([...record.ejected]).toEqual(['paused']);

    // A client with several connections may replace them before the node is ejected.
    halfOpen.proxy.silenceConnections();
    await sleep(OBSERVATION_MS);
    await untilServing(halfOpen, RECOVERY_MS - OBSERVATION_MS);
    record.ejected.delete('half-open');
  } finally {
    await stop();
  }
  expect(record).toEqual({ foreignValues: [], failedCalls: [], ejected: new Set(['paused']) });
}

describeWith(
  [REDIS, POSTGRES, PS],
  'a pool under slow starts, killed connections, a bad key, a pause and silence',
  () => {
    // Starting PostgreSQL blocks the event loop, so it must not overlap with a test.
    beforeAll(async () => {
      for (const [backend, sites] of sitesOf)
        for (const id of IDS) {
          const server = await backend.start();
          sites.push({ node: { id, port: await freePort() }, server, proxy: new TcpProxy(server.socketPath) });
        }
    });

    afterAll(async () => {
      tenant.disable();
      for (const { server, proxy } of [...sitesOf.values()].flat()) {
        proxy.close();
        server.signal('SIGCONT');
        await server.stop();
      }
    });

    test.concurrent.for(BACKENDS)(
      'on %s, no call fails or gets a foreign value, and only unreachable servers are ejected',
      ([, backend], { expect }) => goThroughFaults(backend, expect),
    );
  },
);
