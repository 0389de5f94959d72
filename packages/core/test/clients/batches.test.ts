/** Batches between the Node.js transport and the listener, and how each side treats a faulty peer. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import {
  type AttemptResult,
  type ClientCredentials,
  decodeReply,
  encodeReply,
  encodeRequest,
  httpTransport,
  type ListenOptions,
  listenForClients,
  type NodeAnswer,
  openClient,
} from '@dsys/core/clients';
import { ManualClock } from '@dsys/core/driver';
import { Authority, OPENSSL, testWith } from '@dsys/machine-kit';
import { afterEach, describe, expect, test, vi } from 'vitest';
import {
  BATCH_CONTENT_TYPE,
  encodeBatch,
  encodeFrames,
  type Frame,
  frameDecoder,
  MAX_BATCH_BODY_BYTES,
} from '../../src/clients/batch-format.ts';

const bytes = (value: string) => new TextEncoder().encode(value);
const text = (value: Uint8Array) => new TextDecoder().decode(value);
const answered = (value: string) => encodeReply({ type: 'answered', bytes: bytes(value) });
const opened: { close?(): unknown }[] = [];
afterEach(async () => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  for (const each of opened.splice(0).reverse()) await each.close?.();
});

/** Reduces a result to the answer, the type of another reply, or the type of the failure. */
function summary(result: AttemptResult): string {
  if (result.type !== 'reply') return result.type;
  const reply = decodeReply(result.bytes);
  return reply.type === 'answered' ? text(reply.bytes) : reply.type;
}

/** Returns a function that sends a command, or a query if it starts with `?`. One request has already completed. */
async function senderTo(url: string, tls?: ClientCredentials) {
  const transport = httpTransport(tls);
  opened.push(transport);
  const send = (word: string, signal = new AbortController().signal) => {
    const request = encodeRequest({ type: word.startsWith('?') ? 'read' : 'propose', bytes: bytes(word) });
    return transport.request('n1', url, request, signal).then(summary);
  };
  await send('first');
  return Object.assign(send, { all: (...words: string[]) => Promise.all(words.map((word) => send(word))), transport });
}

/** Starts a listener whose node echoes commands. It holds the command `slow` until `release` is called or it is aborted. */
async function start(options: Partial<ListenOptions> = {}, tls?: ClientCredentials) {
  const [commands, posts] = [[] as string[], [] as string[]];
  let release = (): void => undefined;
  let abandon = (): void => undefined;
  const abandoned = new Promise<void>((resolve) => (abandon = resolve));
  const propose = (command: Uint8Array, { signal }: { signal: AbortSignal }) =>
    new Promise<NodeAnswer>((resolve) => {
      const apply = () => resolve({ outcome: 'applied', answer: command });
      commands.push(text(command));
      signal.addEventListener('abort', () => {
        abandon();
        resolve({ outcome: 'unknown' });
      });
      if (text(command) === 'slow') release = apply;
      else apply();
    });
  const listener = await listenForClients({
    node: { propose, read: async () => ({ outcome: 'readable' }) },
    authorize: ({ headers }) => posts.push(headers['content-type'] === BATCH_CONTENT_TYPE ? 'batch' : 'single') > 0,
    ...options,
  });
  opened.push(listener);
  const send = await senderTo(listener.url, tls);
  commands.length = posts.length = 0;
  return { listener, send, commands, posts, abandoned, release: () => release() };
}

