/** The HTTP transports: which failures prove that a request was not sent, and the `headers` option. */
import { once } from 'node:events';
import { createServer as createHttpServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { type ClientCredentials, httpTransport, listenForClients, openClient } from '@dsys/core/clients';
import { ManualClock } from '@dsys/core/driver';
import { Authority, describeWith, OPENSSL, testWith } from '@dsys/machine-kit';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';

function certificates() {
  const [authority, stranger] = [new Authority(), new Authority()];
  const n1 = authority.issue({ names: ['DNS:n1'] });
  const n2 = authority.issue({ names: ['DNS:n2'] });
  const byAddress = authority.issue({ names: ['IP:127.0.0.1', 'IP:192.0.2.1'] });
  const expired = authority.issue({ names: ['DNS:n1'], days: -1 });
  const untrusted = { ...stranger.issue({ names: ['DNS:n1'] }), ca: n1.ca };
  authority.dispose();
  stranger.dispose();

  return { n1, n2, byAddress, expired, untrusted };
}
const { n1, n2, byAddress, expired, untrusted } = OPENSSL.path === null ? {} : certificates();

const BODY = Uint8Array.of(1);
const node = { propose: async () => ({ outcome: 'applied' }), read: async () => ({ outcome: 'readable' }) };
const opened: { close?(): unknown }[] = [];
afterEach(async () => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
  for (const each of opened.splice(0).reverse()) await each.close?.();
});

