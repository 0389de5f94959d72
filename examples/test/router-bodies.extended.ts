/** Every kind of body goes through the router of the guide "Load balancer", while the key's backend fails. */
import { getEventListeners, once } from 'node:events';
import { createReadStream, openAsBlob, writeFileSync } from 'node:fs';
import { get, request, type ServerResponse } from 'node:http';
import { connect, createServer as createHttp2Server } from 'node:http2';
import { join } from 'node:path';
import { PassThrough, Readable, Stream } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import { ManualClock } from '@dsys/core/driver';
import { newFolder } from '@dsys/machine-kit';
import { FormData } from 'undici';
import { describe, expect, onTestFinished, test } from 'vitest';
import { openRouter } from '../hash-ring/load-balancer/router.ts';
import { describeEachScheme, PLAIN } from './http-backends.ts';

const KEY = 'session-42';
const EVENTUALLY = { timeout: 20_000 };
/** No two chunks of these are equal, and some chunks end within a character. */
const TEXT = Array.from({ length: 10_000 }, (_, i) => `€${String(i).padStart(5, '0')}`).join('');
const BYTES = Buffer.from(TEXT);
const CHUNK_BYTES = 1_250;

const { serve } = PLAIN;

/** Starts a request, and returns both of its ends. The browser has not yet ended it. */
async function startUpload(method: string, headers: object = {}) {
  const proxy = await serve();
  const browser = request(proxy.url, { method, headers, agent: false }).on('error', () => {});
  browser.flushHeaders();
  const [body, response] = await once(proxy.server, 'request');
  return { browser, body, response };
}

async function startHttp2Upload(method: string) {
  const proxy = createHttp2Server();
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const session = connect(`http://127.0.0.1:${proxy.address().port}`);
  onTestFinished(() => {
    session.destroy();
    proxy.close();
  });
  const browser = session.request({ ':method': method }, { endStream: false }).on('error', () => {});
  const [body, response] = await once(proxy, 'request');
  return { browser, body, response };
}

/** Returns the request that a proxy receives. */
async function incoming(method: string, headers: object, bytes?: Buffer) {
  const proxy = await serve();
  const browser = request(proxy.url, { method, headers, agent: false });
  browser.on('error', () => {}).end(bytes);
  return (await once(proxy.server, 'request'))[0];
}

async function incomingHttp2(method: string) {
  const { browser, body } = await startHttp2Upload(method);
  browser.end(BYTES);
  return body;
}

async function download(respond: (response: ServerResponse) => void) {
  const origin = await serve((_, response) => respond(response));
  return (await once(get(origin.url, { agent: false }), 'response'))[0];
}

function newFile(): string {
  const path = join(newFolder('router-'), 'body');
  writeFileSync(path, BYTES);
  return path;
}

function formOf(value: string, form = new FormData()): FormData {
  form.append('order', value);
  return form;
}

function* chunks() {
  for (let start = 0; start < BYTES.length; start += CHUNK_BYTES) yield BYTES.subarray(start, start + CHUNK_BYTES);
}

async function* asynchronous(source: Iterable<unknown>) {
  yield* source;
}

/** Returns a view of a copy of the bytes, which lies in the middle of a larger buffer. */
function viewOf(View, bytes: Buffer) {
  const { buffer } = new Uint8Array(Buffer.concat([Buffer.alloc(8), bytes, Buffer.alloc(8)]));
  return new View(buffer, 8, bytes.length / (View.BYTES_PER_ELEMENT ?? 1));
}

