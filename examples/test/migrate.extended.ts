/** The example `hash-ring/migrate` on real Redis servers: its refusals, its remedies and its commands. */
import { once } from 'node:events';
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { connect as connectTcp } from 'node:net';
import { join } from 'node:path';
import { Ring } from '@dsys/hashring';
import { twemproxy } from '@dsys/hashring/compat';
import { describeWith, newFolder, REDIS } from '@dsys/machine-kit';
import { Redis } from 'ioredis';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { moveTo } from '../hash-ring/migrate/move.ts';
import { CONNECTION_NAME } from '../hash-ring/migrate/redis-connection.ts';
import { LAYOUT_KEY } from '../hash-ring/migrate/redis-scripts.ts';
import { RedisStore } from '../hash-ring/migrate/redis-store.ts';
import { acceptLoss, initRing } from '../hash-ring/migrate/setup.ts';
import { ended, run, start } from './example.ts';
import {
  connect,
  epochOf,
  failure,
  filled,
  KEYS,
  losingReplies,
  POLLING,
  pausedMove,
  startFleet,
  startProxy,
} from './migrate-fleet.ts';

test('without redis-server, the demonstration says how to install it', async () => {
  vi.stubEnv('PATH', newFolder('empty-'));
  onTestFinished(() => void vi.unstubAllEnvs());
  const { code, errors } = await ended(start('hash-ring/migrate/main.ts'));
  expect([code, errors]).toEqual([1, expect.stringContaining('apt install redis-server')]);
});

