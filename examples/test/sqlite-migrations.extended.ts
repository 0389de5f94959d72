/** Takes the SQLite example through schema changes, in real processes and under concurrent writes. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { argv, freePortRange, NODES, scratch } from './sqlite-cluster.ts';

/** The member `idle` gets no request until the end, so it prepares no statement for a query or a dry run. */
const IDS = ['reader', 'idle', 'killed', 'emptied'];

async function clusterOn(node: string) {
  const [dir, port] = [scratch(), await freePortRange()];
  const MEMBERS = IDS.map((id, i) => `${id}=127.0.0.1:${port + IDS.length + i}`).join();
  const stops = new Map<string, (signal: NodeJS.Signals) => Promise<unknown>>();
  onTestFinished(async () => void (await Promise.all([...stops.values()].map((stop) => stop('SIGKILL')))));

  /** Resolves once the member serves. */
  async function start(id: string, release: number) {
    const HTTP_PORT = String(port + IDS.indexOf(id));
    const env = { NODE_ID: id, MEMBERS, HTTP_PORT, DATA_DIR: join(dir, id), RELEASE: String(release) };
    const child = spawn(node, argv('test/sqlite-release.ts'), { env, stdio: ['ignore', 'ignore', 'pipe', 'ipc'] });
    let stderr = '';
    child.stderr!.on('data', (chunk) => (stderr += chunk));

    const closed = once(child, 'close');
    stops.set(id, (signal) => (child.kill(signal) ? closed : Promise.resolve()));
    if ((await Promise.race([once(child, 'message'), closed]))[0] !== 'ready') throw new Error(stderr);
  }

  /** Retries while the member is down or unavailable. */
  async function send(id: string, path: string, body?: object) {
    const put = body && { method: 'PUT', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
    for (; ; await sleep(50)) {
      const response = await fetch(`http://127.0.0.1:${port + IDS.indexOf(id)}${path}`, put).catch(() => undefined);
      const json = await response?.json().catch(() => undefined);
      if (json === undefined || response!.status === 503) continue;

      expect(response!.status, json.message).toBe(200);
      return json;
    }
  }

  return { dir, start, send, stop: (id: string, signal: NodeJS.Signals) => stops.get(id)!(signal) };
}

test('all members have equal tables after an added column, a dropped column and a table rebuild', {
  timeout: 300_000,
}, async () => {
  const { dir, start, stop, send } = await clusterOn(NODES[0]!.path);
  await Promise.all(IDS.map((id) => start(id, 2)));
  await send('reader', '/products/tea', { supply: 1e6 });

  const acknowledged: string[] = [];
  let isDone = false;
  const writers = ['reader', 'reader', 'killed', 'emptied'].map(async (member, writer) => {
    for (let i = 0; !isDone; i++) {
      await send(member, `/orders/${writer}-${i}`, { product: 'tea', quantity: 1 });
      acknowledged.push(`${writer}-${i}`);
      await send('reader', '/products/tea');
      await sleep(50);
    }
  });

  async function moreOrders() {
    for (const count = acknowledged.length; acknowledged.length < count + 10;) await sleep(20);
  }

  async function deploy() {
    await moreOrders();
    for (const release of [3, 4, 5]) {
      await stop('killed', 'SIGKILL');
      await start('killed', release);
      await moreOrders();
    }

    await stop('emptied', 'SIGTERM');
    rmSync(join(dir, 'emptied'), { recursive: true });
    await start('emptied', 5);
    await stop('killed', 'SIGKILL');
    await start('killed', 5);
    await moreOrders();
  }
  await Promise.all([deploy().finally(() => (isDone = true)), ...writers]);

  const [tables, ...others] = await Promise.all(IDS.map((id) => send(id, '/orders')));
  for (const other of others) expect(other).toEqual(tables);
  expect(tables.orders.map(({ id }) => id).sort()).toEqual(acknowledged.sort());
  expect(tables.products).toEqual([{ id: 'tea', price: 250, supply: 1e6, sold: acknowledged.length }]);
  expect([...new Set(tables.audit.map(({ product }) => Object.keys(JSON.parse(product)).join()))]).toEqual([
    'id,supply,sold,legacy',
    'id,supply,sold,legacy,price',
    'id,supply,sold,price',
    'price,id,supply,sold',
  ]);
});