const EMPTY = {
  'no body': () => undefined,
  null: () => null,
  'an empty string': () => '',
  'an empty stream': () => Readable.from([]),
  'an incoming request without a body': (method) => incoming(method, {}),
  'an incoming request of length 0': (method) => incoming(method, { 'content-length': 0 }),
};
const IN_MEMORY = {
  'a string': () => TEXT,
  'a Buffer': () => BYTES,
  'a Uint8Array': () => viewOf(Uint8Array, BYTES),
  'a Uint16Array': () => viewOf(Uint16Array, BYTES),
  'a DataView': () => viewOf(DataView, BYTES),
  'an ArrayBuffer': () => new Uint8Array(BYTES).buffer,
  'a Blob': () => new Blob([BYTES]),
  'the Blob of a file': () => openAsBlob(newFile()),
  FormData: () => formOf(TEXT),
};
const STREAMED = {
  'an incoming request with a length': (method) => incoming(method, { 'content-length': BYTES.length }, BYTES),
  'an incoming request in chunks': (method) => incoming(method, { 'transfer-encoding': 'chunked' }, BYTES),
  'an incoming HTTP/2 request': incomingHttp2,
  'a download': () => download((response) => response.end(BYTES)),
  'a file stream': () => createReadStream(newFile()),
  'a Readable of strings': () => Readable.from(TEXT.match(/.{100}/g)),
  'a Readable of Uint16Arrays': () => Readable.from([...chunks()].map((chunk) => viewOf(Uint16Array, chunk))),
  'a Readable of a generator': () => Readable.from(chunks()),
  'a Readable of an async generator': () => Readable.from(asynchronous(chunks())),
  'a PassThrough': () => new PassThrough().end(BYTES),
  'a paused stream': () => createReadStream(newFile()).pause(),
  'a paused stream of strings': () => Readable.from([TEXT]).pause(),
  'a web stream': () => new Blob([...chunks()]).stream(),
  'a web stream of strings': () => ReadableStream.from(TEXT.match(/.{100}/g)),
};

/** Returns a request's body, or the value of its only field if it is a form. */
async function payloadOf(request): Promise<string> {
  const bytes = await buffer(request);
  if (!request.headers['content-type']?.startsWith('multipart/')) return bytes.toString();
  return (await new Response(bytes, { headers: request.headers }).formData()).get('order');
}

type Fault = 'none' | 'stopped' | 'resets';

/** Starts three backends and a router. By default, no call times out, however slow the machine is. */
async function setUp(options = {}, kind = PLAIN) {
  const arrived: string[] = [];
  let faulty: string | undefined;
  async function startBackend(id: string) {
    const backend = await kind.serve(async (request, response) => {
      // Without an idle connection, the router must connect to a stopped backend.
      if (request.url === '/health') return void response.setHeader('connection', 'close').end();
      if (id === faulty) return void request.socket.destroy();
      await payloadOf(request).then(
        (payload) => arrived.push(payload),
        () => {},
      );
      response.end();
    });
    return { id, ...backend };
  }

  const backends = await Promise.all(['a', 'b', 'c'].map(startBackend));
  const nodes = backends.map(({ id, url }) => ({ id, url }));
  const { pool, route } = openRouter(nodes, { timeoutMs: 86_400_000, ...options });
  onTestFinished(() => pool.close());
  await expect.poll(() => pool.status().up, { ...EVENTUALLY, interval: 5 }).toBe(3);

  function inject(fault: Fault): void {
    if (fault !== 'none') faulty = pool.owner(KEY).id;
    if (fault === 'stopped') backends.find(({ id }) => id === faulty).stop();
  }

  /** Returns the request's status or error, and the bodies that arrived whole. Only a faulty backend may be blamed. */
  async function send(method: string, body: unknown, signal?: AbortSignal) {
    const outcome = await route(KEY, { method, path: '/', body }, signal).then(
      (reply) => reply.body.dump().then(() => reply.status),
      (error) => error,
    );
    const blamed = pool.status().nodes.flatMap(({ id, failures }) => (failures > 0 ? [id] : []));
    expect(blamed).toEqual(faulty === undefined ? [] : [faulty]);
    return { outcome, arrived };
  }
  return { pool, inject, send };
}