describeWith([REDIS], 'hash-ring/migrate', () => {
  test('the demonstration grows and shrinks the ring with progress, and loses no increment', async () => {
    const output = (await run('hash-ring/migrate/main.ts')).join('\n');
    expect(output).toMatch(/^adding.*copy from c: \d+ keys.*epoch 2.*removing.*epoch 4.*2000 counters: 0 wrong$/s);
  });

  test('the benchmark reports time and memory', async () => {
    expect((await run('hash-ring/migrate/bench.ts', '1000')).at(-1)).toMatch(/^1000 keys, \d+ moved: .* MB$/);
  });

  test('admin.ts initializes a ring, lists a misplaced key, moves, and accepts a loss', async () => {
    const fleet = await startFleet();
    const file = join(newFolder('admin-'), 'servers.json');
    const admin = (...args: string[]) => run('hash-ring/migrate/admin.ts', ...args, '--servers', file);
    writeFileSync(file, JSON.stringify(fleet.ringOf('abc').nodes));
    const stray = KEYS.find((key) => fleet.ringOf('abc').owner(key).id === 'b')!;
    await fleet.servers.a.redis.set(stray, 'stale');

    await expect(admin('status')).rejects.toThrow('run "admin.ts init" first');
    await expect(admin('init')).rejects.toThrow('misplaced-key: server a');
    expect(await admin('misplaced')).toEqual([expect.stringMatching(`^"${stray}" is on server a .* on server b`)]);
    await fleet.servers.a.redis.del(stray);
    expect(await admin('init')).toContain('epoch 0: the ring is');

    writeFileSync(file, JSON.stringify(fleet.ringOf('d').nodes));
    const move = ['move', '--seed', fleet.servers.a.address];
    await expect(admin(...move)).rejects.toThrow(/plain-client: .*test at 127\.0\.0\.1/);
    expect(await admin(...move, '--ignore-client', '127.0.0.1')).toContain('epoch 2: the ring is');
    await fleet.servers.d.redis.flushall();
    expect(await admin('accept-loss', 'd', '--seed', fleet.servers.a.address)).toContain('epoch 2: the ring is');
  });

  describe('commands', () => {
    test('keys of every type, binary keys and large values keep their contents and expiry', async () => {
      const fleet = await filled();
      const [string, hash, list, sorted, stream, large] = fleet.moving as string[];
      const binary = Array.from({ length: 40 }, (_, i) => Buffer.from([0xff, 0, i]));
      const bytes = Buffer.alloc(3_000_000, Buffer.from([0xfe, 0, 0x80]));
      await Promise.all([hash, list, sorted, stream].map((key) => fleet.client.run('DEL', key)));
      await fleet.client.run('PEXPIREAT', string, 4e12);
      await fleet.client.run('HSET', hash, 'name', 'Zoë');
      await fleet.client.run('RPUSH', list, ...Array(7_000).fill('item'));
      await fleet.client.run('ZADD', sorted, 1.5, 'member');
      await fleet.client.run('XADD', stream, '1-1', 'field', 'value');
      await fleet.client.run('SET', large, bytes);
      for (const key of binary) await fleet.client.run('SET', key, key);

      await fleet.move('abcd');

      expect(await fleet.client.run('PEXPIRETIME', string)).toBe(4e12);
      expect(await fleet.client.run('PTTL', hash)).toBe(-1);
      expect(await fleet.client.run('HMGET', hash, 'absent', 'name')).toEqual([null, 'Zoë']);
      expect(await fleet.client.run('LLEN', list)).toBe(7_000);
      expect(await fleet.client.run('ZSCORE', sorted, 'member')).toBe('1.5');
      expect(await fleet.client.run('XRANGE', stream, '-', '+')).toEqual([['1-1', ['field', 'value']]]);
      expect(bytes.equals(await fleet.client.runBuffer('GET', large))).toBe(true);
      expect(await Promise.all(binary.map((key) => fleet.client.runBuffer('GET', key)))).toEqual(binary);
      await expect(fleet.client.run('INCR', hash)).rejects.toMatchObject(failure('rejected', 'WRONGTYPE'));
    });

    test('a command that cannot be routed by one key is refused, and moves nothing', async () => {
      const fleet = await filled();
      const resume = await pausedMove(fleet, 'abcd', 'copy');
      const copied = await fleet.keysOn('d');
      const key = fleet.moving.find((each) => !copied.includes(each));

      for (const [name, ...args] of [
        ['MGET', key, 'other'],
        ['DEL', key, 'other'],
        ['DEL', key, ['other']],
        ['MSET', key, 1, 'other', 2],
        ['RENAME', key, 'other'],
        ['SORT', key, 'BY', 'other:*'],
        ['ZUNIONSTORE', key, 1, 'other'],
        ['FLUSHDB', 'SYNC'],
        ['BLPOP', key, 0],
        ['EVAL', 'return 1', 0],
        ['WATCH', key],
        ['NONSENSE', key],
        ['SET', key, undefined],
        ['RPUSH', key, ...Array(7_001).fill(1)],
        ['DEL', LAYOUT_KEY],
      ]) {
        await expect(fleet.client.run(name, ...args), name).rejects.toMatchObject(failure('unsupported-command', name));
      }

      expect(await fleet.keysOn('d')).toEqual(copied);
      await resume();
      expect(await fleet.values()).toEqual(KEYS);
    });

    test('an INCR whose reply is lost counts once, and the next call reconnects', async () => {
      const fleet = await filled();
      let replies = 0;
      const client = await fleet.open({ connect: await losingReplies(fleet, () => replies++ === 0) });
      await expect(client.run('INCR', 'counter')).rejects.toMatchObject(failure('outcome-unknown'));
      expect(await client.run('INCR', 'counter')).toBe(2);
    });

    test('in a burst of 40,000 calls, each one succeeds and counts once', async () => {
      const { client } = await filled();
      const counts = await Promise.all(Array.from({ length: 40_000 }, () => client.run('INCR', 'counter')));
      expect([new Set(counts).size, await client.run('GET', 'counter')]).toEqual([40_000, '40000']);
    });

    test('if the connection breaks in a burst, waiting calls fail as not sent, without a warning', async () => {
      const fleet = await filled();
      const warn = vi.spyOn(process, 'emitWarning');
      onTestFinished(() => warn.mockRestore());
      const { redis } = fleet.servers[fleet.client.layout.ring.owner('counter').id];
      await fleet.client.run('INCR', 'counter');

      await redis.client('PAUSE', 600_000, 'WRITE');
      const codes = Array.from({ length: 1_000 }, () => fleet.client.run('INCR', 'counter').catch(({ code }) => code));
      await expect.poll(() => redis.info('clients'), POLLING).toContain('blocked_clients:1');
      await redis.client('KILL', 'TYPE', 'normal');
      await redis.client('UNPAUSE');

      expect(await Promise.all(codes)).toEqual([
        ...Array(256).fill('outcome-unknown'),
        ...Array(744).fill('unreachable'),
      ]);
      expect(await fleet.client.run('INCR', 'counter')).toBe(2);
      expect(warn).not.toHaveBeenCalled();
    });

    test('a value that is written and expires during a move does not reveal the old one', async () => {
      const fleet = await filled();
      const resume = await pausedMove(fleet, 'abcd', 'copy');
      await Promise.all(fleet.moving.map((key) => fleet.client.run('SET', key, 'newer', 'PXAT', 1)));
      await resume();
      expect(await fleet.values()).toEqual(KEYS.map((key) => (fleet.moving.includes(key) ? null : key)));
    });

    test('an idle client sees no error after its server was removed and shut down', async () => {
      const fleet = await filled();
      await fleet.move('bcd');
      await fleet.a.process.kill();
      await expect.poll(() => fleet.a.redis.status, POLLING).not.toBe('ready');
      expect(await fleet.values()).toEqual(KEYS);
    });

    test('a seed from another ring is outvoted, or refused if the others are too few', async () => {
      const fleet = await filled();
      await fleet.init('d');
      const seeds = [fleet.d.address, fleet.a.address, fleet.b.address];
      expect((await fleet.open({ seeds })).layout.ring.size).toBe(3);
      await expect(fleet.open({ seeds: seeds.slice(0, 2) })).rejects.toMatchObject(
        failure('conflict', 'different rings'),
      );
    });

    test('a wrong password or database is named, and the right ones work', async () => {
      const fleet = await startFleet('ab');
      for (const { redis } of Object.values(fleet.servers)) await redis.config('SET', 'requirepass', 'right');
      const using = (options) => ({
        connect: (address: string) => new RedisStore(address, options),
        ignoreClients: [],
      });
      const right = using({ password: 'right', db: 3 });
      await initRing(fleet.ringOf('a'), right);

      await expect(fleet.open(using({ password: 'wrong' }))).rejects.toThrow('WRONGPASS');
      await expect(fleet.open(using({}))).rejects.toThrow('NOAUTH');
      await expect(fleet.open(using({ password: 'right', db: 99 }))).rejects.toThrow('DB index is out of range');
      expect((await fleet.move('ab', right)).epoch).toBe(2);
    });
  });

  describe('refusals', () => {
    const replying = (from: RegExp, to: string) => async (fleet) => {
      const proxy = await startProxy(fleet.d.address, (reply) => reply.replace(from, to));
      return { connect: (address: string) => connect(address === fleet.d.address ? proxy : address) };
    };
    const doing = (act) => (fleet) => act(fleet).then(() => ({}));

    test.each([
      ['Redis 6', /runs Redis 6.*7\.0 or later/, replying(/redis_version:\d/, 'redis_version:6')],
      ['cluster mode', /Redis Cluster/, replying(/cluster_enabled:0/, 'cluster_enabled:1')],
      ['a wrong clock', /synchronize/, replying(/server_time_usec:\d/, 'server_time_usec:9')],
      ['allkeys-lru', /noeviction/, doing(({ d }) => d.redis.config('SET', 'maxmemory-policy', 'allkeys-lru'))],
      ['no free memory', /OOM/, doing(({ d }) => d.redis.config('SET', 'maxmemory', 1))],
      ['a primary', /is a replica/, doing(({ a, d }) => d.redis.replicaof(...a.address.split(':')))],
      ['another ring', /from another ring/, doing((fleet) => fleet.init('d'))],
      [
        'an older dump format',
        /the same version of the same product.*payload version/,
        async () => ({
          connect(address: string) {
            const store = connect(address);
            const exportSample = store.exportSample.bind(store);
            // The version precedes the checksum of eight bytes.
            const raise = (bytes: Buffer) => bytes.fill(99, bytes.length - 10, bytes.length - 9);
            return Object.assign(store, { exportSample: () => exportSample().then(raise) });
          },
        }),
      ],
    ])('a new server with %s is refused before anything moves', async (_, message, prepare) => {
      const fleet = await filled();
      await expect(fleet.move('abcd', await prepare(fleet))).rejects.toMatchObject(
        failure('unsuitable-server', message),
      );
      expect([await epochOf(fleet), await fleet.values()]).toEqual([0, KEYS]);
    });

    test('a server under a second ID, or an ID at a second address, is refused', async () => {
      const fleet = await filled();
      const ring = fleet.ringOf('abc');
      const twice = ring.with({ id: 'e', address: fleet.a.address });
      const readdressed = ring.without('c').with({ id: 'c', address: fleet.d.address });
      await expect(moveTo(twice, fleet.options)).rejects.toMatchObject(
        failure('unsuitable-server', 'each server once'),
      );
      await expect(moveTo(readdressed, fleet.options)).rejects.toMatchObject(failure('unsuitable-server', 'new ID'));
    });

    test("another program's keys stop a move, and none of them is deleted", async () => {
      const fleet = await filled();
      const foreign = Array.from({ length: 100 }, (_, i) => `queue:${i}`);
      await fleet.a.redis.mset(foreign.flatMap((key) => [key, 1]));
      await expect(fleet.move('ab')).rejects.toMatchObject(failure('misplaced-key', /server a .*"queue:/));
      expect([await fleet.a.redis.exists(foreign), await epochOf(fleet)]).toEqual([100, 0]);
    });

    test('a stale copy on the new server stops a move until it is deleted', async () => {
      const fleet = await filled();
      await fleet.d.redis.set(fleet.moving[0], 'stale');
      await expect(fleet.move('abcd')).rejects.toMatchObject(failure('misplaced-key', 'server d'));
      await fleet.d.redis.del(fleet.moving[0]);
      await fleet.move('abcd');
      expect(await fleet.values()).toEqual(KEYS);
    });

    test('a plain client stops a move, even if it is idle', async () => {
      const fleet = await filled();
      const plain = new Redis(fleet.b.process.url);
      onTestFinished(() => plain.disconnect());
      await plain.ping();
      await expect(fleet.move('abcd')).rejects.toMatchObject(failure('plain-client', 'server b'));
    });

    test('a connection without a name stops a move, unless it then names itself as a ShardedClient', async () => {
      const fleet = await filled();
      const socket = connectTcp(Number(fleet.b.address.split(':')[1]), '127.0.0.1').on('error', () => {});
      onTestFinished(() => void socket.destroy());
      await once(socket, 'connect');
      await expect(fleet.move('abcd')).rejects.toMatchObject(failure('plain-client', 'server b'));

      const proxy = await startProxy(fleet.b.address, (reply) => {
        if (reply.includes(' name= ')) socket.write(`CLIENT SETNAME ${CONNECTION_NAME}\r\n`);
        return reply;
      });
      const watching = (address: string) => connect(address === fleet.b.address ? proxy : address);
      expect((await fleet.move('abcd', { connect: watching })).epoch).toBe(2);
    });

    test('a second init accepts the same ring, and refuses another without touching a server', async () => {
      const fleet = await startFleet();
      await fleet.init('bcd');
      await fleet.init('bcd');
      await expect(fleet.init('abcd')).rejects.toMatchObject(failure('conflict', 'server b'));
      expect(await fleet.servers.a.redis.dbsize()).toBe(0);
    });
  });

  describe('moves', () => {
    test.each(['check', 'copy', 'persist', 'delete'] as const)(
      'a copier that pauses in the phase %s until its move was reversed does not start it again',
      async (phase) => {
        const fleet = await filled();
        const resume = await pausedMove(fleet, 'abcd', phase);
        await fleet.move('abcd');
        await fleet.move('abc');
        await expect(resume()).rejects.toMatchObject(failure('conflict', 'another move came first'));
        expect([await epochOf(fleet), await fleet.keysOn('d'), await fleet.values()]).toEqual([4, [], KEYS]);
      },
    );

    test('an aborted move must be finished before another one, and a removed server can return', async () => {
      const fleet = await filled();
      const controller = new AbortController();
      const onProgress = ({ phase }) => phase === 'copy' && controller.abort(new Error('interrupted'));
      await expect(fleet.move('abcd', { signal: controller.signal, onProgress })).rejects.toThrow('interrupted');
      await expect(fleet.move('abc')).rejects.toMatchObject(failure('conflict', /"id":"d".*is unfinished/));

      for (const ids of ['abcd', 'abc', 'ab', 'abcd']) await fleet.move(ids);
      expect([await epochOf(fleet), await fleet.values()]).toEqual([8, KEYS]);
    });

    test('a move can change weights and the dialect, if the dialect is listed', async () => {
      const fleet = await startFleet();
      const dialects = [twemproxy({ hash: 'md5', hashTag: '{}' })];
      const tagged = fleet.ringOf('abc', { dialect: dialects[0] });
      await expect(initRing(tagged, fleet.options)).rejects.toMatchObject({ code: 'unknown-dialect' });
      await initRing(tagged, { ...fleet.options, dialects });
      const client = await fleet.open({ dialects });
      const keys = KEYS.flatMap((key) => [`{${key}}:name`, `{${key}}:mail`]);
      await Promise.all(keys.map((key) => client.run('SET', key, key)));

      for (const ring of [tagged.reweight('a', 3), Ring.of(fleet.ringOf('abcd').nodes).reweight('d', 2)]) {
        await moveTo(ring, { ...fleet.options, dialects });
        expect(await Promise.all(keys.map((key) => client.run('GET', key)))).toEqual(keys);
        expect(await fleet.keysOn('a')).toEqual(keys.filter((key) => ring.owner(key).id === 'a').sort());
      }
    });

    test('if the new owner fills up, the move resumes once it has more memory', async () => {
      const fleet = await filled();
      const resume = await pausedMove(fleet, 'abcd', 'copy');
      await fleet.d.redis.config('SET', 'maxmemory', 1);
      const message = `${fleet.d.address} replied: OOM [^:]*; raise maxmemory on that server, .* to resume$`;
      await expect(resume()).rejects.toMatchObject(failure('rejected', message));
      await fleet.d.redis.config('SET', 'maxmemory', 0);
      await fleet.move('abcd');
      expect(await fleet.values()).toEqual(KEYS);
    });

    test('a copier that loses a connection with many imports in flight prints no warning, and resumes', async () => {
      const fleet = await filled();
      const warn = vi.spyOn(process, 'emitWarning');
      onTestFinished(() => warn.mockRestore());
      await Promise.all(KEYS.flatMap((key) => [1, 2, 3].map((i) => fleet.client.run('SET', `${key}:${i}`, i))));
      const proxy = await startProxy(fleet.d.address, (reply, request) => (request.includes('key:') ? null : reply));
      const breaking = (address: string) => connect(address === fleet.d.address ? proxy : address);

      await expect(fleet.move('abcd', { connect: breaking })).rejects.toMatchObject(failure('outcome-unknown'));
      await fleet.move('abcd');
      expect(await fleet.values()).toEqual(KEYS);
      expect(warn).not.toHaveBeenCalled();
    });

    test('an emptied server refuses calls until its loss is accepted, and can then be removed', async () => {
      const fleet = await filled();
      await fleet.move('abcd');
      await fleet.d.process.restart();
      const client = await fleet.open();
      await expect(client.run('GET', fleet.moving[0])).rejects.toMatchObject(failure('layout-lost', 'accept-loss d'));
      await expect(fleet.move('abc')).rejects.toMatchObject(failure('layout-lost'));

      await acceptLoss('d', fleet.options);
      await fleet.move('abc');
      expect(await fleet.values()).toEqual(KEYS.map((key) => (fleet.moving.includes(key) ? null : key)));
    });

    test('accepting the loss of a healthy server keeps its marks', async () => {
      const fleet = await filled();
      const resume = await pausedMove(fleet, 'abcd', 'copy');
      await Promise.all(fleet.moving.map((key) => fleet.client.run('DEL', key)));
      await acceptLoss('d', fleet.options);
      await resume();
      expect(await fleet.keysOn('d')).toEqual([]);
    });
  });

  describe('durability', () => {
    test.each([
      ['snapshots', ['--save', '3600 1000000']],
      ['an append-only file', ['--appendonly', 'yes', '--appendfsync', 'no']],
    ])('with %s, the new owner has saved every import before the first old copy is deleted', async (_, flags) => {
      const fleet = await filled(...flags);
      const resume = await pausedMove(fleet, 'abcd', 'delete');

      // A power failure can lose the unsynced part of an append-only file, so this empties all of that part.
      await fleet.d.process.kill();
      for (const file of readdirSync(fleet.d.dir, { recursive: true })) {
        if (file.endsWith('.incr.aof')) writeFileSync(join(fleet.d.dir, file), '');
      }
      await fleet.d.process.restart();
      await expect.poll(() => fleet.keysOn('d'), POLLING).toEqual(fleet.moving.toSorted());

      await resume();
      expect(await fleet.values()).toEqual(KEYS);
    });

    test('if the new owner restarts and forgets imports, nothing is deleted until they are repeated', async () => {
      const fleet = await filled();
      const resume = await pausedMove(fleet, 'abcd', 'copy');
      await fleet.d.redis.save();
      let isRestarted = false;
      async function onProgress({ phase }): Promise<void> {
        if (phase !== 'persist' || isRestarted) return;
        isRestarted = true;
        await fleet.d.process.restart();
        await expect.poll(() => fleet.d.redis.dbsize(), POLLING).toBeLessThan(fleet.moving.length);
      }

      await expect(fleet.move('abcd', { onProgress })).rejects.toThrow(/server d .* restarted/);
      await expect(resume()).rejects.toThrow(/server d .* restarted/);
      await fleet.move('abcd');
      expect(await fleet.values()).toEqual(KEYS);
    });

    test('if the new owner cannot save, nothing is deleted', async () => {
      const fleet = await filled('--save', '3600 1000000');
      rmSync(fleet.d.dir, { recursive: true });
      await expect(fleet.move('abcd')).rejects.toThrow(`BGSAVE failed on ${fleet.d.address}`);
      expect((await Promise.all([...'abc'].map(fleet.keysOn))).flat().length).toBe(KEYS.length);
    });

    test("the copier waits for the new owner's replica", async () => {
      const fleet = await filled('--repl-diskless-sync-delay', '0');
      const { e: replica } = (await startFleet('e')).servers;
      await replica.redis.replicaof(...fleet.d.address.split(':'));
      await expect.poll(() => fleet.d.redis.info('replication'), POLLING).toContain('state=online');

      replica.process.pause();
      const phases = new Set<string>();
      let polls = 0;
      const proxy = await startProxy(fleet.d.address, (reply) => {
        if (phases.has('persist') && reply.includes('master_repl_offset')) polls++;
        return reply;
      });
      const moving = fleet.move('abcd', {
        connect: (address) => connect(address === fleet.d.address ? proxy : address),
        onProgress: ({ phase }) => phases.add(phase),
      });
      await expect.poll(() => polls, POLLING).toBeGreaterThan(5);
      expect(phases).not.toContain('delete');

      replica.process.resume();
      await moving;
      expect(await replica.redis.exists(fleet.moving)).toBe(fleet.moving.length);
    });
  });
});
