/** The example's proxy in front of real HTTP and WebSocket servers. */
import { once } from 'node:events';
import { get, type IncomingMessage, request, type Server, type ServerResponse } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { openPool } from '@dsys/hashring/pool';
import { Authority, describeWith, OPENSSL } from '@dsys/machine-kit';
import { Pool as Connections } from 'undici';
import undiciTimers from 'undici/lib/util/timers.js';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { createProxy } from '../hash-ring/load-balancer/proxy.ts';
import { openRouter } from '../hash-ring/load-balancer/router.ts';
import { openWebSocket } from '../hash-ring/load-balancer/websocket.ts';
import { type Backends, describeEachScheme, secure, trustNewAuthority } from './http-backends.ts';

const SESSIONS = Array.from({ length: 40 }, (_, i) => `session-${i}`);
const EVENTUALLY = { timeout: 20_000 };

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return (server.address() as AddressInfo).port;
}

/** `/events` stays open for the test to write, and WebSockets echo. */
async function startBackend(backends: Backends, id: string) {
  const responses: ServerResponse[] = [];
  const { server, url } = await backends.serve(async (request, response) => {
    if (request.url !== '/events') return void response.end(`${id} ${await text(request)}`);
    response.flushHeaders();
    responses.push(response);
  });
  const sockets = new WebSocketServer({ server, verifyClient: ({ req }) => req.url !== '/private' });
  sockets.on('connection', (socket) => socket.on('message', (message) => socket.send(`${id} ${message}`)));
  return { node: { id, url }, responses, sockets };
}

async function setUp(backends: Backends) {
  const [a, b] = [await startBackend(backends, 'a'), await startBackend(backends, 'b')];
  const router = openRouter([a.node, b.node]);
  const { pool } = router;
  onTestFinished(() => pool.close());
  const port = await listen(createProxy(router));
  const url = `http://127.0.0.1:${port}`;
  const cookie = `session=${SESSIONS.find((session) => pool.owner(session) === a.node)}`;
  const statusOfA = () => pool.status().nodes.find(({ id }) => id === 'a');
  const open = async (path: string): Promise<IncomingMessage> =>
    (await once(get(url + path, { headers: { cookie }, agent: false }), 'response'))[0];
  async function openSocket(): Promise<WebSocket> {
    const socket = new WebSocket(url, { headers: { cookie } });
    await once(socket, 'open');
    return socket;
  }
  const released = () => expect.poll(statusOfA, EVENTUALLY).toMatchObject({ state: 'up', inFlight: 0, failures: 0 });
  return { a, b, pool, port, url, cookie, statusOfA, open, openSocket, released };
}

/** Starts a proxy whose two backends pass their probes, and answer every other request with the given bytes. */
async function setUpRaw(backends: Backends, response = '') {
  const requests: { head: string; socket: Socket }[] = [];
  const { url } = await backends.serveRaw((socket) => {
    socket.on('error', () => socket.destroy());
    socket.setEncoding('latin1').on('data', (head: string) => {
      if (head.startsWith('GET /health')) return void socket.write('HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n');
      requests.push({ head, socket });
      socket.write(response);
    });
  });
  const router = openRouter(['a', 'b'].map((id) => ({ id, url })));
  onTestFinished(() => router.pool.close());
  return { pool: router.pool, port: await listen(createProxy(router)), requests };
}

async function echo(socket: WebSocket, message: string): Promise<string> {
  socket.send(message);
  return String((await once(socket, 'message'))[0]);
}

test.each([
  ['timeoutMs', { timeoutMs: 0 }],
  ['failover', { bounded: { epsilon: 0.25 }, failover: false }],
  ['healthCheck', { healthCheck: () => true }],
])('the invalid option %s is refused at once', (name, options) => {
  expect(() => openRouter([], options)).toThrow(name);
});

const STALLED_UPLOAD = 'POST / HTTP/1.1\r\nhost: proxy\r\ncontent-length: 100\r\n\r\norder';

