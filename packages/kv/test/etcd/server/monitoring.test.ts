/** Probes, etcd's metrics and the port for both. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { get as httpsGet } from 'node:https';
import { Authority, newFolder, OPENSSL, testWith } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { settingsOf } from '../../../src/etcd/server/options.ts';
import { serveEtcd, startTestEtcd } from '../../../src/etcd-server.ts';
import { openKv } from '../../../src/index.ts';
import { bytes, clientOf, eventually, serve } from './harness.ts';

const GUIDE = new URL('../../../../../apps/docs/guide/etcd-compatibility.md', import.meta.url);

async function get(url: string, init?: RequestInit) {
  const response = await fetch(url, init);
  return [response.status, await response.text()];
}
const handled = (code: string, method: string) =>
  `grpc_server_handled_total{grpc_code="${code}",grpc_method="${method}",grpc_service="etcd.*}`;

test('grpc.health.v1 knows only the empty service name', async () => {
  const { call, open } = await serve();
  expect(await call('HealthCheck', {}, { ':path': '/grpc.health.v1.Health/Check' })).toEqual({ status: 1 });
  expect(await call('HealthCheck', { service: 'x' })).toEqual({ code: 5, message: 'unknown service' });
  const watch = open('HealthWatch', { ':path': '/grpc.health.v1.Health/Watch' });
  watch.send({ service: 'x' });
  expect(await watch.next()).toEqual({ status: 3 });
});

test('the Auth service reports that there are no users', async () => {
  const { call } = await serve();
  expect(await call('AuthStatus')).toMatchObject({ enabled: false, authRevision: 1 });
  for (const method of ['UserList', 'RoleList', 'AuthDisable'] as const)
    expect(await call(method)).toHaveProperty('header');
});

test('/readyz lists its checks, and fails only on a member that a divergence excludes', async () => {
  const { url, member } = await serve();
  expect(await get(`${url}/readyz?verbose`)).toEqual([
    200,
    '[+]data_corruption ok\n[+]serializable_read ok\n[+]linearizable_read ok\nok\n',
  ]);
  const health = { ...member.health(), warnings: [{ code: 'diverged', detail: 'another differs' }] };
  const spy = vi.spyOn(member, 'health').mockReturnValue(health);
  expect((await get(`${url}/readyz/data_corruption`))[0]).toBe(200);

  spy.mockReturnValue({ ...health, reasons: [{ code: 'excluded', detail: 'differs' }] });
  expect(await get(`${url}/readyz/data_corruption`)).toEqual([503, '[-]data_corruption failed: differs\n']);
});

test('every call is counted once, with its status', async () => {
  const { put, open, metric } = await serve();
  await put('a', 'value');
  await put('');
  expect(await metric('etcd_network_client_grpc_received_bytes_total')).toBe(20);
  const watch = open('Watch');
  watch.send({ create_request: { key: bytes('a') } });
  await watch.next();
  watch.cancel();
  await eventually(() => metric('dsys_kv_server_open_calls')).toBe(0);
  for (const series of [handled('OK', 'Put'), handled('InvalidArgument', 'Put'), handled('Canceled', 'Watch')])
    expect(await metric(series)).toBe(1);
  expect(await metric(handled('Unavailable', 'Put'))).toBe(0);
  expect(await metric('grpc_server_handling_seconds_count{grpc_method="Put".*}')).toBe(2);
});

test('a member that loses its majority is live but not ready, and serves every series in the guide', {
  tags: 'extended',
}, async () => {
  const members = { n1: `127.0.0.1:${await freePort()}`, n2: `127.0.0.1:${await freePort()}` };
  const [member, other] = await Promise.all(
    ['n1', 'n2'].map(async (id) => {
      const nodeOptions = { electionTimeoutMs: { min: 500, max: 1000 } };
      const kv = await openKv({ name: 'test', id, members, nodeOptions, dir: await newFolder('metrics-'), log() {} });
      onTestFinished(() => kv.close());
      return kv;
    }),
  );
  const { url } = await serveEtcd(member!, { listen: '127.0.0.1:0' });
  const { call, put, metric } = clientOf(url);
  await put('a');
  await other!.close();
  await eventually(() => member!.leader).toBeNull();
  const failed = await metric('etcd_server_proposals_failed_total');
  await expect(member!.put('a', '', { timeoutMs: 50 })).rejects.toMatchObject({ code: 'timeout' });
  expect(await metric('etcd_server_proposals_failed_total')).toBeGreaterThan(failed);
  await eventually(() => metric('etcd_server_proposals_pending')).toBe(0);
  await eventually(() => metric('etcd_network_peer_sent_failures_total{To="n2"}')).toBeGreaterThan(0);

  expect(await call('HealthCheck')).toEqual({ status: 1 });
  expect(await get(`${url}/livez`)).toEqual([200, 'ok\n']);
  expect(await get(`${url}/readyz`)).toEqual([503, expect.stringContaining('[-]linearizable_read failed')]);
  expect(await get(`${url}/readyz?exclude=linearizable_read`)).toEqual([200, 'ok\n']);

  const [, page] = await get(`${url}/metrics`);
  const [served, missing] = readFileSync(GUIDE, 'utf8')
    .split('## Missing series')
    .map((part) => part.match(/(?<=`)(?:etcd|grpc_server|process)_\w+(?=`)/g)!);
  for (const name of served!) expect(page).toMatch(new RegExp(`^${name}(_bucket)?[ {]`, 'm'));
  for (const name of missing!) expect(page).not.toContain(name);
});

describe('listenMetrics', () => {
  test('serves metrics and probes but no keys, and closes with the server', { tags: 'extended' }, async () => {
    const { metricsUrls, member, close } = await serve({ listenMetrics: 'http://127.0.0.1:0' });
    const url = metricsUrls[0]!;
    for (const path of ['metrics', 'health', 'livez', 'readyz']) expect((await get(`${url}/${path}`))[0]).toBe(200);
    expect((await get(`${url}/v3/kv/put`, { method: 'POST', body: '{"key":"YQ=="}' }))[0]).toBe(404);
    const client = clientOf(url);
    const put = client.open('Put');
    put.send({ key: bytes('a') });
    expect((await once(put.stream, 'response'))[0][':status']).toBe(404);
    expect(member.status().keys).toBe(0);
    await client.disconnect();
    await close();
    await expect(fetch(`${url}/livez`)).rejects.toThrow();
  });

  testWith([OPENSSL], 'requires no client certificate, although the client port does', async () => {
    const authority = new Authority();
    onTestFinished(() => void authority.dispose());
    const tls = authority.issue({ names: ['IP:127.0.0.1'], commonName: 'server' });
    const { url, metricsUrls, close } = await startTestEtcd({
      tls,
      listenMetrics: ['http://127.0.0.1:0', 'https://127.0.0.1:0'],
    });
    onTestFinished(close);
    const probe = (base: string) => once(httpsGet(`${base}/livez`, { ca: tls.ca, agent: false }), 'response');
    expect(await get(`${metricsUrls[0]}/livez`)).toEqual([200, 'ok\n']);
    expect((await probe(metricsUrls[1]!))[0].resume().statusCode).toBe(200);
    await expect(probe(url)).rejects.toThrow();
  });

  test('names the option if its port is taken', async () => {
    await expect(startTestEtcd({ listenMetrics: (await serve()).url })).rejects.toThrow(
      'another port in listenMetrics',
    );
  });

  test.each(['127.0.0.1:1', 'http://127.0.0.1', 'http://127.0.0.1:1/metrics', 'https://127.0.0.1:1', 1])(
    'refuses %s',
    (listenMetrics) => {
      expect(() => settingsOf({ listenMetrics }, 0)).toThrow('listenMetrics');
    },
  );
});
