import { AsyncLocalStorage } from 'node:async_hooks';
import { generateKeyPair, randomBytes, randomInt, scrypt, scryptSync } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { createServer, type ServerResponse } from 'node:http';
import { connect } from 'node:net';
import { setTimeout as sleep, setInterval as ticks } from 'node:timers/promises';
import { promisify } from 'node:util';
import * as zlib from 'node:zlib';
import { linearizable, register } from '@dsys/check';
import { describe, expect, test } from 'vitest';
import {
  type HistoryEvent,
  NO_FAULTS,
  replayService,
  runOf,
  type ServiceEnv,
  type ServiceRun,
  type ServiceSystem,
  simulateService,
  simulateServiceSeeds,
} from '../src/index.ts';
import { createStore } from './plain-store.ts';

/** Runs `client` on node a once node b has started as `server`, and returns its result. */
async function onNode<T>(
  client: (run: ServiceRun<unknown>, env: ServiceEnv) => T | Promise<T>,
  server: (env: ServiceEnv) => unknown = () => ({}),
  seed = 1,
): Promise<T> {
  const results: T[] = [];
  const system: ServiceSystem<unknown> = {
    name: 'globals',
    nodes: ['a', 'b'],
    globals: 'simulated',
    prepare: (run) => run,
    start(env) {
      if (env.id === 'b') return server(env);
      const run = env.shared as ServiceRun<unknown>;
      setTimeout(async () => {
        results.push(await client(run, env));
        run.finish();
      }, 10);
      return () => new Response('from a');
    },
  };
  const { violation } = await simulateService(system, { seed, profile: NO_FAULTS, maxUs: 100_000_000 });
  expect(violation).toBeNull();
  expect(results).toHaveLength(1);
  return results[0]!;
}

/** Returns the body of a response, or the code or name of the error. */
const outcomeOf = (url: string, init?: RequestInit): Promise<string> =>
  fetch(url, init).then(
    (response) => response.text(),
    (error) => error.cause?.code ?? error.name,
  );

describe('a primary-backup store with plain fetch and timers', () => {
  const systemOf = (failoverMs: number): ServiceSystem<unknown, { f: string; value?: string }> => ({
    name: 'plain-store',
    nodes: ['a', 'b'],
    globals: 'simulated',
    start: ({ id }) => createStore(id === 'a' ? 'http://b' : 'http://a', id === 'a', failoverMs),
    workload: {
      next: (_, client, count) => (count % 2 === 0 ? { f: 'write', value: `${client}.${count}` } : { f: 'read' }),
      describe: (operation) => operation,
      async ask(_, { value }) {
        const response = await fetch('http://localhost', value === undefined ? {} : { method: 'PUT', body: value });
        return { type: 'ok', value: (await response.text()) || null };
      },
    },
  });
  const judge = (history: readonly HistoryEvent[]) => linearizable(history, register);
  const options = {
    operations: 100,
    thinkUs: 100_000,
    recoveryUs: 300_000,
    profile: { ...NO_FAULTS, partition: { everyUs: [100_000, 300_000], forUs: [400_000, 600_000] } },
  } as const;

  test('has a split brain under partitions, which the same seed and the saved run reproduce', {
    tags: 'extended',
  }, async () => {
    const system = systemOf(200);
    const run = () => simulateService(system, { ...options, seed: 1, record: true });
    const first = await run();
    expect(judge(first.history).verdict).toBe('illegal');
    for (const again of await Promise.all([run(), run()])) expect(again).toEqual(first);
    const { world } = await replayService(system, runOf(system, first), { strict: true });
    expect(world.digest()).toBe(first.finalDigest);
  });

  test('is linearizable without partitions, or without failover', { tags: 'extended' }, async () => {
    const calm = await simulateService(systemOf(200), { ...options, seed: 1, profile: NO_FAULTS });
    expect(judge(calm.history).verdict).toBe('ok');
    const { failure } = await simulateServiceSeeds(systemOf(Number.POSITIVE_INFINITY), { ...options, seeds: 2, judge });
    expect(failure).toBeNull();
  });
});