/** Resolves when the router has read a first chunk of the upload. */
async function writeFirstChunk({ browser, body }): Promise<void> {
  browser.write(BYTES.subarray(0, CHUNK_BYTES));
  await expect.poll(() => body.readableDidRead, EVENTUALLY).toBe(true);
}

const DELIVERED = { outcome: 200, arrived: [TEXT] };
const FAILED = { outcome: expect.any(Error), arrived: [] };
const TOO_LARGE = { outcome: expect.objectContaining({ status: 413 }), arrived: [] };
const refused = (message: string) => ({
  outcome: expect.objectContaining({ name: 'TypeError', message: expect.stringContaining(message) }),
  arrived: [],
});

describeEachScheme((backends) => {
  describe.each<[string, Fault, boolean]>([
    ['POST', 'none', true],
    ['GET', 'stopped', true],
    ['POST', 'stopped', true],
    ['DELETE', 'stopped', true],
    ['GET', 'resets', true],
    // The backend may have acted on these.
    ['POST', 'resets', false],
    ['PUT', 'resets', false],
  ])("a %s, with the owner's fault %s", (method, fault, isDelivered) => {
    async function sendKind(create: (method: string) => unknown) {
      const { inject, send } = await setUp({}, backends);
      const body = await create(method);
      inject(fault);
      return send(method, body);
    }
    const result = isDelivered ? 'arrives once and unchanged' : 'is not sent again';

    test.each(Object.entries(EMPTY))(`and %s, ${result}`, async (_, create) => {
      expect(await sendKind(create)).toEqual(isDelivered ? { outcome: 200, arrived: [''] } : FAILED);
    });

    test.each(Object.entries({ ...IN_MEMORY, ...STREAMED }))(`and %s, ${result}`, async (_, create) => {
      expect(await sendKind(create)).toEqual(isDelivered ? DELIVERED : FAILED);
    });
  });
});

describe('a body that cannot be sent', () => {
  test.each([
    // Like this one, the package's forms are `Stream`s, but neither `Readable`s nor iterable.
    ['a form of the package form-data', () => Object.assign(new Stream(), { readable: true, resume() {} })],
    ["Node.js's own FormData", () => formOf(TEXT, new globalThis.FormData())],
    ['URLSearchParams', () => new URLSearchParams({ order: '1' })],
    ['a parsed JSON object', () => ({ order: 1 })],
    ['a parsed JSON array', () => ['a', 'b']],
    ['a parsed JSON number', () => 1],
    ['an array of chunks', () => [...chunks()]],
    ['a generator', chunks],
    ['an async generator', () => asynchronous(chunks())],
  ])('%s is refused with a list of the supported kinds', async (_, create) => {
    const { send } = await setUp();
    expect(await send('POST', create())).toEqual(refused("a Blob, or the FormData of 'undici'"));
  });

  test.each([
    ['a Readable', () => Readable.from([BYTES, { order: 1 }])],
    ['a web stream', () => ReadableStream.from([BYTES, { order: 1 }])],
  ])('%s of objects is refused', async (_, create) => {
    const { send } = await setUp();
    expect(await send('POST', create())).toEqual(refused('Received an instance of Object'));
  });

  test.each(['an incoming request with a length', 'a file stream', 'a Readable of a generator'])(
    '%s with an encoding is refused, because decoding can change its bytes',
    async (kind) => {
      const { send } = await setUp();
      const body = await STREAMED[kind]('POST');
      expect(await send('POST', body.setEncoding('utf8'))).toEqual(refused('has an encoding'));
    },
  );

  test.each([false, true])('a stream that is destroyed halfway is not sent (objectMode: %s)', async (objectMode) => {
    const { send } = await setUp();
    const body = new PassThrough({ objectMode });
    const sent = send('POST', body);
    await writeFirstChunk({ browser: body, body });
    body.destroy();
    expect(await sent).toEqual(FAILED);
  });

  test.each(['an incoming request with a length', 'an incoming HTTP/2 request', 'a web stream'])(
    '%s that has been read is refused, because it would arrive empty',
    async (kind) => {
      const { send } = await setUp();
      const body = await STREAMED[kind]('POST');
      await text(body);
      expect(await send('POST', body)).toEqual(refused('already been read'));
    },
  );

  test('a missing body with a content-length is refused, as when a parser has skipped the request', async () => {
    const { pool, route } = openRouter([]);
    onTestFinished(() => pool.close());
    const request = { method: 'POST', path: '/', headers: { 'content-length': '13' }, body: undefined };
    await expect(route('key', request)).rejects.toThrow('has a content-length, but no body');
  });

  test('a stream that fails rejects the call with its error', async () => {
    const { send } = await setUp();
    const body = createReadStream(join(newFolder('router-'), 'missing'));
    expect(await send('POST', body)).toEqual({ outcome: expect.objectContaining({ code: 'ENOENT' }), arrived: [] });
  });
});

