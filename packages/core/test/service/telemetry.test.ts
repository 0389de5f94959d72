import { Writable } from 'node:stream';
import { MeterProvider, MetricReader } from '@opentelemetry/sdk-metrics';
import pino from 'pino';
import { expect, test } from 'vitest';
import winston from 'winston';
import { logOf } from '../../src/driver/telemetry/logger.ts';
import type { Meter } from '../../src/driver/telemetry/metrics.ts';
import { joinMetrics } from '../../src/service/telemetry/join-metrics.ts';
import { observeHealth } from '../../src/service/telemetry/member-telemetry.ts';
import { MetricSet } from '../../src/service/telemetry/metric-set.ts';

const samplesOf = (metrics: MetricSet) => metrics.text().match(/^[^#\n].*/gm);

function sdk() {
  const reader = new (class extends MetricReader {
    async onShutdown() {}
    async onForceFlush() {}
  })();
  async function exported(name: string) {
    const { metrics } = (await reader.collect()).resourceMetrics.scopeMetrics[0]!;
    return metrics.find(({ descriptor }) => descriptor.name === name)?.dataPoints;
  }
  return { reader, exported, meter: new MeterProvider({ readers: [reader] }).getMeter('test') };
}

function leaderOn(meter: Meter | undefined, cluster: string, ...codes: string[]) {
  const metrics = new MetricSet(meter, { 'dsys.cluster': cluster });
  const health = { live: true, ready: true, reasons: [], warnings: codes.map((code) => ({ code, detail: '' })) };
  observeHealth(metrics, { id: 'n1', leader: 'n1' }, () => health);
  return { metrics, health };
}

test.each([true, false])('the SDK exports 0 for a stopped member (collected before: %s)', async (isCollected) => {
  const { meter, exported } = sdk();
  const { metrics } = leaderOn(meter, 'a');
  if (isCollected) expect(await exported('dsys.service.ready')).toMatchObject([{ value: 1 }]);
  metrics.close();
  for (const name of ['ready', 'has_leader', 'is_leader'])
    expect(await exported(`dsys.service.${name}`)).toMatchObject([{ value: 0 }]);
});

test('the text of a stopped leader has no leader', () => {
  const { metrics, health } = leaderOn(undefined, 'a');
  health.live = false;
  expect(metrics.text().match(/_leader \d$/gm)).toEqual(['_leader 0', '_leader 0']);
});

test('a reopened member continues its series, without its earlier warnings', async () => {
  const { meter, exported } = sdk();
  const first = leaderOn(meter, 'a', 'diverged');
  expect(await exported('dsys.service.warning')).toMatchObject([{ value: 1 }]);
  first.metrics.close();
  leaderOn(meter, 'a');
  first.metrics.close();
  expect(await exported('dsys.service.ready')).toMatchObject([{ value: 1 }]);
  expect(await exported('dsys.service.warning')).toMatchObject([{ value: 0 }]);
});

test('members that share a meter have their own series, even with equal names', async () => {
  const { meter, exported } = sdk();
  for (const cluster of ['a', 'b', 'a']) leaderOn(meter, cluster).metrics.createHistogram('flush').record(1);
  for (const name of ['dsys.service.ready', 'flush'])
    expect((await exported(name))!.map(({ attributes }) => attributes)).toEqual([
      { 'dsys.cluster': 'a' },
      { 'dsys.cluster': 'b' },
      { 'dsys.cluster': 'a', 'dsys.instance': '2' },
    ]);
});

test('joinMetrics groups the samples of each metric, and labels their sources', () => {
  const metrics = new MetricSet();
  metrics.gauge({ name: 'x', description: 'X.' })();
  metrics.gauge({ name: 'y', description: 'Y.', labels: ['job'] })('# HELP z{ \r');
  const source = { metricsText: () => metrics.text() };
  expect(joinMetrics({ a: source, '"$&': source }).split('\n')).toEqual([
    '# HELP x X.',
    '# TYPE x gauge',
    'x{dsys_cluster="a"} 0',
    'x{dsys_cluster="\\"$&"} 0',
    '# HELP y Y.',
    '# TYPE y gauge',
    'y{dsys_cluster="a",job="# HELP z{ \r"} 0',
    'y{dsys_cluster="\\"$&",job="# HELP z{ \r"} 0',
    '',
  ]);
  for (const wrong of [[source], source, {}, null]) expect(() => joinMetrics(wrong)).toThrow(/sources must be/);
});

test('one definition reaches both the Prometheus text and an OpenTelemetry meter', async () => {
  const { reader, meter } = sdk();
  const metrics = new MetricSet(meter, { 'dsys.node': 'n1' });
  metrics.counter({ name: 'a.sent', unit: 'By', description: 'Sent.', labels: ['to'] })('x"\\\n').value += 3;
  const waits = metrics.durations({ name: 'a.wait', description: 'Waits.' }, [1, 2]);
  for (const ms of [1_000, 1_500, 9_000]) waits().record(ms);
  expect(samplesOf(metrics)).toEqual([
    'a_sent_bytes_total{to="x\\"\\\\\\n"} 3',
    'a_wait_seconds_bucket{le="1"} 1',
    'a_wait_seconds_bucket{le="2"} 2',
    'a_wait_seconds_bucket{le="+Inf"} 3',
    'a_wait_seconds_sum 11.5',
    'a_wait_seconds_count 3',
  ]);
  expect((await reader.collect()).resourceMetrics.scopeMetrics[0]!.metrics).toMatchObject([
    { descriptor: { name: 'a.sent' }, dataPoints: [{ value: 3, attributes: { 'dsys.node': 'n1' } }] },
    { descriptor: { name: 'a.wait' }, dataPoints: [{ value: { buckets: { counts: [1, 1, 1] } } }] },
  ]);
});

test('long label values, and those beyond 500 series, count as other', () => {
  const metrics = new MetricSet();
  const calls = metrics.counter({ name: 'calls', description: 'Calls.', labels: ['name'] });
  calls('x'.repeat(201)).value++;
  for (let i = 0; i < 600; i++) calls(String(i)).value++;
  expect(samplesOf(metrics)).toHaveLength(500);
  expect(samplesOf(metrics)).toContain('calls_total{name="other"} 102');
});

test('a health warning is 1 while it lasts, and 0 afterwards', () => {
  const metrics = new MetricSet();
  const warnings = [{ code: 'diverged', detail: '' }];
  observeHealth(metrics, { id: 'n1', leader: null }, () => ({ live: true, ready: false, reasons: [], warnings }));
  expect(samplesOf(metrics)).toContain('dsys_service_warning{code="diverged"} 1');
  warnings.pop();
  expect(samplesOf(metrics)!.map((line) => line.at(-1))).toEqual(['0', '0', '0', '0']);
});

test.each([
  ['pino', (stream) => pino(stream), { level: 40, msg: 'key 5%s' }],
  [
    'winston',
    (stream) => winston.createLogger({ transports: [new winston.transports.Stream({ stream })] }),
    { level: 'warn', message: 'key 5% s' },
  ],
])('a %s logger receives the message and the fields, and keeps its own level', async (_, create, own) => {
  const line = await new Promise((write) =>
    logOf(create(new Writable({ write })))('warn', 'key 5%s', { node: 'n1', level: 3 }),
  );
  expect(JSON.parse(String(line))).toMatchObject({ ...own, node: 'n1', 'dsys.level': 3 });
});

test('a logger or meter without the required methods is refused', () => {
  expect(() => logOf({ info() {} })).toThrow(/log.*debug, info, warn, error/);
  expect(() => new MetricSet({})).toThrow(/metrics.*createHistogram/);
});