async function listen(server: Server): Promise<string> {
  opened.push(server);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `https://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}

function senderTo(url: string, tls?: ClientCredentials) {
  const transport = httpTransport(tls);
  opened.push(transport);
  return (signal = new AbortController().signal) => transport.request('n1', url, BODY, signal);
}

describeWith([OPENSSL], 'mutual TLS', () => {
  beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] }));
  const echo = (request: IncomingMessage, response: ServerResponse) => void request.pipe(response);

  test.each([
    ['an expired server certificate', expired, n2, /expired/],
    ['an untrusted server certificate', untrusted, n2, /certificate/],
    ["another node's certificate", n2, n2, /altnames/],
    ['an expired client certificate', n1, expired, /client certificate/],
    ['an untrusted client certificate', n1, untrusted, /client certificate/],
    ['a plaintext server', undefined, n2, /SSL/],
  ])('a request is unsent after a handshake with %s', async (_, server, client, reason) => {
    const listener = await listenForClients({ node, ...(server && { tls: server }) });
    opened.push(listener);
    const result = await senderTo(`https://${listener.address}/`, client)();
    expect(result).toEqual({ type: 'unsent', reason: expect.stringMatching(reason) });
  });

  describe('with an IP address as the node ID', () => {
    /** All requests go to 127.0.0.1, whatever the ID. */
    async function start(connection = 'keep-alive') {
      const serverNames: unknown[] = [];
      const server = createHttpsServer(byAddress, (request, response) => {
        echo(request, response.setHeader('connection', connection));
      });
      server.on('secureConnection', (socket) => serverNames.push(socket.servername));
      const url = await listen(server);
      const transport = httpTransport(n2);
      opened.push(transport);
      return { serverNames, sendTo: (id: string) => transport.request(id, url, BODY, new AbortController().signal) };
    }
    const REPLIED = { bytes: expect.any(Uint8Array) };
    const WRONG_NAME = { type: 'unsent', reason: expect.stringContaining('altnames') };

    test.each(['127.0.0.1', '192.0.2.1'])('requests to %s share a connection that has no server name', async (id) => {
      const { sendTo, serverNames } = await start();
      expect([await sendTo(id), await sendTo(id)]).toMatchObject([REPLIED, REPLIED]);
      expect(serverNames).toEqual([false]);
    });

    test("a certificate that names the URL's host but not the ID is rejected", async () => {
      const { sendTo } = await start();
      expect(await sendTo('192.0.2.2')).toEqual(WRONG_NAME);
    });

    test.each([
      ['connection', 'keep-alive'],
      ['TLS session', 'close'],
    ])('a %s that was verified for one ID is not reused for another', async (_, connection) => {
      const { sendTo } = await start(connection);
      expect([await sendTo('192.0.2.1'), await sendTo('192.0.2.2')]).toMatchObject([REPLIED, WRONG_NAME]);
    });
  });

  test.each([null, false])('the option tls: %s is rejected', (tls) => {
    expect(() => openClient({ nodes: { n1: 'https://n1/' }, tls: tls as never })).toThrow('tls must be an object');
  });

  test('a request that times out during the handshake is unsent', async () => {
    const attempt = new AbortController();
    const url = await listen(createServer(() => attempt.abort(new Error('too slow'))));
    expect(await senderTo(url, n2)(attempt.signal)).toEqual({
      type: 'unsent',
      reason: expect.stringContaining('too slow'),
    });
  });

  test('a request is unsent if the server has just closed the idle connection', async () => {
    const server = createHttpsServer(n1, echo);
    const send = senderTo(await listen(server), n2);
    expect((await send()).type).toBe('reply');
    vi.advanceTimersByTime(6_000);
    const result = send(); // Node.js would notice an earlier close, and open another connection.
    server.closeAllConnections();
    expect((await result).type).toBe('unsent');
    expect((await send()).type).toBe('reply');
  });

  test.each([0, 1])('a request is lost if the connection breaks after its body, following %i replies', async (left) => {
    const server = createHttpsServer(n1, (request, response) => {
      request.resume().on('end', () => (left-- > 0 ? response.end() : request.socket.destroy()));
    });
    const send = senderTo(await listen(server), n2);
    if (left > 0) await send();
    expect((await send()).type).toBe('lost');
  });

  test('a request is unsent if the server of an idle connection has stopped responding', async () => {
    const server = createHttpsServer(n1, echo);
    const send = senderTo(await listen(server), n2);
    await send();
    vi.advanceTimersByTime(1_000);
    const attempt = new AbortController();
    server.on('checkContinue', () => {
      vi.advanceTimersByTime(2_000);
      attempt.abort();
    });
    expect((await send(attempt.signal)).type).toBe('unsent');
  });

  test('a request is unsent if a proxy responds with 503 before the body is sent', async () => {
    const proxy = createHttpsServer(n1).on('checkContinue', (_, response) => response.writeHead(503).end('down'));
    expect(await senderTo(await listen(proxy), n2)()).toEqual({ type: 'unsent', reason: 'HTTP 503 down' });
  });

  test('a request on Deno does not wait for 100 Continue', async () => {
    vi.stubGlobal('Deno', {});
    const server = createHttpsServer(n1, echo).on('checkContinue', (request) => request.socket.destroy());
    expect((await senderTo(await listen(server), n2)()).type).toBe('reply');
  });

  test('only a new or idle connection waits for 100 Continue', async () => {
    const seen: [boolean, Socket][] = [];
    const server = createHttpsServer({ ...n1, keepAliveTimeout: 0 }, (request, response) => {
      seen.push(['expect' in request.headers, request.socket]);
      echo(request, response);
    });
    const send = senderTo(await listen(server), n2);
    for (const idleMs of [0, 999, 1_000]) {
      vi.advanceTimersByTime(idleMs);
      await send();
    }
    expect(seen.map(([waits]) => waits)).toEqual([true, false, true]);
  });

  test.each([
    ['rejects', (_: IncomingMessage, response: ServerResponse) => void response.writeHead(417).end()],
    [
      'ignores',
      (request: IncomingMessage, response: ServerResponse) => {
        echo(request, response);
        vi.advanceTimersByTime(1_000);
      },
    ],
  ])('a request is delivered through a proxy that %s Expect', async (_, onExpect) => {
    const url = await listen(createHttpsServer(n1, echo).on('checkContinue', onExpect));
    expect(await senderTo(url, n2)()).toEqual({ type: 'reply', bytes: Buffer.from(BODY) });
  });
});

