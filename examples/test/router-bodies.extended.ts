/** Every kind of body goes through the router of the guide "Load balancer", while the key's backend fails. */
import { once } from 'node:events';
import { createServer, type RequestListener, request } from 'node:http';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { FormData } from 'undici';
import { describe, expect, onTestFinished, test } from 'vitest';
import { openRouter } from '../hash-ring/load-balancer/router.js';

const KEY = 'session-42';
const SENT = 'order '.repeat(10_000);

async function serve(listener?: RequestListener) {
  const server = createServer(listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const stop = () => server.close().closeAllConnections();
  onTestFinished(stop);
  return { server, url: `http://127.0.0.1:${server.address().port}`, stop };
}

/** Returns the request that a proxy receives. */
async function incoming(method: string, headers: object, body?: string) {
  const proxy = await serve();
  const browser = request(proxy.url, { method, headers, agent: false });
  browser.on('error', () => {}).end(body);
  return (await once(proxy.server, 'request'))[0];
}

function formOf(value: string): FormData {
  const form = new FormData();
  form.append('order', value);
  return form;
}

async function* generate() {
  yield SENT;
}

const EMPTY = {
  'no body': () => undefined,
  'an incoming GET': () => incoming('GET', {}),
  'an incoming GET of length 0': () => incoming('GET', { 'content-length': 0 }),
};
const BUFFERED = {
  'a string': () => SENT,
  'a Buffer': () => Buffer.from(SENT),
  'a Uint8Array': () => new TextEncoder().encode(SENT),
  FormData: () => formOf(SENT),
};
const STREAMED = {
  'an incoming request with a length': (method) => incoming(method, { 'content-length': SENT.length }, SENT),
  'an incoming request in chunks': (method) => incoming(method, { 'transfer-encoding': 'chunked' }, SENT),
  'a Readable': () => Readable.from([SENT]),
  'a PassThrough': () => new PassThrough().end(SENT),
  'a web stream': () => new Blob([SENT]).stream(),
  'an async generator': generate,
  'an iterator': () => [SENT].values(),
};

/** Sends a request to three backends. Returns its status or error, and the bodies that arrived whole. */
async function send(fault: 'none' | 'stopped' | 'resets', method: string, create: (method: string) => unknown) {
  const arrived: string[] = [];
  let faulty: string | undefined;
  const backends = await Promise.all(
    ['a', 'b', 'c'].map(async (id) => ({
      id,
      ...(await serve(async (request, response) => {
        // Without an idle connection, the router must connect to a stopped backend.
        if (request.url === '/health') return void response.setHeader('connection', 'close').end();
        if (id === faulty) return void request.socket.destroy();
        await text(request).then(
          (body) => arrived.push(body),
          () => {},
        );
        response.end();
      })),
    })),
  );
  const { pool, route } = openRouter(backends.map(({ id, url }) => ({ id, url })));
  onTestFinished(() => pool.close());
  await expect.poll(() => pool.status().up, { timeout: 20_000 }).toBe(3);

  const body = await create(method);
  if (fault !== 'none') faulty = pool.owner(KEY).id;
  if (fault === 'stopped') backends.find(({ id }) => id === faulty).stop();
  const outcome = await route(KEY, { method, path: '/', body }).then(
    (reply) => reply.body.dump().then(() => reply.status),
    (error) => error,
  );

  const charged = pool.status().nodes.flatMap(({ id, failures }) => (failures > 0 ? [id] : []));
  expect(charged).toEqual(fault === 'none' ? [] : [faulty]);
  return { outcome, arrived };
}

const DELIVERED = { outcome: 200, arrived: [expect.stringContaining(SENT)] };

describe.each(['stopped', 'resets'] as const)('if the backend is faulty (%s)', (fault) => {
  test.each(Object.entries(EMPTY))('a GET with %s fails over', async (_, create) => {
    expect(await send(fault, 'GET', create)).toEqual({ outcome: 200, arrived: [''] });
  });

  test.each(Object.entries(BUFFERED))('a GET with %s fails over', async (_, create) => {
    expect(await send(fault, 'GET', create)).toEqual(DELIVERED);
  });

  test.each(Object.entries(BUFFERED))('a POST with %s fails over only if it was not sent', async (_, create) => {
    const failed = { outcome: expect.any(Error), arrived: [] };
    expect(await send(fault, 'POST', create)).toEqual(fault === 'stopped' ? DELIVERED : failed);
  });

  describe.each(['GET', 'PUT', 'POST'])('a %s', (method) => {
    test.each(Object.entries(STREAMED))('with %s fails, and reaches no other backend', async (_, create) => {
      const { outcome, arrived } = await send(fault, method, create);
      expect(arrived).toEqual([]);
      expect(outcome).toMatchObject({
        message: expect.stringContaining('a streamed body failed'),
        cause: expect.any(Error),
      });
    });
  });
});

test.each(Object.entries({ ...BUFFERED, ...STREAMED }))(
  'a POST with %s reaches a healthy backend',
  async (_, create) => {
    expect(await send('none', 'POST', create)).toEqual(DELIVERED);
  },
);

test('a request that a body parser has read is refused, because it would arrive empty', async () => {
  async function parsed(method: string) {
    const request = await incoming(method, { 'content-length': SENT.length }, SENT);
    await text(request);
    return request;
  }
  expect(await send('none', 'POST', parsed)).toEqual({ outcome: expect.any(TypeError), arrived: [] });
});

test('a cancelled upload is no failure of the backend if its signal aborts', async () => {
  const [backend, proxy] = [
    await serve((request, response) => request.url === '/health' && response.end()),
    await serve(),
  ];
  const { pool, route } = openRouter([{ id: 'a', url: backend.url }]);
  onTestFinished(() => pool.close());
  const browser = request(proxy.url, { method: 'PUT', agent: false }).on('error', () => {});
  browser.write(SENT);
  backend.server.on('request', ({ method }) => method === 'PUT' && browser.destroy());

  const [body, response] = await once(proxy.server, 'request');
  const controller = new AbortController();
  response.on('close', () => controller.abort());
  await expect(route(KEY, { method: 'PUT', path: '/', body }, controller.signal)).rejects.toThrow('aborted');
  expect(pool.status().nodes).toMatchObject([{ calls: 1, failures: 0 }]);
});
