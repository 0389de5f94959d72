import { once } from 'node:events';
import { request as httpRequest } from 'node:http';
import { connect as connectHttp2 } from 'node:http2';
import { request as httpsRequest } from 'node:https';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { text as readText } from 'node:stream/consumers';
import { Authority, OPENSSL, testWith } from '@dsys/machine-kit';
import { describe, expect, onTestFinished, test } from 'vitest';
import { settingsOf } from '../../../src/etcd/server/options.ts';
import { serveEtcd, startTestEtcd } from '../../../src/etcd-server.ts';
import { bytes, eventually, serve } from './harness.ts';

async function send(url: string, body?: string, options = {}) {
  const request = (url.startsWith('https') ? httpsRequest : httpRequest)(url, {
    method: body === undefined ? 'GET' : 'POST',
    agent: false,
    ...options,
  });
  const [response] = await once(request.on('error', () => undefined).end(body), 'response');
  return { status: response.statusCode, body: await readText(response) };
}
const post = async (url: string, body: object) => JSON.parse((await send(url, JSON.stringify(body))).body);

/** Starts a streaming call, and leaves its request open. */
async function stream(url: string, first: object) {
  const request = httpRequest(url, { method: 'POST', agent: false }).on('error', () => undefined);
  onTestFinished(() => void request.destroy());
  request.write(JSON.stringify(first));
  const [response] = await once(request, 'response');
  const lines = createInterface(response)
    .on('error', () => undefined)
    [Symbol.asyncIterator]();
  return { request, next: () => lines.next().then(({ value }) => value && JSON.parse(value)) };
}

describe('the JSON gateway', () => {
  test('writes bytes in base64 and integers as strings, and leaves defaults out', async () => {
    const { url, member } = await serve();
    await post(`${url}/v3/kv/put`, { key: 'YQ==', value: 'Yg==' });
    expect(await post(`${url}/v3beta/kv/range`, { key: 'YQ==' })).toEqual({
      header: {
        cluster_id: `${member.clusterId}`,
        member_id: `${member.memberId}`,
        revision: '2',
        raft_term: expect.any(String),
      },
      kvs: [{ key: 'YQ==', create_revision: '2', mod_revision: '2', version: '1', value: 'Yg==' }],
      count: '1',
    });
  });

  test('carries a value of nearly 1.5 MiB in both directions', async () => {
    const { url } = await serve();
    const value = Buffer.alloc(1.5 * 2 ** 20 - 1024, 'xyz!').toString('base64');
    await post(`${url}/v3/kv/put`, { key: 'YQ==', value });
    expect((await post(`${url}/v3/kv/range`, { key: 'YQ==' })).kvs[0].value === value).toBe(true);
  });

  test.each([
    ['kv/range', '', 400, 3, 'etcdserver: key is not provided'],
    ['kv/lease/revoke', '{"ID":5}', 404, 5, 'etcdserver: requested lease not found'],
    ['kv/range', '{"key', 400, 3, 'unexpected EOF'],
    ['kv/range', '{"key":1}', 400, 3, 'key must be a base64 string, got 1'],
    ['kv/range', '[]', 400, 3, 'The request must be a JSON object.'],
    ['auth/user/add', '{}', 501, 12, 'This server does not implement /v3/auth/user/add.'],
  ])('answers %s with the body %j with status %i', async (path, body, status, code, message) => {
    const { url } = await serve();
    expect(await send(`${url}/v3/${path}`, body)).toEqual({
      status,
      body: JSON.stringify({ error: message, code, message }),
    });
  });

  test('streams a watch, reads further requests meanwhile, and ends it when the client leaves', async () => {
    const { url, put, member } = await serve();
    const { request, next } = await stream(`${url}/v3/watch`, { create_request: { key: 'YQ==' } });
    expect((await next()).result.created).toBe(true);
    await put('a');
    expect((await next()).result.events).toEqual([
      { kv: { key: 'YQ==', create_revision: '2', mod_revision: '2', version: '1' } },
    ]);
    request.write('{"progress_request":{}}');
    expect((await next()).result.watch_id).toBe('-1');
    request.destroy();
    await eventually(() => member.backend.status().watches).toBe(0);
  });

  test('streams renewals, and reports an error in the stream as its last line', async () => {
    const { url } = await serve();
    const { ID } = await post(`${url}/v3/lease/grant`, { TTL: 9000 });
    const { request, next } = await stream(`${url}/v3/lease/keepalive`, { ID });
    expect((await next()).result).toMatchObject({ ID, TTL: '9000' });
    request.write('{"ID":"x"}');
    expect((await next()).error).toMatchObject({ grpc_code: 3, http_code: 400 });
    expect(await next()).toBeUndefined();
  });

  test('frees pipelined calls when their connection closes', async () => {
    const { url, member, metric } = await serve();
    const body = '{"create_request":{}}';
    const socket = connect(Number(new URL(url).port), '127.0.0.1');
    socket.write(
      `POST /v3/watch HTTP/1.1\r\nHost: localhost\r\nContent-Length: ${body.length}\r\n\r\n${body}`.repeat(20),
    );
    await eventually(() => member.backend.status().watches).toBe(20);
    socket.destroy();
    await eventually(() => metric('dsys_kv_server_open_calls')).toBe(0);
    expect(member.backend.status().watches).toBe(0);
  });

  test('also answers over HTTP/2', async () => {
    const { session } = await serve();
    const request = session.request({ ':method': 'POST', ':path': '/v3/kv/put' }).end('{"key":"YQ=="}');
    expect(JSON.parse(await readText(request)).header.revision).toBe('2');
    expect(await readText(session.request({ ':method': 'HEAD', ':path': '/health' }))).toBe('');
  });
});