describe('a listener and its client', () => {
  test('concurrent requests share HTTP requests up to the limits, and each gets its own reply', async () => {
    const warn = vi.spyOn(process, 'emitWarning');
    const { send, posts } = await start();
    const small = Array.from({ length: 130 }, (_, i) => `${i}`);
    expect(await send.all(...small)).toEqual(small);
    expect(posts.splice(0)).toEqual(['batch', 'batch']);
    const large = Array.from({ length: 10 }, (_, i) => `${i}`.repeat(i === 0 ? 40_000 : 32_000));
    expect(await send.all(...large)).toEqual(large);
    expect(posts.sort()).toEqual(['batch', 'single', 'single']);
    expect(warn).not.toHaveBeenCalled();
  });

  testWith([OPENSSL], 'requests are batched over mutual TLS', async () => {
    const authority = new Authority();
    const tls = authority.issue({ names: ['DNS:n1'] });
    authority.dispose();
    const { send, posts } = await start({ tls }, tls);
    expect(await send.all('a', 'b')).toEqual(['a', 'b']);
    expect(posts).toEqual(['batch']);
  });

  test('a slow request delays neither its batch nor later requests', async () => {
    const { send, release } = await start();
    const slow = send('slow');
    expect(await send.all('a', 'b')).toEqual(['a', 'b']);
    expect(await send.all('c', 'd')).toEqual(['c', 'd']);
    release();
    expect(await slow).toBe('slow');
  });

  test('a request that fails or is too large does not affect its batch', async () => {
    const query = () => {
      throw new Error('a bug');
    };
    const { send } = await start({ query, maxRequestBytes: 5 });
    expect(await send.all('a', '?', 'too long', 'b')).toEqual(['a', 'lost', 'refused', 'b']);
  });

  test('each request of a batch counts toward maxOpen', async () => {
    const { send, commands } = await start({ maxOpen: 2 });
    expect(await send.all('a', 'b', 'c')).toEqual(['a', 'b', 'later']);
    expect(await send.all('d', 'e')).toEqual(['d', 'e']);
    expect(commands).toEqual(['a', 'b', 'd', 'e']);
  });

  test('no request of an unauthorized batch is executed', async () => {
    let calls = 0;
    const { send, commands } = await start({ authorize: () => calls++ === 0 });
    expect(await send.all('a', 'b')).toEqual(['unsent', 'unsent']);
    expect(commands).toEqual([]);
  });

  test('a request that is aborted or closed while it is queued is unsent', async () => {
    const { send, commands } = await start();
    const attempt = new AbortController();
    const results = Promise.all([send('a', attempt.signal), send('b'), send('c')]);
    attempt.abort();
    expect(await results).toEqual(['unsent', 'b', 'c']);
    const closed = send.all('d', 'e');
    send.transport.close!();
    expect(await closed).toEqual(['unsent', 'unsent']);
    expect(commands).toEqual(['b', 'c']);
  });

  test('a request that is aborted while its batch waits for 100 Continue is unsent, and the others are sent', async () => {
    vi.useFakeTimers({ toFake: ['Date'] });
    const { send, commands } = await start();
    vi.advanceTimersByTime(1_000);
    const attempt = new AbortController();
    const results = Promise.all([send('a', attempt.signal), send('b'), send('c')]);
    await new Promise(setImmediate);
    attempt.abort();
    expect(await results).toEqual(['unsent', 'b', 'c']);
    expect(commands).toEqual(['b', 'c']);
  });

  test('the node abandons an aborted request once the rest of its batch is answered', async () => {
    const { send, abandoned } = await start();
    const attempt = new AbortController();
    const slow = send('slow', attempt.signal);
    expect(await send('a')).toBe('a');
    attempt.abort();
    expect(await slow).toBe('lost');
    await abandoned;
  });

  test('closing the listener waits for the replies of a batch', async () => {
    const { send, listener, release } = await start();
    const slow = send('slow');
    await send('a');
    const closed = listener.close();
    release();
    expect(await slow).toBe('slow');
    await closed;
  });

  test('an idle connection does not keep the process alive', async () => {
    const sockets: { _handle: { hasRef(): boolean } }[] = [];
    const onRequest = (message: unknown) => sockets.push((message as { request: { socket: never } }).request.socket);
    const { send } = await start();
    subscribe('http.client.response.finish', onRequest);
    await send.all('a', 'b');
    unsubscribe('http.client.response.finish', onRequest);
    expect(sockets.map(({ _handle }) => _handle.hasRef())).toEqual([false]);
  });

  test("a client's request times out alone, after the rest of its batch is answered", async () => {
    const reads = [Promise.resolve(), new Promise<void>(() => undefined)];
    const read = async () => {
      await reads.shift();
      return { outcome: 'readable' };
    };
    const { listener, posts } = await start({
      node: { propose: async () => ({ outcome: 'applied' }), read },
      query: (query) => query,
    });
    const clock = new ManualClock();
    const client = openClient({ nodes: { n1: listener.url }, clock, timeoutMs: 100 });
    opened.push(client);
    await client.read(bytes('first'));
    const slow = client.read(bytes('slow'));
    expect(await client.read(bytes('a'))).toEqual({ outcome: 'answered', answer: bytes('a') });
    clock.advance(100);
    expect(await slow).toEqual({ outcome: 'failed', reason: 'no node answered in time' });
    expect(posts).toEqual(['single', 'batch']);
  });

  test('a custom transport that wraps the default one receives a real AbortSignal', async () => {
    const { listener, send } = await start({ query: (query) => query });
    const request = vi.fn(send.transport.request);
    const client = openClient({
      nodes: { n1: listener.url },
      transport: { ...send.transport, request },
      clock: new ManualClock(),
    });
    expect((await client.read(bytes('a'))).outcome).toBe('answered');
    expect(request.mock.calls[0]![3]).toBeInstanceOf(AbortSignal);
  });

  const ONE = encodeBatch([encodeRequest({ type: 'propose', bytes: bytes('a') })]);
  test.each([
    ['an unknown version', Uint8Array.of(3, ...ONE.subarray(1)), 400],
    ['no requests', Uint8Array.of(2, 0), 400],
    ['too many requests', encodeBatch(Array(129).fill(ONE.subarray(6))), 400],
    ['a missing request', Uint8Array.of(2, 2, ...ONE.subarray(2)), 400],
    ['a length beyond its end', Uint8Array.of(2, 1, 255, 255, 255, 255), 400],
    ['trailing bytes', Uint8Array.of(...ONE, 0), 400],
    ['too many bytes', new Uint8Array(MAX_BATCH_BODY_BYTES + 1), 413],
  ])('a batch with %s is rejected as a whole', async (_, body, status) => {
    const { listener, commands } = await start();
    const headers = { 'content-type': BATCH_CONTENT_TYPE };
    expect((await fetch(listener.url, { method: 'POST', headers, body })).status).toBe(status);
    expect(commands).toEqual([]);
  });
});

