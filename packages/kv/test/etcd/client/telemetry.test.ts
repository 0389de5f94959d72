import { hostname } from 'node:os';
import { expect, onTestFinished, test } from 'vitest';
import { connectKv } from '../../../src/etcd-client.ts';
import { startTestEtcd } from '../../../src/etcd-server.ts';

test("a client passes a job's error to its logger, and counts the run", async () => {
  const etcd = await startTestEtcd();
  onTestFinished(() => etcd.close());
  const log = { debug() {}, info() {}, warn() {}, error(_fields: unknown) {} };
  const logged = new Promise((resolve) => (log.error = resolve));
  const kv = await connectKv({ endpoints: etcd.url, log, timeoutMs: 120_000 });
  onTestFinished(() => kv.close());
  kv.every('mail', 2 ** 42, () => Promise.reject(new Error('no route')), { ttlSeconds: 600 });
  expect(await logged).toMatchObject({ node: `${hostname()}:${process.pid}`, job: 'mail', error: 'no route' });
  expect(kv.metricsText()).toContain('dsys_kv_job_runs_total{name="mail",outcome="failed"} 1\n');
});