describe('fetch', () => {
  const error = (message: string, fields = {}) => Object.assign(new Error(message), fields);
  const refused = (host: string) => error(`connect ECONNREFUSED ${host}`, { code: 'ECONNREFUSED', syscall: 'connect' });
  const failWith = (thrown: Error) =>
    httpTransport(undefined, { fetch: () => Promise.reject(thrown) }).request(
      'n1',
      'http://n1/',
      BODY,
      new AbortController().signal,
    );

  test.each([
    [undefined, 0],
    ['Node.js/24', 0],
    ['Deno/2.9.0', 1],
    ['Mozilla/5.0', 1],
  ])('a runtime with the user agent %s makes %i calls of the global fetch', async (userAgent, calls) => {
    const listener = await listenForClients({ node });
    opened.push(listener);
    const spy = vi.fn(fetch);
    vi.stubGlobal('fetch', spy);
    vi.stubGlobal('navigator', userAgent && { userAgent });
    expect((await senderTo(listener.url)()).type).toBe('reply');
    expect(spy).toHaveBeenCalledTimes(calls);
  });

  test.each([
    [{ fetch: 'yes' }, 'fetch must be a function'],
    [{ fetch, tls: { cert: 'cert', key: 'key', ca: 'ca' } }, 'fetch must be omitted with tls'],
    [{ fetch, transport: httpTransport() }, 'fetch must be omitted with a custom transport'],
  ])('an invalid fetch option is rejected (%#)', (options, message) => {
    expect(() => openClient({ nodes: { n1: 'https://n1/' }, ...(options as object) })).toThrow(message);
  });

  test.each([
    ['unsent', 'connect ENETUNREACH', { code: 'ENETUNREACH', syscall: 'connect' }],
    ['unsent', 'connect ETIMEDOUT', { code: 'ETIMEDOUT', syscall: 'connect' }],
    ['unsent', 'getaddrinfo EAI_AGAIN n1', { code: 'EAI_AGAIN', syscall: 'getaddrinfo' }],
    ['unsent', 'Connect Timeout Error', { code: 'UND_ERR_CONNECT_TIMEOUT' }],
    ['unsent', 'certificate has expired', { code: 'CERT_HAS_EXPIRED' }],
    [
      'unsent',
      'Client network socket disconnected before secure TLS connection was established',
      { code: 'ECONNRESET' },
    ],
    ['unsent', 'error sending request for url (http://n1/): client error (Connect): tcp connect error', {}],
    ['lost', 'error sending request from 127.0.0.1:2 for http://n1/ (127.0.0.1:80): client error (SendRequest)', {}],
    ['lost', 'read ETIMEDOUT', { code: 'ETIMEDOUT', syscall: 'read' }],
    ['lost', 'socket hang up', { code: 'ECONNRESET' }],
    ['lost', 'other side closed', { code: 'UND_ERR_SOCKET' }],
    ['lost', 'bad record mac', { code: 'ERR_SSL_DECRYPTION_FAILED_OR_BAD_RECORD_MAC' }],
    ['lost', 'Failed to fetch', {}],
  ])('a request is %s after "%s"', async (type, message, fields) => {
    const cause = error(message, fields);
    expect(await failWith(cause)).toEqual({ type, reason: message });
    expect(await failWith(new TypeError('fetch failed', { cause }))).toEqual({
      type,
      reason: `fetch failed: ${message}`,
    });
  });

  test('a request is unsent if every address of the host refuses, and the reason lists them', async () => {
    const cause = error('', { errors: [refused('::1'), refused('127.0.0.1')] });
    expect(await failWith(new TypeError('fetch failed', { cause }))).toEqual({
      type: 'unsent',
      reason: 'fetch failed: connect ECONNREFUSED ::1, connect ECONNREFUSED 127.0.0.1',
    });
  });

  testWith([OPENSSL], 'a request to a server with an untrusted certificate is unsent', async () => {
    const url = await listen(createHttpsServer(n1));
    const result = await httpTransport(undefined, { fetch }).request('n1', url, BODY, new AbortController().signal);
    expect(result.type).toBe('unsent');
  });
});