test('the proxy drops connections beyond the 500th, which bounds the uploads in memory', async () => {
  const router = openRouter([]);
  onTestFinished(() => router.pool.close());
  const proxy = createProxy(router);
  const port = await listen(proxy);
  const upload = () =>
    connect(port, '127.0.0.1')
      .on('error', () => {})
      .write(STALLED_UPLOAD);
  for (let i = 0; i < 500; i++) {
    upload();
    await once(proxy, 'request');
  }

  upload();
  expect(await once(proxy, 'drop')).toMatchObject([{ localPort: port }]);
});

describeEachScheme((backends) => {
  test('a removed backend finishes its streamed response and its WebSocket, long after the timeout', async () => {
    const { a, b, pool, statusOfA, open, openSocket } = await setUp(backends);
    const events = await open('/events');
    const socket = await openSocket();
    a.responses[0]!.write('first');
    expect(String((await once(events, 'data'))[0])).toBe('first');
    events.pause();

    pool.setNodes([b.node]);
    await sleep(2_500);
    expect(await text(await open('/'))).toBe('b ');
    expect(statusOfA()).toMatchObject({ state: 'draining', inFlight: 2 });
    expect(await echo(socket, 'still there')).toBe('a still there');
    a.responses[0]!.end('last');
    expect(await text(events)).toBe('last');
    socket.close(1000);
    expect((await once(socket, 'close'))[0]).toBe(1000);
    await expect.poll(statusOfA, EVENTUALLY).toBeUndefined();
  });

  test('a WebSocket that outlasts drainTimeoutMs is closed', async () => {
    const { node, sockets } = await startBackend(backends, 'a');
    const pool = openPool({
      nodes: [node],
      open: ({ url }) => new Connections(url, { allowH2: false }),
      drainTimeoutMs: 10,
    });
    const headers = { 'sec-websocket-version': '13', 'sec-websocket-key': Buffer.alloc(16).toString('base64') };
    const { status } = await pool.run('key', (http, context) => openWebSocket(http, { path: '/', headers }, context));
    expect([status, sockets.clients.size]).toEqual([101, 1]);
    await pool.close();
    await expect.poll(() => sockets.clients.size, EVENTUALLY).toBe(0);
  });

  test('a browser that leaves ends its stream and its WebSocket at the backend', async () => {
    const { a, open, openSocket, released } = await setUp(backends);
    const [events, socket] = [await open('/events'), await openSocket()];
    events.destroy();
    socket.terminate();
    await released();
    await expect.poll(() => [a.responses[0]!.closed, a.sockets.clients.size], EVENTUALLY).toEqual([true, 0]);
  });

  test.each([
    ['request', ''],
    ['WebSocket handshake', 'connection: upgrade\r\nupgrade: websocket\r\n'],
  ])('if a browser leaves before the headers arrive, its %s is cancelled and not retried', async (_, upgrade) => {
    const { pool, port, requests } = await setUpRaw(backends);
    const browser = connect(port, '127.0.0.1');
    browser.write(`GET / HTTP/1.1\r\nhost: proxy\r\n${upgrade}\r\n`);
    await expect.poll(() => requests.length, EVENTUALLY).toBe(1);
    browser.destroy();
    await expect.poll(() => requests[0]!.socket.closed, EVENTUALLY).toBe(true);
    const idle = { inFlight: 0, failures: 0 };
    expect([requests.length, pool.status().nodes]).toMatchObject([1, [idle, idle]]);
  });

  const DISPOSITION = 'content-disposition: attachment; filename="報告.pdf"';
  test.each([
    ['GET', '200 OK', 'content-length: 2', 'ok'],
    ['GET', '200 OK', 'transfer-encoding: chunked', '2\r\nok\r\n0\r\n\r\n'],
    ['HEAD', '200 OK', 'content-length: 10', ''],
    ['HEAD', '200 OK', 'etag: "1"', ''],
    ['GET', '304 Not Modified', 'content-length: 10', ''],
    ['GET', '204 No Content', 'content-length: 10', ''],
  ])('concurrent %s requests get %s with %s and a Japanese file name', async (method, status, header, body) => {
    const { pool, port } = await setUpRaw(backends, `HTTP/1.1 ${status}\r\n${header}\r\n${DISPOSITION}\r\n\r\n${body}`);
    async function browse(path: string): Promise<void> {
      for (let i = 0; i < 3; i++) {
        const browser = connect(port, '127.0.0.1');
        browser.write(`${method} /${path} HTTP/1.1\r\nhost: proxy\r\nconnection: close\r\n\r\n`);
        const response = (await text(browser)).toLowerCase();
        for (const part of [status.toLowerCase(), header, DISPOSITION, `\r\n\r\n${body}`])
          expect(response).toContain(part);
      }
    }
    await Promise.all(SESSIONS.slice(0, 16).map(browse));
    const idle = { inFlight: 0, failures: 0 };
    await expect.poll(() => pool.status().nodes, EVENTUALLY).toMatchObject([idle, idle]);
  });

  test.each([
    [{}, '127.0.0.1'],
    [{ 'x-forwarded-for': '192.0.2.1' }, '192.0.2.1, 127.0.0.1'],
    [{ connection: 'x-forwarded-for' }, '127.0.0.1'],
    [{ connection: 'upgrade', upgrade: 'websocket' }, '127.0.0.1'],
  ])('with the headers %j, the backend gets X-Forwarded-For: %s', async (headers, addresses) => {
    const { port, requests } = await setUpRaw(backends, 'HTTP/1.1 401 Unauthorized\r\ncontent-length: 0\r\n\r\n');
    await once(get(`http://127.0.0.1:${port}`, { headers, agent: false }), 'response');
    expect(requests[0]!.head).toContain(`x-forwarded-for: ${addresses}\r\n`);
  });

  test('if a backend does not answer in HTTP, the next one is tried', async () => {
    const { port, requests } = await setUpRaw(backends, '-ERR unknown command\r\n');
    expect([(await fetch(`http://127.0.0.1:${port}`)).status, requests.length]).toEqual([502, 2]);
  });

  test('if the backend breaks off, the browser sees an incomplete response and a closed WebSocket', async () => {
    const { a, open, openSocket, released } = await setUp(backends);
    const [events, socket] = [await open('/events'), await openSocket()];
    a.responses[0]!.destroy();
    await expect(text(events)).rejects.toThrow('aborted');
    for (const client of a.sockets.clients) client.terminate();
    expect((await once(socket, 'close'))[0]).toBe(1006);
    await released();
  });

  test('a rejected WebSocket handshake is forwarded, and is no failure of the backend', async () => {
    const { url, cookie, released } = await setUp(backends);
    const [error] = await once(new WebSocket(`${url}/private`, { headers: { cookie } }), 'error');
    expect(error.message).toContain('401');
    await released();
  });

  test('a failed probe names the status', async () => {
    const { url } = await backends.serve((_, response) => response.writeHead(404).end());
    const { pool } = openRouter([{ id: 'a', url }]);
    onTestFinished(() => pool.close());
    await expect.poll(() => pool.status().nodes[0]!.lastError, EVENTUALLY).toContain('GET /health returned status 404');
  });

  test("the pool's options are passed on, for requests and for WebSocket handshakes", async () => {
    const silent = await backends.serve();
    const nodes = [{ id: 'a', url: silent.url }];
    const { pool, route } = openRouter(nodes, { timeoutMs: 50, probe: () => true });
    onTestFinished(() => pool.close());
    await expect.poll(() => pool.status().up, EVENTUALLY).toBe(1);

    const request = route('key', { method: 'GET', path: '/' });
    const handshake = pool.run('key', (http, context) => openWebSocket(http, { path: '/', headers: {} }, context));
    await Promise.all([request, handshake].map((call) => expect(call).rejects.toThrow('timeout of 50 ms')));
  });

  test('probes eject a frozen backend even if timeoutMs is a day', async () => {
    const frozen = await backends.serve();
    const nodes = [{ id: 'a', url: frozen.url }];
    const { pool } = openRouter(nodes, { timeoutMs: 86_400_000, unhealthyThreshold: 1 });
    onTestFinished(() => pool.close());
    await expect.poll(() => pool.status().nodes[0]!.state, EVENTUALLY).toBe('ejected');
  });

  test('a body above maxBodyBytes gets 413, and its connection is closed', async () => {
    const { node } = await startBackend(backends, 'a');
    const router = openRouter([node], { maxBodyBytes: 4 });
    onTestFinished(() => router.pool.close());
    const browser = connect(await listen(createProxy(router)), '127.0.0.1');
    browser.write('POST / HTTP/1.1\r\nhost: proxy\r\ncontent-length: 100\r\n\r\norder');
    expect(await text(browser)).toMatch(/^HTTP\/1.1 413 .*connection: close/s);
    expect(router.pool.status().nodes).toMatchObject([{ calls: 0 }]);
  });

  test.each([
    ['headers', 600_000, 301_000, 'done'],
    ['body', 600_000, 301_000, 'done'],
    ['body', 600_000, 601_000, 'UND_ERR_BODY_TIMEOUT'],
    ['body', 60_000, 200_000, 'done'],
    ['body', 60_000, 301_000, 'UND_ERR_BODY_TIMEOUT'],
  ])('waiting for the %s with timeoutMs %i, a pause of %i ms gives %s', async (part, timeoutMs, pauseMs, outcome) => {
    const backend = await backends.serve();
    const nodes = [{ id: 'a', url: backend.url }];
    const { pool, route } = openRouter(nodes, { timeoutMs, probe: () => true });
    onTestFinished(() => pool.close());
    const reply = route('key', { method: 'GET', path: '/' });
    const result = reply.then(({ body }) => body.text()).catch((error) => error.code);
    const [, response] = await once(backend.server, 'request');
    if (part === 'body') {
      response.flushHeaders();
      await reply;
    }

    // The first tick starts undici's new timers.
    undiciTimers.tick(0);
    undiciTimers.tick(pauseMs);
    response.end('done');
    expect(await result).toBe(outcome);
  });

  test('an upload that outlasts requestTimeout gets 408, and reaches no backend', async () => {
    const router = openRouter([(await startBackend(backends, 'a')).node]);
    onTestFinished(() => router.pool.close());
    const proxy = createProxy(router);
    expect(proxy.requestTimeout).toBe(60_000);

    Object.assign(proxy, { requestTimeout: 50, headersTimeout: 50, connectionsCheckingInterval: 10 });
    const browser = connect(await listen(proxy), '127.0.0.1');
    browser.write(STALLED_UPLOAD);
    expect(await text(browser)).toMatch(/^HTTP\/1.1 408 /);
    expect(router.pool.status().nodes).toMatchObject([{ calls: 0 }]);
  });

  test('a pipelined upload is read only after the previous response has ended', async () => {
    const { node, responses } = await startBackend(backends, 'a');
    const router = openRouter([node]);
    onTestFinished(() => router.pool.close());
    const requests: IncomingMessage[] = [];
    const proxy = createProxy(router).on('request', (request) => requests.push(request));
    const browser = connect(await listen(proxy), '127.0.0.1');
    const upload = 'POST / HTTP/1.1\r\nhost: proxy\r\nconnection: close\r\ncontent-length: 5\r\n\r\norder';
    browser.write(`GET /events HTTP/1.1\r\nhost: proxy\r\n\r\n${upload}`);
    await expect.poll(() => [responses.length, requests.length], EVENTUALLY).toEqual([1, 2]);
    expect(requests[1]!.readableDidRead).toBe(false);

    responses[0]!.end();
    expect(await text(browser)).toContain('a order');
  });

  test('a WebSocket handshake gets 503 if there is no backend', async () => {
    const { pool, openSocket } = await setUp(backends);
    pool.setNodes([]);
    await expect(openSocket()).rejects.toThrow('503');
  });

  test('a request that offers an upgrade to HTTP/2 is served with its body', async () => {
    const { url, cookie } = await setUp(backends);
    const headers = { cookie, connection: 'upgrade', upgrade: 'h2c' };
    const [response] = await once(request(url, { method: 'POST', headers, agent: false }).end('order'), 'response');
    expect(await text(response)).toBe('a order');
  });

  test.each(['HEAD', 'GET'])('a %s response releases its call', async (method) => {
    const { url, cookie, released } = await setUp(backends);
    expect((await fetch(url, { method, headers: { cookie } })).status).toBe(200);
    await released();
  });

  test('the backend gets the Host of each browser, all on one connection', async () => {
    const { server, url } = await backends.serve((request, response) => response.end(request.headers.host));
    let connections = 0;
    server.on('connection', () => connections++);
    const { pool, route } = openRouter([{ id: 'a', url }], { probe: () => true, timeoutMs: 60_000 });
    onTestFinished(() => pool.close());

    for (const host of ['shop.example', 'blog.example', '192.0.2.1']) {
      const { body } = await route('key', { method: 'GET', path: '/', headers: { host } });
      expect(await body.text()).toBe(host);
      // undici frees a connection in the next turn of the event loop.
      await setImmediate();
    }
    expect(connections).toBe(1);
  });
});

