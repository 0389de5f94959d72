/**
 * Runs three instances of the Fastify example under faults. A run of its job is one call to the billing service, made with
 * the run's signal, so two open calls would be two runs with unaborted signals. The test holds a call open while it
 * injects a fault, so the fault hits a run however slow the machine is.
 */
import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Cluster, cluster, type NodeOptions } from '@dsys/chaos';
import type { Kv, RunRecord } from '@dsys/kv';
import { connectKv } from '@dsys/kv/etcd-client';
import { Bundles } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, onTestFailed, test, vi } from 'vitest';
import { Billing, type Call } from './billing.ts';

const TIMEOUT_MS = 240_000;
const billing = new Billing();
let system: Cluster<string, 'peer' | 'etcd'>;
let kv: Kv;

const until = <T>(condition: () => T | Promise<T>) => vi.waitUntil(condition, { timeout: TIMEOUT_MS, interval: 100 });
const request = async (id: string, path: string, method = 'GET') =>
  (await fetch(`http://${system.nodes[id]!.address}${path}`, { method })).text();

beforeAll(async () => {
  const bundles = new Bundles(fileURLToPath(new URL('../key-value/fastify-service', import.meta.url)), ['server.ts']);
  const program = join(bundles.folder, 'server.mjs'); // It starts faster without the loader for `.ts` files.
  renameSync(bundles.path('server.ts'), program);
  const billingUrl = await billing.listen();
  const instance: NodeOptions<string, 'peer' | 'etcd'> = {
    command: () => [process.execPath, program],
    env: ({ id, dir, listenPort, ports }, nodes) => ({
      NODE_ID: id,
      DATA_DIR: dir,
      PORT: listenPort,
      MEMBERS: Object.values(nodes)
        .map((node) => `${node.id}=${node.ports.peer.address}`)
        .join(),
      PEER_LISTEN: `127.0.0.1:${ports.peer.listenPort}`,
      ETCD_LISTEN: `127.0.0.1:${ports.etcd.listenPort}`,
      BILLING_URL: billingUrl,
      SCHEDULE: '* * * * * *',
    }),
  };
  system = await cluster<string, 'peer' | 'etcd'>({
    nodes: { n1: instance, n2: instance, n3: instance },
    ports: ['peer', 'etcd'],
    readyTimeoutMs: TIMEOUT_MS,
    onProgress: () => undefined,
  });
  kv = await connectKv({ endpoints: Object.values(system.nodes).map(({ ports }) => ports.etcd.address) });
}, TIMEOUT_MS);

afterAll(async () => {
  await kv?.close();
  await system?.close();
  billing.close();
});

/** Waits for a run, which continues until the test releases it. */
function holdRun(): Promise<Call> {
  billing.held.add('invoices');
  return until(() => billing.open('invoices')[0]);
}

/** Lets the job run freely until it has reached a later tick. */
async function runPast(scheduledMs: number): Promise<void> {
  billing.release('invoices');
  await until(() => billing.calls('invoices').some((run) => run.scheduledMs > scheduledMs));
}

/** Restarts an instance gracefully, and calls `meanwhile` once its shutdown has begun. */
async function restart(id: string, meanwhile?: () => void): Promise<void> {
  const shutdowns = () => system.log(id).split('shutting down').length;
  const before = shutdowns();
  const stopped = system.stop(id, { timeoutMs: TIMEOUT_MS });
  await until(() => shutdowns() > before);
  meanwhile?.();
  expect(await stopped).toBe(0);
  await system.start(id);
}

/** Returns every value that a key has had. */
async function historyOf<T>(key: string): Promise<T[]> {
  const { createRevision, version } = (await kv.get(key))!;
  const values: T[] = [];
  for await (const { entry } of kv.watch({ key, fromRevision: createRevision })) {
    values.push(entry!.json() as T);
    if (values.length === version) break;
  }
  return values;
}

test('a changed setting reaches every instance', async () => {
  expect(await request('n1', '/')).toBe('Hello');
  await kv.put('config/greeting', 'Moin');
  for (const id of system.ids) await until(async () => (await request(id, '/')) === 'Moin');
});

test('a third report waits for a permit, and a shutdown waits for a report', async () => {
  billing.held.add('report');
  const responses = Promise.all(system.ids.map((id) => request(id, '/report', 'POST')));
  await until(async () => {
    const { entries } = await kv.list({ prefix: 'reports/' });
    const contenders = new Set(entries.map(({ lease }) => lease).filter(Boolean));
    return contenders.size === 3 && billing.open('report').length >= 2;
  });
  await restart('n1', () => billing.release('report'));
  expect(await responses).toEqual(['done', 'done', 'done']);
  expect(Math.max(...billing.calls('report').map(({ overlaps }) => overlaps))).toBe(1);
});

test('through restarts and kill -9, every claimed tick completes and no runs overlap', {
  timeout: 900_000,
}, async () => {
  onTestFailed(() => console.error(system.ids.map((id) => system.log(id).slice(-4000)).join('\n')));

  // A rolling restart during a run that outlasts `drainMs`. The runner restarts last, and must abort the run.
  const aborted = await holdRun();
  for (const id of system.ids) if (id !== aborted.instance) await restart(id);
  await restart(aborted.instance);
  await runPast(aborted.scheduledMs);

  // A restart during a run that finishes in time.
  const drained = await holdRun();
  await restart(drained.instance, () => billing.release('invoices'));

  // The runner crashes. Another instance retries the tick, and then all of them crash.
  const killed = await holdRun();
  await system.kill(killed.instance);
  const retry = await until(() => billing.open('invoices').find((run) => run !== killed));
  await Promise.all(system.ids.map((id) => system.kill(id)));
  await system.recover();
  await runPast(killed.scheduledMs);

  const claimed = (await historyOf<{ startMs: number }>('jobs/invoices/last-tick')).map(({ startMs }) => startMs);
  await runPast(claimed.at(-1)!);
  const records = await historyOf<RunRecord>('jobs/invoices/.last-run');
  const runs = billing.calls('invoices');
  const succeeded = records.filter(({ outcome }) => outcome === 'succeeded').map((run) => run.scheduledMs);
  const completed = runs.filter(({ state }) => state === 'completed').map((run) => run.scheduledMs);
  expect(succeeded.slice(0, claimed.length)).toEqual(claimed);
  expect(completed).toEqual(expect.arrayContaining(claimed));
  expect(runs.filter(({ overlaps }) => overlaps > 0)).toEqual([]);
  expect(runs.filter(({ token }, i) => i > 0 && token <= runs[i - 1]!.token)).toEqual([]);

  expect([aborted.state, killed.state, retry.state]).toEqual(['dropped', 'dropped', 'dropped']);
  expect(retry.scheduledMs).toBe(killed.scheduledMs);
  expect(billing.calls('schema')).toHaveLength(1);
});

test('elections appear in the pino log, and the job in the metrics', async () => {
  expect(system.log('n1')).toMatch(/^{"level":30,.*"node":"n1".*"msg":"a leader was elected"}$/m);
  expect(await request('n1', '/metrics')).toMatch(/^dsys_kv_job_last_success_seconds{.*"jobs\/invoices".*} \d{10}/m);
});