describe('node:http without a client certificate', () => {
  beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] }));
  const listenPlain = async (server: Server) => (await listen(server)).replace('https', 'http');

  test('consecutive requests share a connection, which waits for 100 Continue only after it was idle', async () => {
    const seen: [boolean, Socket][] = [];
    const server = createHttpServer({ keepAliveTimeout: 0 }, (request, response) => {
      seen.push(['expect' in request.headers, request.socket]);
      request.pipe(response);
    });
    const send = senderTo(await listenPlain(server));
    for (const idleMs of [0, 999, 1_000]) {
      vi.advanceTimersByTime(idleMs);
      expect((await send()).type).toBe('reply');
    }
    expect(seen.map(([waits]) => waits)).toEqual([false, false, true]);
    expect(new Set(seen.map(([, socket]) => socket)).size).toBe(1);
  });

  test('a request is unsent if the server has just closed the idle connection', async () => {
    const server = createHttpServer((request, response) => request.pipe(response));
    const send = senderTo(await listenPlain(server));
    await send();
    vi.advanceTimersByTime(1_000);
    const result = send(); // Node.js would notice an earlier close, and open another connection.
    server.closeAllConnections();
    expect((await result).type).toBe('unsent');
  });

  test('a request is lost and not repeated if a reused connection resets after its body', async () => {
    let bodies = 0;
    const server = createHttpServer((request, response) => {
      request.resume().on('end', () => (++bodies === 2 ? request.socket.resetAndDestroy() : response.end()));
    });
    const send = senderTo(await listenPlain(server));
    expect([await send(), await send(), await send()].map(({ type }) => type)).toEqual(['reply', 'lost', 'reply']);
    expect(bodies).toBe(3);
  });

  test('an HTTP redirect is not followed', async () => {
    const onRequest = vi.fn((_, response: ServerResponse) => response.writeHead(307, { location: '/other' }).end());
    const result = await senderTo(await listenPlain(createHttpServer(onRequest)))();
    expect(result).toEqual({ type: 'lost', reason: 'HTTP 307 ' });
    expect(onRequest).toHaveBeenCalledTimes(1);
  });

  test('a request is unsent if it is aborted before the connection is established', async () => {
    const attempt = new AbortController();
    const result = senderTo(await listenPlain(createHttpServer()))(attempt.signal);
    attempt.abort(new Error('too slow'));
    expect(await result).toEqual({ type: 'unsent', reason: 'too slow' });
  });

  testWith([OPENSSL], 'a request is unsent if the URL or the server certificate is invalid', async () => {
    expect((await senderTo('not a URL')()).type).toBe('unsent');
    expect(await senderTo(await listen(createHttpsServer(n1)))()).toEqual({
      type: 'unsent',
      reason: expect.stringContaining('certificate'),
    });
  });
});

describeWith([OPENSSL], 'the headers option', () => {
  test.each(['HTTP', 'mutual TLS'])('authorize receives the headers over %s', async (kind) => {
    const listener = await listenForClients({
      node,
      query: (query) => query,
      authorize: ({ headers }) => headers['authorization'] === 'Bearer secret',
      ...(kind !== 'HTTP' && { tls: n1 }),
    });
    const client = openClient({
      nodes: { n1: listener.url },
      headers: { Authorization: 'Bearer secret' },
      clock: new ManualClock(),
      ...(kind !== 'HTTP' && { tls: n2 }),
    });
    opened.push(listener, client);
    expect((await client.read(BODY)).outcome).toBe('answered');
  });

  test.each([
    [{ headers: 'secret' }, 'headers must be a plain object'],
    [{ headers: new Headers({ token: 'secret' }) }, 'headers must be a plain object'],
    [{ headers: { 'token: secret': '' } }, 'keys are HTTP header names'],
    [{ headers: { token: undefined } }, 'headers.token must be a string'],
    [{ headers: { token: 'secret\n' } }, 'headers.token must be printable ASCII'],
    [{ headers: { 'Content-Type': 'secret' } }, 'headers.Content-Type must be omitted'],
    [{ headers: { token: 'secret' }, transport: httpTransport() }, 'omitted with a custom transport'],
  ])('%j is rejected without revealing the value', (options, message) => {
    const open = () => openClient({ nodes: { n1: 'http://n1/' }, ...(options as object) });
    expect(open).toThrow(message);
    expect(open).not.toThrow('secret');
  });
});