describeWith([OPENSSL], "an https:// backend's certificate", () => {
  const issue = trustNewAuthority();

  /** Returns the statuses of a request and of a WebSocket handshake for shop.example. */
  async function browse(node: { id: string; url: string; servername?: string }): Promise<(number | undefined)[]> {
    const router = openRouter([node], { probe: () => true, timeoutMs: 60_000 });
    onTestFinished(() => router.pool.close());
    const url = `http://127.0.0.1:${await listen(createProxy(router))}`;
    const headers = { host: 'shop.example' };

    const [response] = await once(get(url, { headers, agent: false }), 'response');
    const socket = new WebSocket(url, { headers }).on('error', () => {});
    const handshake = await new Promise<IncomingMessage>((resolve) => {
      socket.on('upgrade', resolve).on('unexpected-response', (_, refusal) => resolve(refusal));
    });
    socket.terminate();
    return [response.statusCode, handshake.statusCode];
  }

  test.each([
    ['IP:127.0.0.1', '127.0.0.1', undefined, [200, 101]],
    ['DNS:localhost', 'localhost', undefined, [200, 101]],
    ['DNS:app.internal', '127.0.0.1', 'app.internal', [200, 101]],
    ['DNS:shop.example', '127.0.0.1', undefined, [502, 502]],
    ['DNS:shop.example', 'localhost', undefined, [502, 502]],
    ['DNS:backend', '127.0.0.1', undefined, [502, 502]],
    ['IP:127.0.0.1', '127.0.0.1', 'app.internal', [502, 502]],
  ])(
    'for %s, at the host %s with the servername %s, gives the statuses %j',
    async (name, host, servername, statuses) => {
      const { node } = await startBackend(
        secure(() => issue(name)),
        'a',
      );
      expect(await browse({ id: 'a', url: node.url.replace('127.0.0.1', host), servername })).toEqual(statuses);
    },
  );

  test('from an unknown CA gives the status 502', async () => {
    const stranger = new Authority({ name: 'stranger' });
    onTestFinished(() => stranger.dispose());
    const { node } = await startBackend(
      secure(() => stranger.issue({ names: ['IP:127.0.0.1'], commonName: 'backend' })),
      'a',
    );
    expect(await browse(node)).toEqual([502, 502]);
  });
});