describe('maxBodyBytes', () => {
  test('is 1 MiB by default', async () => {
    const { send } = await setUp();
    expect(await send('POST', Readable.from([Buffer.alloc(2 ** 20), 'x']))).toEqual(TOO_LARGE);
    expect((await send('POST', Readable.from([Buffer.alloc(2 ** 20)]))).outcome).toBe(200);
  });

  test.each(Object.entries(STREAMED))('admits %s of that size, and refuses one more byte', async (_, create) => {
    const [exact, smaller] = [
      await setUp({ maxBodyBytes: BYTES.length }),
      await setUp({ maxBodyBytes: BYTES.length - 1 }),
    ];
    expect(await exact.send('POST', await create('POST'))).toEqual(DELIVERED);
    expect(await smaller.send('POST', await create('POST'))).toEqual(TOO_LARGE);
  });

  test.each(Object.entries(IN_MEMORY))('does not limit %s', async (_, create) => {
    const { send } = await setUp({ maxBodyBytes: 0 });
    expect(await send('POST', await create())).toEqual(DELIVERED);
  });

  test('closes a file that it refuses', async () => {
    const { send } = await setUp({ maxBodyBytes: 0 });
    const file = createReadStream(newFile());
    expect(await send('POST', file)).toEqual(TOO_LARGE);
    expect(file.destroyed).toBe(true);
  });

  test('closes the connection of an endless download', async () => {
    const { send } = await setUp({ maxBodyBytes: 0 });
    const body = await download((response) => response.write(BYTES));
    expect(await send('POST', body)).toEqual(TOO_LARGE);
    await expect.poll(() => body.socket.destroyed, EVENTUALLY).toBe(true);
  });

  test.each([Number.NaN, -1, 1.5, Number.POSITIVE_INFINITY, '1mb', null])('must not be %s', (maxBodyBytes) => {
    expect(() => openRouter([], { maxBodyBytes })).toThrow(`must be an integer of at least 0, got ${maxBodyBytes}`);
  });
});

