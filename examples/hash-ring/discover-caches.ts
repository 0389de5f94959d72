/**
 * A hash ring that follows service discovery. Caches join, leave and crash while requests run, and no request fails.
 *
 *     node hash-ring/discover-caches.ts
 *
 * The three hosts share one process here. In production, each calls `openKv`, or `connectKv` if it has no disk.
 */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { openPool } from '@dsys/hashring/pool';
import type { Kv } from '@dsys/kv';
import { testKvCluster } from '@dsys/kv/testing';

/** Starts a cache server, and registers it once it listens. */
async function startCache(kv: Kv, id: string): Promise<{ leave(): Promise<void>; stop(): void }> {
  const values = new Map<string | undefined, string>();
  const server = createServer((request, response) => {
    if (request.method !== 'PUT') return void response.end(values.get(request.url));
    text(request).then(
      (value) => response.end(void values.set(request.url, value)),
      () => response.destroy(),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const onError = (error: unknown): void => console.error(`${id}: ${error}`);
  const registration = await kv.register('cache', id, url, { ttlSeconds: 3, onError });
  const stop = (): void => void server.close().closeAllConnections();
  return { stop, leave: () => registration.close().then(stop) };
}

const hosts = await testKvCluster();
// A crashed cache stays listed until its lease expires. The pool ejects it sooner.
const pool = openPool({
  nodes: hosts.member('n1').discover('cache'),
  addressOf: (cache) => cache.text(),
  open: (cache) => cache.text(),
  failover: true,
});

/** Reads through the cache that owns a key. If no cache is available, that counts as a miss. */
async function get(key: string, load: () => Promise<string>): Promise<string> {
  const path = `/${encodeURIComponent(key)}`;
  const request = (init?: RequestInit): Promise<string> =>
    pool
      .run(key, async (url, { signal }) => (await fetch(url + path, { ...init, signal })).text(), { idempotent: true })
      .catch(() => '');
  const cached = await request();
  if (cached !== '') return cached;
  const value = await load();
  await request({ method: 'PUT', body: value });
  return value;
}

const keys = Array.from({ length: 100 }, (_, i) => `usér:${i}`);
let requests = 0;
let wrong = 0;
let isRunning = true;
const load = [0, 1, 2, 3].map(async () => {
  while (isRunning) {
    const key = keys[requests++ % keys.length]!;
    if ((await get(key, () => nextTurn(`profile of ${key}`))) !== `profile of ${key}`) wrong++;
  }
});

let owners: (string | undefined)[] = [];
/** Waits until the ring has these caches and has served every key, and prints how many keys changed their owner. */
async function report(event: string, ids: string): Promise<void> {
  const listed = () => pool.status().nodes.map(({ id }) => id);
  while (listed().join(' ') !== ids) await sleep(10);
  const before = owners;
  owners = keys.map((key) => pool.owner(key)?.id);
  for (const end = requests + keys.length; requests < end;) await sleep(10);
  console.log(
    `${event}: the ring has ${ids}, and ${owners.filter((id, i) => id !== before[i]).length} keys have a new owner`,
  );
}

const c1 = await startCache(hosts.member('n1'), 'c1');
const c2 = await startCache(hosts.member('n2'), 'c2');
await report('started', 'c1 c2');

const c3 = await startCache(hosts.member('n3'), 'c3');
await report('c3 joined', 'c1 c2 c3');

await c2.leave();
await report('c2 left', 'c1 c3');

c3.stop();
await hosts.crash('n3');
await report('c3 crashed', 'c1');

isRunning = false;
await Promise.all(load);
console.log(`${wrong} of ${requests} requests had a wrong result`);
await c1.leave();
await pool.close();
await hosts.close();