describe('simulated time and randomness', () => {
  test('every clock shows virtual time, also after process.nextTick', async () => {
    const readings = await onNode(async () => {
      const start = process.hrtime();
      await sleep(61_500);
      for (let i = 0; i < 3; i++) await new Promise((resolve) => process.nextTick(resolve));
      return [
        new Date().toISOString(),
        Date() === String(new Date()),
        +new Date(5),
        performance.now(),
        process.hrtime(start),
      ];
    });
    expect(readings).toEqual(['2025-01-01T00:01:01.510Z', true, 5, 61_510, [61, 500_000_000]]);
  });

  test('timers can be cleared, refreshed and repeated', async () => {
    const fired: string[] = [];
    await onNode(async () => {
      const log = (name: string) => fired.push(`${name} ${performance.now() - 10}`);
      clearTimeout(setTimeout(log, 1, 'cleared').unref());
      clearTimeout(Number(setTimeout(log, 1, 'cleared by ID')));
      setImmediate(log, 'immediate');
      const interval = setInterval(log, 20, 'interval');
      const timeout = setTimeout(log, 60, 'refreshed');
      await sleep(99, null, { signal: AbortSignal.timeout(50) }).catch(({ name }) => log(name));
      clearInterval(interval);
      timeout.refresh();
      await ticks(100)[Symbol.asyncIterator]().next();
    });
    expect(fired).toEqual(['immediate 1', 'interval 20', 'interval 40', 'AbortError 50', 'refreshed 110']);
  });

  test('a timer sees the AsyncLocalStorage of the code that set it', async () => {
    const tenant = new AsyncLocalStorage<string>();
    const seenBy = (name: string) =>
      tenant.run(name, () => new Promise((resolve) => setTimeout(() => resolve(tenant.getStore()), 5)));
    expect(await onNode(() => Promise.all(['x', 'y'].map(seenBy)))).toEqual(['x', 'y']);
    tenant.disable();
  });

  test('random values depend only on the seed', async () => {
    const draw = () => [
      Math.random(),
      crypto.randomUUID(),
      crypto.getRandomValues(new Uint32Array(2)).join(),
      randomBytes(8).toString('hex'),
      randomInt(5, 1e9),
    ];
    const first = await onNode(draw);
    expect(await onNode(draw)).toEqual(first);
    for (const value of await onNode(draw, undefined, 2)) expect(first).not.toContain(value);
  });

  test('Temporal.Now reads the simulated clock', async ({ skip }) => {
    skip(!globalThis.Temporal, 'this build of Node.js has no Temporal');
    const { Now } = Temporal;
    const seen = await onNode(async () => [
      Now.instant().epochMilliseconds - Date.now(),
      Now.zonedDateTimeISO().epochMilliseconds - Date.now(),
      Now.plainDateISO('UTC').toString(),
      Now.plainDateTimeISO('+05:00').toString({ smallestUnit: 'minute' }),
      Now.plainTimeISO('+05:00').hour,
    ]);
    expect(seen).toEqual([0, 0, '2025-01-01', '2025-01-01T05:00', 5]);
  });

  test('code outside the nodes keeps the real globals during and after a run', async () => {
    const globals = () => [setTimeout, clearTimeout, Date, Date.now, fetch, Math.random, process.hrtime.bigint];
    const before = globals();
    const run = onNode(() => sleep(1_000));
    expect(setTimeout(() => undefined).close().constructor.name).toBe('Timeout');
    await run;
    expect(globals()).toEqual(before);
  });
});

describe('work on the thread pool', () => {
  // These references are saved before the run, as at the top of a module.
  const [gzip, gunzip, brotli] = [promisify(zlib.gzip), promisify(zlib.gunzip), promisify(zlib.brotliCompress)];
  const derive = promisify<string, string, number, object, Buffer>(scrypt);
  const text = 'text '.repeat(10_000);
  const digest = () => crypto.subtle.digest('SHA-256', new Uint8Array(8));

  test.each<[string, () => Promise<unknown>]>([
    ['gzip and gunzip', async () => String(await gunzip(await gzip(text)))],
    ['gunzip of invalid data', () => gunzip('invalid').catch(({ code }) => code)],
    ['Brotli', () => brotli('text')],
    [
      'CompressionStream',
      () => new Response(new Response(text).body!.pipeThrough(new CompressionStream('gzip'))).text(),
    ],
    ['scrypt', async () => [await derive('a', 'b', 8, { N: 1024 }), scryptSync('a', 'b', 8, { N: 2 })]],
    ['subtle.digest', async () => new Uint8Array(await digest())],
    ['an invalid subtle.digest', () => crypto.subtle.digest('none', new Uint8Array(8)).catch(({ name }) => name)],
  ])('%s gives the real result within a few virtual milliseconds', async (_, work) => {
    const timed = async () => [await work(), performance.now() - 10];
    const [result, ms] = await onNode(timed);
    expect(result).toEqual(await work());
    expect(ms).toBeLessThan(10);
    expect(await onNode(timed)).toEqual([result, ms]);
  });

  test.each<[string, () => unknown]>([
    ['node:crypto.generateKeyPair', () => generateKeyPair('ed25519', {}, () => undefined)],
    ['crypto.subtle.generateKey', () => crypto.subtle.generateKey('Ed25519', false, ['sign'])],
    ['crypto.subtle.sign with ECDSA', () => crypto.subtle.sign('ECDSA', null as never, new Uint8Array(1))],
  ])('%s is refused, because its result is random', async (called, call) => {
    await expect(onNode(call)).rejects.toMatchObject({ code: 'real-world', called });
  });

  test.each<[string, () => unknown]>([
    ['asynchronous node:zlib', () => gzip(text)],
    ['node:crypto.scrypt', () => scrypt('a', 'b', 8, () => undefined)],
    ['crypto.subtle.digest', digest],
  ])('without simulated globals, %s is refused', async (called, start) => {
    await expect(simulateService({ name: 'x', nodes: ['a'], start }, { seed: 1 })).rejects.toMatchObject({ called });
  });
});

