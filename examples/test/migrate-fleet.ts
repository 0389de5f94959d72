/** Redis servers for the tests of `hash-ring/migrate`, and ways to disturb their clients. */
import { once } from 'node:events';
import { type AddressInfo, connect as connectTcp, createServer } from 'node:net';
import { Ring, type RingOptions } from '@dsys/hashring';
import { newFolder } from '@dsys/machine-kit';
import { Redis } from 'ioredis';
import { expect, onTestFinished } from 'vitest';
import { ShardedClient } from '../hash-ring/migrate/client.ts';
import { type MoveOptions, moveTo, type Progress } from '../hash-ring/migrate/move.ts';
import { LAYOUT_KEY } from '../hash-ring/migrate/redis-scripts.ts';
import { RedisStore } from '../hash-ring/migrate/redis-store.ts';
import { initRing } from '../hash-ring/migrate/setup.ts';
import { startRedis } from '../servers/server-process.ts';

export const POLLING = { timeout: 60_000 };
export const connect = (address: string) => new RedisStore(address, { timeoutMs: 120_000 });

export type Fleet = Awaited<ReturnType<typeof startFleet>>;

/** Starts one server for each letter of `ids`. A ring is likewise named by its letters. */
export async function startFleet(ids = 'abcd', ...flags: string[]) {
  const servers = Object.fromEntries(
    await Promise.all([...ids].map(async (id) => [id, await startServer(id, flags)] as const)),
  );
  const ringOf = (some: string, options?: RingOptions) =>
    Ring.of(
      [...some].map((id) => ({ id, address: servers[id]!.address })),
      options,
    );
  const options = { seeds: [...ids].slice(0, 3).map((id) => servers[id]!.address), connect, ignoreClients: ['test'] };

  return {
    servers,
    ringOf,
    options,
    init: (some: string) => initRing(ringOf(some), options),
    move: (some: string, more: Partial<MoveOptions> = {}) => moveTo(ringOf(some), { ...options, ...more }),
    async open(more: Partial<MoveOptions> = {}) {
      const client = await ShardedClient.open({ ...options, ...more });
      onTestFinished(() => client.close());
      return client;
    },
    keysOn: async (id: string) => (await servers[id]!.redis.keys('*')).filter((key) => key !== LAYOUT_KEY).sort(),
  };
}

export const KEYS = Array.from({ length: 200 }, (_, i) => `key:${i}`);

/** Starts four servers, of which a, b and c form a ring in which each key is its own value. */
export async function filled(...flags: string[]) {
  const fleet = await startFleet('abcd', ...flags);
  await fleet.init('abc');
  const client = await fleet.open();
  await Promise.all(KEYS.map((key) => client.run('SET', key, key)));

  const grown = fleet.ringOf('abcd');
  const moving = KEYS.filter((key) => grown.owner(key).id === 'd');
  const values = () => Promise.all(KEYS.map((key) => client.run('GET', key)));
  return { ...fleet, ...fleet.servers, client, moving, values };
}

export const failure = (code: string, text: string | RegExp = '') => ({ code, message: expect.stringMatching(text) });
export const epochOf = async (fleet: Fleet) => (await fleet.open()).layout.epoch;

export async function startServer(id: string, flags: string[]) {
  const dir = newFolder('redis-');
  const process = await startRedis('--dir', dir, ...flags);
  const redis = new Redis(process.url, { connectionName: 'test' }).on('error', () => {});
  onTestFinished(() => {
    redis.disconnect();
    return process.kill();
  });
  return { id, dir, process, redis, address: new URL(process.url).host };
}

/** Holds the first caller of `hold` until `release`. `reached` resolves once that caller has arrived. */
export function gate() {
  let [arrive, release, isUsed] = [() => {}, () => {}, false];
  const reached = new Promise<void>((resolve) => (arrive = resolve));
  const released = new Promise<void>((resolve) => (release = resolve));
  async function hold(): Promise<void> {
    if (isUsed) return;
    isUsed = true;
    arrive();
    await released;
  }
  return { hold, reached, release };
}

/** Starts a move, and resolves once its copier has paused after the first page of a phase. */
export async function pausedMove(fleet: Fleet, ids: string, phase: Progress['phase']) {
  const { hold, reached, release } = gate();
  const moving = fleet.move(ids, { onProgress: (progress) => progress.phase === phase && hold() });
  await Promise.race([reached, moving]);
  return () => {
    release();
    return moving;
  };
}

/** Returns a `connect` whose stores await `wait` before each call of one method, like a slow network. */
export function delaying(method: 'run' | 'import', wait: () => Promise<unknown>, open = connect) {
  return (address: string) => {
    const store = open(address);
    const send = store[method].bind(store);
    return Object.assign(store, { [method]: (...args) => wait().then(() => send(...args)) });
  };
}

/** Starts a TCP proxy, and returns its address. `edit` rewrites a reply, or breaks the connection by returning null. */
export async function startProxy(address: string, edit: (reply: string, request: string) => string | null) {
  const proxy = createServer((client) => {
    const server = connectTcp(Number(address.split(':')[1]), '127.0.0.1').setNoDelay();
    let request = '';
    client.setNoDelay().on('data', (bytes) => {
      request = bytes.toString('latin1');
      server.write(bytes);
    });
    server.on('data', (bytes) => {
      const reply = edit(bytes.toString('latin1'), request);
      if (reply === null) client.destroy();
      else client.write(reply, 'latin1');
    });
    client.on('error', () => {}).on('close', () => server.destroy());
    server.on('error', () => {}).on('close', () => client.destroy());
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void proxy.close());
  return `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
}

/** Returns a `connect` whose connections break in place of the reply to an INCR, whenever `shouldLose` returns true. */
export async function losingReplies(fleet: Fleet, shouldLose: () => boolean) {
  const proxies = new Map<string, string>();
  for (const { address } of Object.values(fleet.servers)) {
    // A script that has run its command replies with two elements.
    const isLost = (reply: string, request: string) =>
      request.includes('INCR') && reply.startsWith('*2\r\n:0') && shouldLose();
    proxies.set(address, await startProxy(address, (reply, request) => (isLost(reply, request) ? null : reply)));
  }
  return (address: string) => connect(proxies.get(address)!);
}
