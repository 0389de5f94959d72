/** A real Prometheus scrapes members by every route, and evaluates the shipped rules without their `for` delays. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { joinMetrics, type KvMember, openKv } from '@dsys/kv';
import { newFolder, PROMETHEUS, PROMTOOL, pathOf, testWith } from '@dsys/machine-kit';
import { freePort, portOf } from '@dsys/machine-kit/ports';
import { openQuorum } from '@dsys/quorum/service';
import { PrometheusExporter } from '@opentelemetry/exporter-prometheus';
import { MeterProvider } from '@opentelemetry/sdk-metrics';
import { expect, onTestFinished } from 'vitest';

const RULES = readFileSync(new URL('../services/monitoring/alerts.yml', import.meta.url), 'utf8');
const TOKENS = { token: 'token-of-the-admin', metricsToken: 'token-of-the-scraper' };
const folder = newFolder('alerts-');
const newAddress = async () => `127.0.0.1:${await freePort()}`;
const eventually = <T>(read: () => Promise<T>) => expect.poll(read, { timeout: 100_000, interval: 250 });

/** Returns a function that runs a query, and describes each series of the result by its main labels. */
async function startPrometheus(jobs: Record<string, string>) {
  const scrape_configs = Object.entries(jobs).map(([job_name, url]) => ({
    job_name,
    metrics_path: new URL(url).pathname,
    authorization: { credentials: TOKENS.metricsToken },
    static_configs: [{ targets: [new URL(url).host] }],
  }));
  const global = { scrape_interval: '1s', evaluation_interval: '500ms' };
  writeFileSync(join(folder, 'rules.yml'), RULES.replace(/^ +for: .*\n/gm, ''));
  writeFileSync(join(folder, 'config.yml'), JSON.stringify({ global, rule_files: ['rules.yml'], scrape_configs }));
  const address = await newAddress();
  const flags = [
    '--config.file=config.yml',
    '--storage.tsdb.path=tsdb',
    `--web.listen-address=${address}`,
    '--log.level=error',
  ];
  const server = spawn(pathOf(PROMETHEUS), flags, { cwd: folder, stdio: 'inherit' });
  const exited = once(server, 'exit');
  onTestFinished(async () => {
    server.kill('SIGKILL');
    await exited;
  });
  return async (query: string) => {
    const response = await fetch(`http://${address}/api/v1/query?${new URLSearchParams({ query })}`);
    const { data } = (await response.json()) as { data: { result: { metric: Record<string, string> }[] } };
    return data.result
      .map(({ metric }) => [metric['job'], metric['dsys_cluster'], metric['name']].filter(Boolean).join(' '))
      .sort();
  };
}

/** Schedules a job that is not due again, and whose record dates its success this many hours back. */
async function scheduleReport(kv: KvMember, hours: number) {
  const schedule = () => kv.every('report', 2 ** 42, () => {});
  const first = schedule();
  await eventually(() => kv.listJobs()).toMatchObject([{ lastRun: { outcome: 'succeeded' } }]);
  await first.close();
  const run = await kv.getJson<object>('report/.last-run');
  await kv.putJson('report/.last-run', { ...run, lastSuccessMs: Date.now() - hours * 3_600_000 });
  schedule();
}

testWith([PROMETHEUS, PROMTOOL], 'Prometheus alerts on only the affected cluster, by every route', async () => {
  const exporter = new PrometheusExporter({ preventServerStart: true });
  const metrics = new MeterProvider({ readers: [exporter] }).getMeter('app');
  const admin = { shop: await newAddress(), blog: await newAddress(), carts: await newAddress() };
  const optionsOf = async (name: keyof typeof admin) => ({
    name,
    id: 'n1',
    members: { n1: await newAddress() },
    create: 'if-all-empty' as const,
    dir: join(folder, name),
    admin: { listen: admin[name], ...TOKENS },
    metrics,
    log() {},
  });
  const [shop, blog, carts] = await Promise.all([
    openKv({ ...(await optionsOf('shop')), quotaBytes: 100_000 }),
    openKv(await optionsOf('blog')),
    openQuorum({ ...(await optionsOf('carts')), n: 1 }),
  ]);
  onTestFinished(async () => void (await Promise.all([shop.close(), blog.close(), carts.close()])));
  await Promise.all([scheduleReport(shop, 27), scheduleReport(blog, 25), shop.put('large', new Uint8Array(82_000))]);
  blog.every('hung', 2 ** 42, ({ signal }) => once(signal, 'abort'));

  const joined = () => joinMetrics({ shop, blog, carts });
  execFileSync(pathOf(PROMTOOL), ['check', 'metrics'], { input: joined() });
  const app = createServer((request, response) => {
    if (request.url === '/sdk') exporter.getMetricsRequestHandler(request, response);
    else response.setHeader('content-type', 'text/plain').end(request.url === '/text' ? shop.metricsText() : joined());
  }).listen(0, '127.0.0.1');
  await once(app, 'listening');
  onTestFinished(() => void app.close());
  const query = await startPrometheus({
    ...Object.fromEntries(['text', 'joined', 'sdk'].map((job) => [job, `http://127.0.0.1:${portOf(app)}/${job}`])),
    admin: `http://${admin.carts}/metrics`,
  });
  const firing = (alert: string) => eventually(() => query(`ALERTS{alertname="${alert}",alertstate="firing"}`));

  await eventually(() => query('dsys_service_ready == 1')).toHaveLength(8);
  await firing('DsysKvJobOverdue').toEqual(['joined shop report', 'sdk shop report', 'text report']);
  await firing('DsysKvJobNeverSucceeded').toEqual(['joined blog hung', 'sdk blog hung']);
  await firing('DsysKvNearlyFull').toEqual(['joined shop', 'sdk shop', 'text']);
  await firing('DsysNotReady').toEqual([]);
  // The disk is not slow, so this only shows that the rule finds its series.
  await eventually(() => query(/histogram_quantile[^>]+/.exec(RULES)![0])).toHaveLength(8);

  await Promise.all([shop.node.close(), carts.node.close()]);
  await firing('DsysNotReady').toEqual(['joined carts', 'joined shop', 'sdk carts', 'sdk shop', 'text']);
  await firing('DsysNoLeader').toEqual(['joined shop', 'sdk shop', 'text']);
  await firing('DsysMemberDown').toEqual(['admin']);
});