describe('simulated fetch', () => {
  const slow = () => async () => new Response(await sleep(30_000, 'late'));

  test('carries the method, URL, headers, status and a binary body', async () => {
    const echo = ({ body, method, url, headers }: Request) =>
      new Response(body, { status: 201, headers: { seen: `${method} ${url} ${headers.get('id')}` } });
    const seen = await onNode(
      async () => {
        const response = await fetch(
          new Request('https://b:8443/x?y', { method: 'POST', headers: { id: '7' }, body: Uint8Array.of(0, 200, 255) }),
        );
        return [response.status, response.headers.get('seen'), ...new Uint8Array(await response.clone().arrayBuffer())];
      },
      () => ({ fetch: echo }),
    );
    expect(seen).toEqual([201, 'POST https://b:8443/x?y 7', 0, 200, 255]);
  });

  test.each<[string, RequestInit, string]>([
    ['307', {}, 'POST x'],
    ['302', {}, 'GET '],
    ['307', { redirect: 'manual' }, ''],
    ['307', { redirect: 'error' }, 'ERR_REDIRECT'],
  ])('a %s redirect with %j gives "%s"', async (status, init, expected) => {
    const server = () => async (request: Request) =>
      request.url.endsWith('/new')
        ? new Response(`${request.method} ${await request.text()}`)
        : new Response(null, { status: Number(status), headers: { location: '/new' } });
    expect(await onNode(() => outcomeOf('http://b', { method: 'POST', body: 'x', ...init }), server)).toBe(expected);
  });

  test.each([
    [[], 'late'],
    [['cut b>a'], 'ETIMEDOUT'],
    [['crash b 0'], 'ETIMEDOUT'],
    [['crash b 0', 'restart b'], 'ECONNRESET'],
  ])('a slow request during %j gives %s', async (faults, expected) => {
    const outcome = await onNode((run) => {
      for (const [i, fault] of faults.entries()) run.inject(fault, (i + 1) * 100_000);
      return outcomeOf('http://b');
    }, slow);
    expect(outcome).toBe(expected);
  });

  test('a signal aborts it, a node without a handler refuses it, and an exception becomes a response', async () => {
    expect(await onNode(() => outcomeOf('http://b', { signal: AbortSignal.timeout(5) }), slow)).toBe('TimeoutError');
    expect(await onNode(() => outcomeOf('http://b'))).toBe('ECONNREFUSED');
    expect(
      await onNode(
        async () => (await fetch('http://b')).status,
        () => () => JSON.parse(''),
      ),
    ).toBe(500);
  });

  test.each([
    ['an Express app', Object.assign(() => undefined, { listen: () => undefined })],
    ['a server', createServer()],
    ['a (req, res) listener', (_: unknown, response: ServerResponse) => response.end()],
  ])('a request to %s fails the run', async (name, app) => {
    await expect(
      onNode(
        () => outcomeOf('http://b'),
        () => app,
      ),
    ).rejects.toThrow(`start returned ${name}`);
  });

  test('env.transport still works beside it', async () => {
    const received: unknown[] = [];
    await onNode(
      (_, { transport }) => {
        transport.send('b', Uint8Array.of(7));
        return sleep(100);
      },
      ({ transport }) =>
        transport.receive(async (from, [byte]) => received.push(byte, await outcomeOf(`http://${from}`))),
    );
    expect(received).toEqual([7, 'from a']);
  });
});

test.each<[string, () => unknown]>([
  ['fetch to 127.0.0.2', () => fetch('http://127.0.0.2:0')],
  ['node:net.connect', () => connect(`${import.meta.filename}.sock`)],
  ['node:fs/promises.readFile', () => readFile(import.meta.filename)],
  ['new MessageChannel', () => new MessageChannel()],
])('%s fails the run, even if the service catches the error', async (called, call) => {
  await expect(onNode(() => Promise.resolve().then(call).catch(String))).rejects.toMatchObject({
    code: 'real-world',
    called,
    place: expect.stringContaining('globals.test.ts'),
  });
});

test('an unknown value of globals is rejected', async () => {
  const system = { name: 'x', nodes: ['a'], start: () => ({}), globals: true as never };
  await expect(simulateService(system, { seed: 1 })).rejects.toThrow("'forbidden' or 'simulated'");
});
