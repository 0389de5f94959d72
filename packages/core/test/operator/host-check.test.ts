import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { handlerFor, jsonReply, listenerFor, probes, withAllowedHosts } from '@dsys/core/operator';
import { describe, expect, onTestFinished, test, vi } from 'vitest';

const backup = vi.fn(() => jsonReply(200, { secret: 1 }));
const routes = { ...probes({ health: () => ({ live: true, ready: true }) }), backup: { GET: backup, POST: backup } };
const LOOPBACK = { localAddress: '127.0.0.1' };

/** Calls a listener with a mock request, and returns the status. */
function statusOf(listener: ReturnType<typeof listenerFor>, host?: string, socket: object = LOOPBACK, url = '/backup') {
  return new Promise<number>((writeHead) => {
    const ignore = () => true;
    const response = {
      destroyed: false,
      writeHead,
      write: ignore,
      end: ignore,
      destroy: ignore,
      on: ignore,
      off: ignore,
    };
    listener({ method: 'GET', url, headers: { host }, socket, async *[Symbol.asyncIterator]() {} }, response);
  });
}

describe('listenerFor', () => {
  const listener = listenerFor(routes);

  test('rejects a foreign host on a loopback server before the route runs', async () => {
    const server = createServer(listener).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const send = async (method: string, host: string) => {
      const sent = request({ host: '127.0.0.1', port, method, path: '/backup', headers: { host }, agent: false });
      const [response] = await once(sent.end(), 'response');
      return [response.statusCode, Buffer.concat(await response.toArray()).toString()];
    };
    backup.mockClear();
    for (const method of ['GET', 'POST'])
      expect(await send(method, `site.example:${port}`)).toEqual([421, expect.stringContaining('allowedHosts')]);
    expect(backup).not.toHaveBeenCalled();
    expect(await send('GET', `localhost:${port}`)).toEqual([200, '{"secret":1}\n']);
  });

  test.each(['localhost', 'LocalHost.:80', '127.0.0.1:9001', '192.0.2.7', '[::1]', '[::1]:9001', undefined])(
    'accepts the host %s',
    async (host) => expect(await statusOf(listener, host)).toBe(200),
  );

  test.each(['site.example', 'localhost.site.example', '127.0.0.1.site.example:80', 'localhost:80@site.example', ''])(
    'rejects the host "%s"',
    async (host) => expect(await statusOf(listener, host)).toBe(421),
  );

  test.each([
    [{ localAddress: '::1' }, 421],
    [{ localAddress: '::ffff:127.0.0.1' }, 421],
    [{ localAddress: '127.0.1.1' }, 421],
    [{ destroyed: true }, 421],
    [{ localAddress: '127.0.0.1', encrypted: true }, 200],
    [{ localAddress: '192.0.2.7', encrypted: true, authorized: true }, 200],
    [{ destroyed: false }, 200], // a Unix domain socket
  ])('a foreign host on the socket %j gets status %i', async (socket, status) => {
    expect(await statusOf(listener, 'site.example', socket)).toBe(status);
  });

  test.each([
    [{ localAddress: '192.0.2.7' }],
    [{ localAddress: '::ffff:192.0.2.7' }],
    [{ localAddress: '192.0.2.7', encrypted: true, authorized: false }],
    [{ destroyed: true }],
    [null],
  ])('without a token, the socket %j gets only the probes, unless insecure is set', async (socket) => {
    const insecure = withAllowedHosts(listenerFor(routes, { insecure: true }), []);
    expect(await statusOf(listener, 'localhost', socket)).toBe(403);
    expect(await statusOf(withAllowedHosts(listener, []), 'localhost', socket)).toBe(403);
    expect(await statusOf(listener, 'localhost', socket, '/ready')).toBe(200);
    expect(await statusOf(insecure, 'localhost', socket)).toBe(200);
  });

  test('exempts only the probes', async () => {
    const paths = ['/live', '/n1/ready?x', '/live/backup', '/backup?/live', '/missing'];
    const statuses = await Promise.all(paths.map((path) => statusOf(listener, 'site.example', LOOPBACK, path)));
    expect(statuses).toEqual([200, 200, 421, 421, 421]);
  });

  test('accepts exactly the names in allowedHosts, on any port', async () => {
    const allowedHosts = ['Admin.example'];
    for (const proxied of [listenerFor(routes, { allowedHosts }), withAllowedHosts(listener, allowedHosts)]) {
      const hosts = ['admin.example:8443', 'localhost', 'x.admin.example'];
      expect(await Promise.all(hosts.map((host) => statusOf(proxied, host)))).toEqual([200, 200, 421]);
    }
    expect(await statusOf(listener, 'admin.example')).toBe(421);
  });

  test.each([['admin.example'], [[1]], [['admin.example:80']], [['http://admin.example']], [['*']], [['']]])(
    'throws for allowedHosts %j',
    (allowedHosts) => expect(() => listenerFor(routes, { allowedHosts } as never)).toThrow(/allowedHosts/),
  );
});

test.each([undefined, {}, { allowedHosts: [] }, { insecure: false }])(
  'handlerFor throws for the options %j',
  (options) => {
    expect(() => handlerFor(routes, options)).toThrow('token must be set');
  },
);

test('insecure must be a boolean, because the text "false" would be true', () => {
  expect(() => listenerFor(routes, { insecure: 'false' })).toThrow('insecure must be a boolean');
});

test('handlerFor checks the host of plaintext requests if allowedHosts is set', async () => {
  const unchecked = handlerFor(routes, { insecure: true });
  expect((await unchecked(new Request('http://site.example/backup'))).status).toBe(200);
  const handler = withAllowedHosts(unchecked, ['admin.example']);
  const expected = {
    'http://site.example/backup': 421,
    'http://site.example/live': 200,
    'https://site.example/backup': 200,
    'http://admin.example:81/backup': 200,
    'http://[::1]:81/backup': 200,
  };
  for (const [url, status] of Object.entries(expected)) expect((await handler(new Request(url))).status).toBe(status);
  const forwarded = new Request('http://localhost/backup', { headers: { host: 'site.example' } });
  expect((await handler(forwarded)).status).toBe(421);
});

test('withAllowedHosts throws for a function that is not an admin API', () => {
  expect(() => withAllowedHosts(() => undefined, [])).toThrow(TypeError);
});