describe.each([
  ['HTTP/1.1', startUpload],
  ['HTTP/2', startHttp2Upload],
])('an upload over %s', (_, start) => {
  async function expectToRespond({ browser, body, response }, status: number): Promise<void> {
    expect(body.socket.remoteAddress).toBe('127.0.0.1');
    response.writeHead(status).end();
    const [head] = await once(browser, 'response');
    expect(head.statusCode ?? head[':status']).toBe(status);
  }

  test.each<Fault>(['none', 'stopped'])("keeps its socket, with the owner's fault %s", async (fault) => {
    const [{ inject, send }, upload] = [await setUp(), await start('POST')];
    inject(fault);
    upload.browser.end(BYTES);
    expect(await send('POST', upload.body)).toEqual(DELIVERED);
    await expectToRespond(upload, 200);
  });

  test('arrives whole if a middleware watches it', async () => {
    const [{ send }, { browser, body }] = [await setUp(), await start('POST')];
    browser.end(BYTES);
    await expect.poll(() => body.readableLength + (body.stream?.readableLength ?? 0), EVENTUALLY).toBeGreaterThan(0);

    let watchedBytes = 0;
    body.on('data', (chunk) => (watchedBytes += chunk.length));
    expect(await send('POST', body)).toEqual(DELIVERED);
    expect(watchedBytes).toBe(BYTES.length);
  });

  test('is refused if a middleware has let its start pass', async () => {
    const [{ send }, upload] = [await setUp(), await start('POST')];
    upload.body.on('data', () => {});
    await writeFirstChunk(upload);
    upload.browser.end(BYTES.subarray(CHUNK_BYTES));
    expect(await send('POST', upload.body)).toEqual(refused('already been read'));
  });

  test('neither occupies a backend nor times out while it is slow', async () => {
    const clock = new ManualClock();
    const { pool, send } = await setUp({ clock, timeoutMs: 2_000, probe: () => true });
    const upload = await start('POST');
    const sent = send('POST', upload.body);
    await writeFirstChunk(upload);
    const calls = pool.status().nodes.map(({ calls }) => calls);

    await clock.advance(2_500);
    upload.browser.end(BYTES.subarray(CHUNK_BYTES));
    expect([calls, await sent]).toEqual([[0, 0, 0], DELIVERED]);
  });

  test('reaches no backend if the browser leaves, even without a signal', async () => {
    const [{ send }, upload] = [await setUp(), await start('POST')];
    const sent = send('POST', upload.body);
    await writeFirstChunk(upload);
    upload.browser.destroy();
    expect(await sent).toEqual(FAILED);
  });

  test('can still be answered after it was too large', async () => {
    const [{ send }, upload] = [await setUp({ maxBodyBytes: 10 }), await start('POST')];
    upload.browser.write(BYTES);
    expect(await send('POST', upload.body)).toEqual(TOO_LARGE);
    await expectToRespond(upload, 413);
  });

  test('can still be answered after its signal has aborted', async () => {
    const [{ send }, upload] = [await setUp(), await start('POST')];
    const controller = new AbortController();
    const sent = send('POST', upload.body, controller.signal);
    await writeFirstChunk(upload);
    controller.abort(new DOMException('the upload is too slow', 'TimeoutError'));
    expect(await sent).toEqual({ outcome: controller.signal.reason, arrived: [] });
    await expectToRespond(upload, 408);
  });
});

describe('the signal', () => {
  async function* stall() {
    yield await new Promise(() => {});
  }

  describe.each(['before', 'during'])('if it aborts %s the call', (when) => {
    async function expectAbort(body: unknown): Promise<void> {
      const { send } = await setUp();
      const controller = new AbortController();
      if (when === 'before') controller.abort();
      const sent = send('POST', body, controller.signal);
      controller.abort();
      expect((await sent).outcome).toBe(controller.signal.reason);
    }

    test.each([
      ['web stream', () => new ReadableStream()],
      ['Readable of a generator', () => Readable.from(stall())],
    ])('ends the wait for a stalled %s', (_, create) => expectAbort(create()));

    test.each([false, true])('destroys a stalled Readable (objectMode: %s)', async (objectMode) => {
      const body = new PassThrough({ objectMode });
      await expectAbort(body);
      expect(body.destroyed).toBe(true);
    });
  });

  test('can be a field of the request, as in undici', async () => {
    const { pool, route } = openRouter([]);
    onTestFinished(() => pool.close());
    const signal = AbortSignal.abort();
    await expect(route(KEY, { method: 'GET', path: '/', signal })).rejects.toBe(signal.reason);
  });

  test('keeps no listener, so that all requests of a connection can share it', async () => {
    const { send } = await setUp();
    const { signal } = new AbortController();
    expect(await send('POST', Readable.from(chunks()), signal)).toEqual(DELIVERED);
    await expect.poll(() => getEventListeners(signal, 'abort'), EVENTUALLY).toEqual([]);
  });
});
