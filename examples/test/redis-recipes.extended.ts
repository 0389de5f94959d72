/** The Redis recipes against servers that are reachable, but cannot serve every command. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Pool } from '@dsys/hashring/pool';
import { describeWith, newFolder, REDIS } from '@dsys/machine-kit';
import { Redis } from 'ioredis';
import { describe, expect, onTestFinished, test } from 'vitest';
import { openCache } from '../hash-ring/shard-a-cache/cache.ts';
import { openRedisPool } from '../hash-ring/shard-a-cache/node-redis.ts';
import { startRedis } from '../servers/server-process.ts';

type Node = { id: string; url: string };
type RedisPool = Pool<Node, { get(key: string): Promise<string | null>; set(key: string, value: string): unknown }>;

const POLLING = { timeout: 30_000 };
/** With these, a server takes 100 s to load 10,000 keys, and answers between two keys. */
const SLOW_LOADING = ['--key-load-delay', '10000', '--loading-process-events-interval-bytes', '1024'];

async function start(id: string, ...options: string[]) {
  const server = await startRedis('--dir', newFolder('redis-'), '--enable-debug-command', 'local', ...options);
  const admin = new Redis(server.url, { enableReadyCheck: false }).on('error', () => {});
  onTestFinished(() => {
    admin.disconnect();
    return server.kill();
  });
  return { server, admin, node: { id, url: server.url } };
}

const statusOf = (pool: RedisPool, id: string) => pool.status().nodes.find((node) => node.id === id)!;
const keyOwnedBy = (pool: RedisPool, id: string) =>
  Array.from({ length: 100 }, (_, i) => `user:${i}`).find((key) => pool.owner(key)!.id === id)!;
const withPassword = ({ id, url }: Node, password: string) => ({ id, url: url.replace('//', `//:${password}@`) });