test('/version, /health and /metrics describe the member', async () => {
  const { url, put, metric } = await serve({ quotaBytes: 4096 });
  expect(JSON.parse((await send(`${url}/version`)).body)).toEqual({ etcdserver: '3.5.18', etcdcluster: '3.5.0' });
  expect(await send(`${url}/health`)).toEqual({ status: 200, body: '{"health":"true","reason":""}' });
  await put('a', new Uint8Array(3000));
  expect([await metric('etcd_server_is_leader'), await metric('etcd_debugging_mvcc_keys_total')]).toEqual([1, 1]);
  expect(await put('b', new Uint8Array(5000))).toEqual({
    code: 8,
    message: 'etcdserver: mvcc: database space exceeded',
  });
  expect(await send(`${url}/health`)).toEqual({ status: 503, body: '{"health":"false","reason":"ALARM NOSPACE"}' });
  expect((await send(`${url}/health?exclude=NOSPACE`)).status).toBe(200);
  expect([(await send(`${url}/v2/keys`)).status, (await send(`${url}/v3/kv/range`)).status]).toEqual([404, 405]);
});

describe('access', () => {
  test.each([
    [{ origin: 'https://page.example' }, 403],
    [{ origin: 'null' }, 403],
    [{ 'sec-fetch-site': 'same-site' }, 403],
    [{ host: 'rebound.example:2379' }, 421],
    [{ host: 'localhost:2379' }, 200],
    [{ host: 'allowed.example' }, 200],
  ])('a request with %j gets status %i', async (headers, status) => {
    const { url, member } = await serve({ allowedHosts: ['allowed.example'] });
    expect((await send(`${url}/v3/kv/put`, '{"key":"YQ=="}', { headers })).status).toBe(status);
    expect((await send(`${url}/metrics`, undefined, { headers })).status).toBe(status);
    expect(member.backend.revision).toBe(status === 200 ? 2 : 1);
  });

  test('a gRPC call from a web page has no effect', async () => {
    const { call, member } = await serve();
    await call('Put', { key: bytes('a') }, { origin: 'https://page.example' }).catch(() => undefined);
    expect(member.backend.revision).toBe(1);
  });

  const PEM = '-----BEGIN CERTIFICATE-----';
  test.each([
    [{ listen: '192.0.2.1:2379' }, 'listen must be a loopback address, unless'],
    [{ listen: '192.0.2.1:2379', tls: { cert: PEM, key: PEM } }, 'listen must be a loopback address, unless'],
    [
      { listen: '192.0.2.1:2379', tls: { cert: PEM, key: PEM, ca: [] } },
      'tls.ca must be PEM with at least one certificate',
    ],
    [{ tls: { cert: PEM, key: PEM, ca: '' } }, 'tls.ca must be PEM'],
    [{ listen: '0.0.0.0:2379', insecure: true }, 'advertise must be the URL at which clients reach this server'],
    [{ advertise: 'kv1:2379' }, 'advertise must be a URL'],
    [{ insecure: 'yes' }, 'insecure must be a boolean'],
    [{ lisen: 'x' }, 'Did you mean "listen"?'],
  ])('the options %j are refused', (options, message) => {
    expect(() => settingsOf(options, 1024)).toThrow(message);
  });

  test('the default is loopback; another address is accepted with client certificates or insecure', () => {
    expect(settingsOf({}, 1024)).toMatchObject({ host: '127.0.0.1', port: 2379 });
    expect(settingsOf({ listen: '192.0.2.1:1', tls: { cert: PEM, key: PEM, ca: PEM } }, 1024).host).toBe('192.0.2.1');
    const { isAllowedHost } = settingsOf({ listen: '[::]:1', insecure: true, advertise: 'http://kv1.example:1' }, 1024);
    expect(['kv1.example:1', 'kv2.example:1'].map(isAllowedHost)).toEqual([true, false]);
  });

  test('a port that is in use is reported, and the server closes with its member', async () => {
    const { url, member } = await serve();
    await expect(serveEtcd(member, { listen: new URL(url).host })).rejects.toMatchObject({ code: 'address-in-use' });
    await member.close();
    await expect(send(`${url}/version`)).rejects.toThrow('ECONNREFUSED');
  });

  testWith([OPENSSL], 'with a CA, only its certificates are accepted, over HTTP/1.1 and HTTP/2', async () => {
    const [authority, other] = [new Authority(), new Authority()];
    onTestFinished(() => void [authority, other].map((each) => each.dispose()));
    const { url, close } = await startTestEtcd({
      tls: authority.issue({ names: ['IP:127.0.0.1'], commonName: 'server' }),
    });
    onTestFinished(close);
    const client = authority.issue({ commonName: 'client' });
    expect((await send(`${url}/version`, undefined, client)).status).toBe(200);
    await expect(send(`${url}/version`, undefined, { ca: client.ca })).rejects.toThrow();
    await expect(
      send(`${url}/version`, undefined, { ...other.issue({ commonName: 'client' }), ca: client.ca }),
    ).rejects.toThrow();
    const session = connectHttp2(url, client);
    expect(await readText(session.request({ ':path': '/version' }))).toContain('etcdserver');
    setImmediate(() => session.close());
  });
});