describe('a client of another server', () => {
  type OnBatch = (response: ServerResponse, request: IncomingMessage) => unknown;

  /** Starts a server that answers every single request with `single`, and leaves batches to `onBatch`. */
  async function mock(onBatch: OnBatch, headers: Record<string, string> = { 'dsys-version': '2' }) {
    const posts: string[] = [];
    const server = createServer(async (request, response) => {
      await buffer(request);
      const isBatch = request.headers['content-type'] === BATCH_CONTENT_TYPE;
      posts.push(isBatch ? 'batch' : 'single');
      if (isBatch) onBatch(response, request);
      else response.writeHead(200, headers).end(answered('single'));
    });
    opened.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const send = await senderTo(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
    posts.length = 0;
    return { send, posts };
  }
  const streaming = (response: ServerResponse) => response.writeHead(200, { 'content-type': BATCH_CONTENT_TYPE });
  const frame = (index: number, value: string) => encodeFrames([{ index, reply: answered(value) }]);

  test('a server that does not announce batches gets none', async () => {
    const { send, posts } = await mock((response) => response.end(), {});
    await send.all('a', 'b');
    expect(posts).toEqual(['single', 'single']);
  });

  test.each<[string, OnBatch]>([
    ['413', (response) => response.writeHead(413).end()],
    ['415', (response) => response.writeHead(415).end()],
    ['a refusal', (response) => response.end(encodeReply({ type: 'refused', reason: 'version' }))],
  ])('after %s, the requests are sent alone, and batches are suspended for a minute', async (_, onBatch) => {
    vi.useFakeTimers({ toFake: ['performance'] });
    const { send, posts } = await mock(onBatch);
    expect(await send.all('a', 'b')).toEqual(['single', 'single']);
    await send.all('c', 'd');
    expect(posts.splice(0)).toEqual(['batch', 'single', 'single', 'single', 'single']);
    vi.advanceTimersByTime(60_000);
    await send.all('e', 'f');
    expect(posts[0]).toBe('batch');
  });

  test.each<[string, OnBatch, string[]]>([
    ['a reset', (_, request) => request.socket.resetAndDestroy(), ['lost', 'lost']],
    ['504', (response) => response.writeHead(504).end(), ['lost', 'lost']],
    ['a single result', (response) => response.end(answered('x')), ['lost', 'lost']],
    ['an overload', (response) => response.end(encodeReply({ type: 'later', reason: '' })), ['later', 'later']],
    ['a missing reply', (response) => streaming(response).end(frame(1, 'y')), ['lost', 'y']],
    ['a truncated reply', (response) => streaming(response).end(frame(1, 'y').subarray(0, -1)), ['lost', 'lost']],
    ['an unknown index', (response) => streaming(response).write(frame(2, 'z')), ['lost', 'lost']],
    [
      'a repeated index',
      (response) => streaming(response).write(Buffer.concat([frame(0, 'x'), frame(0, 'y')])),
      ['x', 'lost'],
    ],
    ['an oversized length', (response) => streaming(response).write(Uint8Array.of(0, 1, 0, 0, 4)), ['lost', 'lost']],
    [
      'a disconnection after all replies',
      (response, { socket }) =>
        streaming(response).write(Buffer.concat([frame(1, 'y'), frame(0, 'x')]), () => socket.end()),
      ['x', 'y'],
    ],
  ])('after %s, no request is repeated', async (_, onBatch, expected) => {
    const { send, posts } = await mock(onBatch);
    expect(await send.all('a', 'b')).toEqual(expected);
    await send('c');
    expect(posts).toEqual(['batch', 'single']);
  });

  test('a reply does not wait for an aborted request of its batch', async () => {
    const attempt = new AbortController();
    let closed: Promise<unknown> | undefined;
    const { send } = await mock((response) => {
      attempt.abort();
      closed = once(response, 'close');
      streaming(response).write(frame(1, 'y'));
    });
    expect(await Promise.all([send('a', attempt.signal), send('b')])).toEqual(['lost', 'y']);
    await closed;
  });
});

describe('the format', () => {
  const frames = [
    { index: 2, reply: Uint8Array.of(1, 4) },
    { index: 0, reply: new Uint8Array(0) },
    { index: 1, reply: new Uint8Array(300).fill(9) },
  ];

  test('a batch and its response have the documented bytes', () => {
    expect([...encodeBatch([Uint8Array.of(1, 1, 7), Uint8Array.of(1, 2)])]).toEqual([
      2, 2, 3, 0, 0, 0, 1, 1, 7, 2, 0, 0, 0, 1, 2,
    ]);
    expect([...encodeFrames(frames.slice(0, 2))]).toEqual([2, 2, 0, 0, 0, 1, 4, 0, 0, 0, 0, 0]);
  });

  test('a response decodes to the same frames wherever its chunks end', () => {
    const encoded = encodeFrames(frames);
    for (let size = 1; size <= 20; size++) {
      const decoded: Frame[] = [];
      const decode = frameDecoder(frames.length, (each) => decoded.push(each));
      for (let at = 0; at < encoded.length; at += size) decode(encoded.subarray(at, at + size));
      expect(decoded, `chunks of ${size} bytes`).toEqual(frames);
    }
  });
});