describeWith([REDIS], 'the Redis recipes', () => {
  test.each([
    ['OOM', ['CONFIG', 'SET', 'maxmemory', '1']],
    ['READONLY', ['REPLICAOF', '127.0.0.1', 'primary']],
  ])('if a write gets %s, the cache returns the loaded value and reports the error', async (code, [name, ...args]) => {
    const [{ node, admin }, primary] = [await start('a'), await start('primary')];
    const errors: unknown[] = [];
    const { pool, get } = openCache([node], { onWriteError: (error) => void errors.push(error) });
    onTestFinished(() => pool.close());
    await admin.call(name!, ...args.map((each) => (each === 'primary' ? new URL(primary.node.url).port : each)));
    expect(await get('key', 1, async () => 'loaded')).toBe('loaded');
    expect([String(errors), statusOf(pool, 'a').state]).toEqual([expect.stringContaining(code), 'up']);
  });

  test.each([
    ['kill', {}, 'loaded'],
    ['pause', {}, 'loaded'],
    ['kill', { failover: false }, 'failed'],
  ])('after a %s of the owner, with the options %j, a versioned get has %s', async (fault, options, outcome) => {
    const [a, b] = [await start('a'), await start('b')];
    const { pool, get } = openCache([a.node, b.node], options);
    onTestFinished(() => pool.close());
    await expect.poll(() => pool.status().up, POLLING).toBe(2);
    const key = keyOwnedBy(pool, 'a');

    await a.server[fault]();
    expect(await get(key, 1, async () => 'loaded').catch(() => 'failed')).toBe(outcome);
    expect(await b.admin.get(`${key}:v1`)).toBe(outcome === 'loaded' ? 'loaded' : null);
  });

  test('a blocking command on its own connection does not hold up the cache', async () => {
    const { node, admin } = await start('a');
    const { pool, get } = openCache([node]);
    const own = new Redis(pool.owner('jobs')!.url);
    onTestFinished(() => pool.close().then(() => own.disconnect()));
    const job = own.blpop('jobs', 0);
    await expect.poll(() => admin.info('clients'), POLLING).toContain('blocked_clients:1');
    expect(await get('key', 1, async () => 'loaded')).toBe('loaded');
    await admin.lpush('jobs', 'first');
    expect(await job).toEqual(['jobs', 'first']);
  });

  describe.each<[string, (nodes: Node[], options?: object) => RedisPool]>([
    ['ioredis', (nodes, options) => openCache(nodes, options).pool],
    ['node-redis', openRedisPool],
  ])('with %s', (client, openRecipe) => {
    function open(nodes: Node[], options?: object) {
      const pool = openRecipe(nodes, options);
      onTestFinished(() => pool.close());
      const anyServer = { idempotent: true, failover: true };
      return { pool, get: (key: string) => pool.run(key, (redis) => redis.get(key), anyServer) };
    }

    test('timeoutMs is passed on to the pool', async () => {
      const { node, server } = await start('a');
      await server.pause();
      await expect(open([node], { timeoutMs: 50 }).get('key')).rejects.toThrow(' 50 ms');
    });

    test('reset is passed on, and clears a server that gains keys', async () => {
      const [a, b] = [await start('a'), await start('b')];
      const { pool } = open([a.node, b.node], {
        reset: (redis) => (client === 'ioredis' ? redis.flushdb() : redis.flushDb()),
      });
      await expect.poll(() => pool.status().up, POLLING).toBe(2);
      await a.admin.set('key', 'stale');
      pool.setNodes([a.node]);
      await expect.poll(() => a.admin.get('key'), POLLING).toBe(null);
    });

    test.each(['kill', 'pause'])(
      'after a %s of its owner, a write fails and reaches no other server',
      async (fault) => {
        const [a, b] = [await start('a'), await start('b')];
        const { pool } = open([a.node, b.node]);
        await expect.poll(() => pool.status().up, POLLING).toBe(2);
        const key = keyOwnedBy(pool, 'a');
        const write = () => pool.run(key, (redis) => redis.set(key, 'milk'), { idempotent: true, timeoutMs: 200 });

        await a.server[fault]();
        await expect(write()).rejects.toThrow();
        await expect.poll(() => statusOf(pool, 'a').state, POLLING).toBe('ejected');
        await expect(write()).rejects.toMatchObject({ code: 'node-down' });
        expect(await b.admin.dbsize()).toBe(0);
      },
    );

    test.each([
      ['a plain URL', 'redis://:secret@cache.invalid'],
      ['a host', { id: 'a', host: 'cache.invalid' }],
      ['an unset variable', { id: 'a', url: undefined }],
      ['an empty variable', { id: 'a', url: '' }],
      ['a URL object', { id: 'a', url: new URL('redis://:secret@cache.invalid') }],
    ])('a node with %s is refused in every kind of list', async (_, node) => {
      const message = "a server has no url; list each as { id: 'cache-1', url: 'redis://host:6379' }";
      expect(() => open([node])).toThrow(new TypeError(message));
      expect(() => open([]).pool.setNodes([node])).toThrow(new TypeError(message));

      const { pool } = open(async () => [node]);
      pool.on('error', () => {});
      await expect
        .poll(() => pool.status(), POLLING)
        .toEqual({ up: 0, nodes: [], sourceError: expect.stringContaining(message) });
    });

    test.each(['reloads its data', 'restarts'])('while a server %s, calls that allow it fail over', async (event) => {
      const [a, b] = [await start('a', ...SLOW_LOADING, '--rdbcompression', 'no'), await start('b')];
      const { pool, get } = open([a.node, b.node]);
      const key = keyOwnedBy(pool, 'a');
      await Promise.all([a.admin.call('DEBUG', 'POPULATE', 10_000, 'filler', 1_024), b.admin.set(key, 'from b')]);
      await a.admin.save();
      await expect.poll(() => pool.status().up, POLLING).toBe(2);
      if (event === 'restarts') await a.server.restart();
      else a.admin.call('DEBUG', 'RELOAD', 'NOSAVE').catch(() => undefined);
      while ((await get(key)) === null) await sleep(10);
      const isEjectedAsLoading = () => {
        const { state, lastError } = statusOf(pool, 'a');
        return state === 'ejected' && lastError!.includes('LOADING');
      };
      await expect.poll(async () => [await get(key), isEjectedAsLoading()], POLLING).toEqual(['from b', true]);
    });

    test('a wrong password is named in the error, and the right one then works', async () => {
      const { node, admin } = await start('a');
      await admin.config('SET', 'requirepass', 'right');
      const { pool, get } = open([withPassword(node, 'wrong')]);
      // The error is the pool's, or the server's own reply if the pool lets the call through as a trial.
      const observe = async () => [await get('key').catch(String), statusOf(pool, 'a').state];
      await expect.poll(observe, POLLING).toEqual([expect.stringContaining('WRONGPASS'), 'ejected']);
      pool.setNodes([withPassword(node, 'right')]);
      await expect.poll(() => get('key').catch(String), POLLING).toBe(null);
    });

    test('a password that changes while the pool runs is named in lastError', async () => {
      const { node, admin } = await start('a');
      await admin.config('SET', 'requirepass', 'old');
      const { pool } = open([withPassword(node, 'old')]);
      await expect.poll(() => pool.status().up, POLLING).toBe(1);
      await admin.config('SET', 'requirepass', 'new');
      await admin.client('KILL', 'TYPE', 'normal');
      const ejected = { state: 'ejected', lastError: expect.stringContaining('WRONGPASS') };
      await expect.poll(() => statusOf(pool, 'a'), POLLING).toMatchObject(ejected);
    });
  });
});
