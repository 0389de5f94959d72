/** The example `hash-ring/migrate` on servers with memory limits, ACL users, large values, restarts and old layouts. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { Ring } from '@dsys/hashring';
import { describeWith, newFolder, REDIS } from '@dsys/machine-kit';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { describeKey } from '../hash-ring/migrate/layout.ts';
import { moveTo } from '../hash-ring/migrate/move.ts';
import { LAYOUT_KEY } from '../hash-ring/migrate/redis-scripts.ts';
import { RedisStore } from '../hash-ring/migrate/redis-store.ts';
import { run } from './example.ts';
import { connect, epochOf, failure, filled, KEYS, POLLING, pausedMove, startFleet } from './migrate-fleet.ts';

const as = (username: string) => ({
  connect: (address: string) => new RedisStore(address, { username, password: 'secret', timeoutMs: 120_000 }),
});

async function setUser(fleet, ids: string, user: string, rules: string): Promise<void> {
  for (const id of ids) await fleet.servers[id].redis.acl('SETUSER', user, ...rules.split(' '));
}

/** Runs a move, and returns its warnings. */
async function warningsOf(fleet, ids: string, options = {}): Promise<string[]> {
  const all: string[] = [];
  await fleet.move(ids, { ...options, onWarnings: (warnings) => all.push(...warnings) });
  return all;
}

test('a key is quoted as text if it is text, and otherwise byte by byte', () => {
  const keys = [Buffer.from('Zoë "1"'), Buffer.from([0xff, 0x22, 0x61]), Buffer.from('a\nb')];
  expect(keys.map(describeKey)).toEqual(['"Zoë \\"1\\""', '"\\xff\\x22a"', '"a\\x0ab"']);
});

describeWith([REDIS], 'hash-ring/migrate', () => {
  describe('eviction', () => {
    const evict = (server, policy = 'volatile-lru') =>
      server.redis.config('SET', 'maxmemory', '100mb', 'maxmemory-policy', policy);

    test.each([
      ['d', 'volatile-lru'],
      ['d', 'volatile-ttl'],
      ['a', 'volatile-random'],
    ])('server %s with maxmemory and %s stops a move until the policy is changed', async (id, policy) => {
      const fleet = await filled();
      await evict(fleet[id], policy);
      const message = `server ${id} .* ${policy}.*an administrator must run "CONFIG SET maxmemory-policy noeviction`;
      await expect(fleet.move('abcd')).rejects.toMatchObject(failure('unsuitable-server', message));
      expect(await epochOf(fleet)).toBe(0);

      await fleet[id].redis.config('SET', 'maxmemory-policy', 'noeviction');
      await fleet.move('abcd');
      expect(await fleet.values()).toEqual(KEYS);
    });

    test('init accepts a volatile policy, and so does a move without maxmemory', async () => {
      const fleet = await filled('--maxmemory-policy', 'volatile-lru', '--maxmemory', '100mb');
      for (const { redis } of Object.values(fleet.servers)) await redis.config('SET', 'maxmemory', 0);
      expect((await fleet.move('abcd')).epoch).toBe(2);
    });

    test('if the policy changes during a move, nothing is deleted until it is changed back', async () => {
      const fleet = await filled();
      const resume = await pausedMove(fleet, 'abcd', 'copy');
      await evict(fleet.d);
      const copied = await fleet.keysOn('d');
      await expect(fleet.move('abcd')).rejects.toMatchObject(failure('unsuitable-server', 'noeviction'));
      expect(await fleet.keysOn('d')).toEqual(copied);
      await expect(resume()).rejects.toMatchObject(failure('unsuitable-server', 'noeviction'));
      expect((await Promise.all([...'abc'].map(fleet.keysOn))).flat().length).toBe(KEYS.length);

      await fleet.d.redis.config('SET', 'maxmemory-policy', 'noeviction');
      await fleet.move('abcd');
      expect(await fleet.values()).toEqual(KEYS);
    });
  });

  test('a refusal names every server that has the problem', async () => {
    const fleet = await filled();
    await expect(fleet.move('abcd', { ignoreClients: [] })).rejects.toMatchObject(
      failure('plain-client', /^server a .*\nserver b .*\nserver c .*\nfinish deploying/),
    );

    for (const id of 'bd') await fleet[id].redis.config('SET', 'maxmemory-policy', 'allkeys-lru');
    await expect(fleet.move('abcd')).rejects.toMatchObject(failure('unsuitable-server', /^server b .*\nserver d /));
  });

  describe('imports', () => {
    test('overlapping calls on a moving key share one copy, and a failed copy is tried again', async () => {
      const fleet = await filled();
      const resume = await pausedMove(fleet, 'abcd', 'copy');
      const copied = await fleet.keysOn('d');
      const key = fleet.moving.find((each) => !copied.includes(each));
      const { redis } = fleet.servers[fleet.ringOf('abc').owner(key).id];
      const exports = async () => /cmdstat_dump:calls=(\d+)/.exec(await redis.info('commandstats'))?.[1];
      const readMany = () => Promise.allSettled(Array.from({ length: 100 }, () => fleet.client.run('GET', key)));
      await fleet.client.run('GET', copied[0]);
      await redis.config('RESETSTAT');

      await fleet.d.redis.config('SET', 'maxmemory', 1);
      expect((await readMany())[99].reason).toMatchObject(failure('rejected', `key "${key}".*OOM[^;]*; [^;]*$`));
      await fleet.d.redis.config('SET', 'maxmemory', 0);
      await redis.config('RESETSTAT');

      expect((await readMany()).map(({ value }) => value)).toEqual(Array(100).fill(key));
      expect(await exports()).toBe('1');
      await resume();
    });

    describe.each(['proto-max-bulk-len', 'client-query-buffer-limit'])('a value above %s', (limit) => {
      async function stalled() {
        const fleet = await filled('--rdbcompression', 'no');
        const key = fleet.moving.at(-1);
        await fleet.client.run('SET', key, 'x'.repeat(3_000_000));
        await fleet.d.redis.config('SET', limit, '1mb');
        await expect(fleet.move('abcd')).rejects.toThrow(
          new RegExp(`^cannot copy the key "${key}" from server .*${limit}.* 30000\\d\\d bytes.*UNLINK`),
        );
        const expecting = (value) => KEYS.map((each) => (each === key ? value : each));
        return { ...fleet, key, expecting };
      }

      test('is named, and moves once the limit is raised', async () => {
        const fleet = await stalled();
        await fleet.d.redis.config('SET', limit, '100mb');
        await fleet.move('abcd');
        expect(await fleet.values()).toEqual(fleet.expecting('x'.repeat(3_000_000)));
      });

      test('can be given up, so that the move finishes', async () => {
        const fleet = await stalled();
        await fleet.servers[fleet.ringOf('abc').owner(fleet.key).id].redis.unlink(fleet.key);
        await fleet.move('abcd');
        expect(await fleet.values()).toEqual(fleet.expecting(null));
      });
    });

    test('a move to a newer dump format warns before it starts, and can be cancelled then', async () => {
      const fleet = await filled();
      const newer = (address: string) =>
        address === fleet.d.address ? Object.assign(connect(address), { formatOf: () => 999 }) : connect(address);
      const onWarnings = (warnings) => Promise.reject(new Error(warnings[0]));
      await expect(fleet.move('abcd', { connect: newer, onWarnings })).rejects.toThrow(/cannot be reversed: server d/);
      expect(await epochOf(fleet)).toBe(0);

      expect(await warningsOf(fleet, 'ab')).toEqual([]);
      expect(await warningsOf(fleet, 'abd', { connect: newer })).toHaveLength(2);
    });
  });

  describe('scans', () => {
    const MEMBERS = Array.from({ length: 1_000 }, (_, i) => `member:${i}`);
    const FILL = {
      SSCAN: ['SADD', MEMBERS],
      hscan: ['HSET', MEMBERS.flatMap((member) => [member, 1])],
      ZSCAN: ['ZADD', MEMBERS.flatMap((member) => [1, member])],
    };

    /** Fills a key, and returns a function that reads its next page with a client. */
    async function startScan(fleet, command: string, key: string) {
      await fleet.client.run('DEL', key);
      await fleet.client.run(FILL[command][0], key, ...FILL[command][1]);
      const scan = { cursor: '0', seen: new Set<string>(), next, finish };
      async function next(client = fleet.client): Promise<void> {
        const [cursor, elements] = await client.run(command, key, Number(scan.cursor), 'COUNT', 50);
        scan.cursor = cursor;
        for (const element of elements) if (element !== '1') scan.seen.add(element);
      }
      async function finish(): Promise<number> {
        do await next();
        while (scan.cursor !== '0');
        return scan.seen.size;
      }
      await next();
      return scan;
    }

    test.each(Object.keys(FILL))('%s fails if its key moves, and is complete when started again', async (command) => {
      const fleet = await filled();
      const scan = await startScan(fleet, command, fleet.moving[0]);
      const resume = await pausedMove(fleet, 'abcd', 'copy');
      await expect(scan.next()).rejects.toMatchObject(failure('stale-cursor', 'start again with the cursor 0'));
      await resume();
      await expect(scan.next()).rejects.toMatchObject(failure('stale-cursor'));

      scan.cursor = '0';
      scan.seen.clear();
      expect(await scan.finish()).toBe(MEMBERS.length);
    });

    test('a scan continues through a move if its key stays, or has already moved, even in an idle client', async () => {
      const fleet = await filled();
      const idle = await fleet.open();
      const staying = await startScan(
        fleet,
        'SSCAN',
        KEYS.find((key) => !fleet.moving.includes(key)),
      );
      const resume = await pausedMove(fleet, 'abcd', 'copy');
      const moved = await startScan(fleet, 'SSCAN', fleet.moving[0]);
      await staying.next();
      await moved.next(idle);
      await resume();
      expect([await staying.finish(), await moved.finish()]).toEqual([MEMBERS.length, MEMBERS.length]);
    });

    test("before the first move, a cursor is the server's own", async () => {
      const fleet = await filled();
      const [key] = KEYS;
      const { cursor } = await startScan(fleet, 'SSCAN', key);
      const { redis } = fleet.servers[fleet.ringOf('abc').owner(key).id];
      expect(Number(cursor)).toBeLessThan(2 ** 32);
      expect((await redis.sscan(key, cursor))[1]).not.toEqual([]);
      await expect(fleet.client.run('SSCAN', key, 'nonsense')).rejects.toMatchObject(failure('rejected', 'cursor'));
    });
  });

  describe('rights', () => {
    const README = readFileSync(new URL('../hash-ring/migrate/README.md', import.meta.url), 'utf8');
    const rulesOf = (user: string) => new RegExp(`^user ${user} (.*)$`, 'm').exec(README)[1].replace(/>\S+/, '>secret');

    /** A ring whose service and copier have the rules in the README. */
    async function restricted(...flags: string[]) {
      const fleet = await filled(...flags);
      fleet.client.close();
      for (const user of ['app', 'copier']) await setUser(fleet, 'abcd', user, rulesOf(user));
      const client = await fleet.open(as('app'));
      const values = () => Promise.all(KEYS.map((key) => client.run('GET', key)));
      await values();
      return { ...fleet, client, values };
    }

    test.each([
      ['snapshots', ['--save', '3600 1']],
      ['an append-only file', ['--appendonly', 'yes']],
    ])('with %s, the rules in the README suffice for a move, without a warning', async (_, flags) => {
      const fleet = await restricted(...flags);
      const onProgress = ({ phase }) => phase === 'copy' && fleet.values();
      expect(await warningsOf(fleet, 'abcd', { ...as('copier'), onProgress })).toEqual([]);
      expect(await fleet.values()).toEqual(KEYS);
    });

    test.each([
      ['app', 'abcd', '-restore', /user app lacks \+restore on server a .* on server d/s],
      ['app', 'b', '-dump -pexpiretime', /user app lacks \+dump \+pexpiretime on server b/],
      ['app', 'd', '-evalsha -command', /user app lacks \+evalsha \+command\|info on server d/],
      ['app', 'd', '-get', /user app lacks \+get on server d/],
      ['app', 'd', 'resetpass', /user app lacks a password on server d/],
      ['app', 'd', 'off', /user app lacks the flag "on" on server d/],
      ['app', 'd', 'resetkeys ~key:* -restore', /user app lacks ~dsys:layout \+restore on server d/],
      ['app', 'd', 'resetkeys ~dsys:layout', /user app lacks a ~pattern for the key "key:\d+" on server d/],
      ['copier', 'c', '-config', /copier's user lacks \+config\|get on server c/],
      ['copier', 'a', '-bgsave', /copier's user lacks \+bgsave on server a/],
      ['copier', 'd', '-info -scan', /copier's user lacks \+scan \+info on server d/],
      ['copier', 'd', '-eval', /copier's user lacks \+eval on server d/],
      ['copier', 'd', 'resetkeys ~key:*', /copier's user lacks ~dsys:layout ~dsys:layout:sample on server d/],
      ['copier', 'd', 'resetkeys ~dsys:*', /copier's user lacks a ~pattern for the key "key:\d+" on server d/],
    ])('if %s on %s has %s, the move names what is missing, and does not start', async (user, ids, rules, message) => {
      const fleet = await restricted('--save', '3600 1');
      await setUser(fleet, ids, user, rules);
      await expect(fleet.move('abcd', as('copier'))).rejects.toMatchObject(failure('unsuitable-server', message));
      expect(await epochOf(fleet)).toBe(0);

      await setUser(fleet, ids, user, rulesOf(user));
      await fleet.move('abcd', as('copier'));
      expect(await fleet.values()).toEqual(KEYS);
    });

    test("a new server without the service's user is refused, unless each server has its own user", async () => {
      const fleet = await restricted();
      await fleet.d.redis.acl('DELUSER', 'app');
      await expect(fleet.move('abcd')).rejects.toThrow('user app does not exist on server d');

      fleet.client.close();
      for (const id of 'abcd') await setUser(fleet, id, `app-${id}`, rulesOf('app'));
      const idOf = (address: string) => [...'abcd'].find((id) => fleet.servers[id].address === address);
      await fleet.open({ connect: (address) => as(`app-${idOf(address)}`).connect(address) });
      expect(await warningsOf(fleet, 'abcd')).toEqual([]);
    });

    test.each([
      ['the copier may not use ACL', /may not use ACL on server b/, (fleet) => setUser(fleet, 'b', 'copier', '-acl')],
      ['a password differs', /server d .* other passwords/, (fleet) => setUser(fleet, 'd', 'app', 'resetpass >new')],
      [
        'one of two passwords is missing',
        /server d .* other passwords/,
        (fleet) => setUser(fleet, 'abc', 'app', '>next'),
      ],
      [
        'a command that has not run yet is missing',
        /server d .* rules ".*-ttl.*" instead of .*ACL LIST/,
        (fleet) => setUser(fleet, 'd', 'app', '-ttl'),
      ],
      [
        'a pattern that has no keys yet is missing',
        /server d .* rules "~key:\* ~dsys:layout .*" instead of "~\* /,
        (fleet) => setUser(fleet, 'd', 'app', 'resetkeys ~key:* ~dsys:layout'),
      ],
      [
        'a selector is missing',
        /instead of ".*\( ~log:\* -@all \+sort \)"/,
        (fleet) => setUser(fleet, 'abc', 'app', '(~log:* +sort)'),
      ],
      [
        'the service is not connected',
        /no ShardedClient is connected/,
        async (fleet) => {
          fleet.client.close();
          for (const id of 'abc') await fleet[id].redis.client('KILL', 'USER', 'app');
        },
      ],
    ])('if %s, the move warns and continues', async (_, warning, prepare) => {
      const fleet = await restricted();
      await prepare(fleet);
      expect(await warningsOf(fleet, 'abcd', as('copier'))).toEqual([expect.stringMatching(warning)]);
      expect(await epochOf(fleet)).toBe(2);
    });

    test.each([
      ['is absent', undefined],
      ['has only some rights', '+restore'],
      ['has every right but no password', 'on ~* +@all'],
    ])('if the user on a new server %s, the remedy is to copy its line, and that suffices', async (_, rules) => {
      const fleet = await restricted();
      await setUser(fleet, 'abc', 'app', '-lpush -sadd -zadd +keys +sort (~log:* +get)');
      await fleet.d.redis.acl('DELUSER', 'app');
      if (rules) await setUser(fleet, 'd', 'app', rules);
      const { message } = await fleet.move('abcd', as('copier')).catch((error) => error);
      expect(message).toMatch(/on server d [^;]*; copy the whole user: run ACL LIST on server a .*SETUSER app reset/);
      expect(await epochOf(fleet)).toBe(0);

      const line = (await fleet.a.redis.acl('LIST')).find((each) => each.startsWith('user app '));
      await setUser(fleet, 'd', 'app', line.replace('user app', 'reset'));
      expect(await warningsOf(fleet, 'abcd', as('copier'))).toEqual([]);
      expect(await fleet.values()).toEqual(KEYS);
      expect(await fleet.client.run('TTL', fleet.moving[0])).toBe(-1);
    });

    test.each(['>further', 'nopass'])('a new server whose user also has %s gets no warning', async (rule) => {
      const fleet = await restricted();
      await setUser(fleet, 'd', 'app', rule);
      expect(await warningsOf(fleet, 'abcd', as('copier'))).toEqual([]);
    });

    test("a warning does not show the passwords' hashes", async () => {
      const fleet = await restricted();
      await setUser(fleet, 'd', 'app', 'resetpass >new -ttl');
      const [warning] = await warningsOf(fleet, 'abcd', as('copier'));
      expect(warning).toMatch(/other passwords.*, and the rules/);
      expect(warning).not.toMatch(/[0-9a-f]{16}/);
    });

    test("if the copier's user is missing on a server, the error says to create it", async () => {
      const fleet = await restricted();
      await fleet.d.redis.acl('DELUSER', 'copier');
      const message = `${fleet.d.address}: WRONGPASS.*create or enable the user copier .* correct the password`;
      await expect(fleet.move('abcd', as('copier'))).rejects.toMatchObject(failure('unreachable', message));
    });

    test("admin.ts, run as the service's user, says to use the copier's", async () => {
      const fleet = await restricted();
      const file = join(newFolder('admin-'), 'servers.json');
      writeFileSync(file, JSON.stringify(fleet.ringOf('abc').nodes));
      vi.stubEnv('REDIS_USERNAME', 'app').stubEnv('REDIS_PASSWORD', 'secret');
      onTestFinished(() => void vi.unstubAllEnvs());

      const remedy = "run admin.ts as the copier's user";
      await expect(run('hash-ring/migrate/admin.ts', 'init', '--servers', file)).rejects.toThrow(remedy);
      await expect(fleet.move('abcd', as('app'))).rejects.toThrow(remedy);
    });

    test('a client opens without the rights of a move, and names the layout if it may not read that', async () => {
      const fleet = await restricted();
      await setUser(fleet, 'abc', 'app', '-restore');
      expect(await (await fleet.open(as('app'))).run('GET', KEYS[0])).toBe(KEYS[0]);
      await setUser(fleet, 'abc', 'app', 'resetkeys ~key:*');
      await expect(fleet.open(as('app'))).rejects.toThrow('the user needs ~dsys:layout');
    });
  });

  describe('deletion', () => {
    const SNAPSHOTS = ['--save', '3600 1000000'];
    const keyCount = async (fleet) => (await Promise.all([...'abcd'].map(fleet.keysOn))).flat().length;

    async function restart(server): Promise<void> {
      await server.process.restart();
      await expect.poll(() => server.redis.exists(LAYOUT_KEY), POLLING).toBe(1);
    }

    test('if an old owner restarts and has its old copies again, the move fails until they are deleted', async () => {
      const fleet = await filled(...SNAPSHOTS);
      const resume = await pausedMove(fleet, 'abcd', 'delete');
      await restart(fleet.a);
      await expect(resume()).rejects.toThrow(/server a .* restarted, and may have its old copies again/);
      expect(await keyCount(fleet)).toBeGreaterThan(KEYS.length);

      await fleet.move('abcd');
      expect([await keyCount(fleet), await fleet.values()]).toEqual([KEYS.length, KEYS]);
    });

    test('an old owner that restarts in the final epoch, before it has saved that epoch, has no old copies', async () => {
      const fleet = await filled(...SNAPSHOTS);
      let isRestarted = false;
      async function onProgress(): Promise<void> {
        if (isRestarted || !(await fleet.a.redis.hget(LAYOUT_KEY, 'fence')).endsWith('/2/a')) return;
        isRestarted = true;
        await restart(fleet.a);
      }
      await fleet.move('abcd', { onProgress });
      expect([isRestarted, await keyCount(fleet), await fleet.values()]).toEqual([true, KEYS.length, KEYS]);
    });
  });

  describe('layouts that version 0.8.0 stored', () => {
    async function stored(state: 'settled' | 'moving') {
      const fleet = await startFleet('ab');
      const text = readFileSync(new URL('migrate-layouts-0.8.0.json', import.meta.url), 'utf8');
      const records = JSON.parse(text.replace(/ADDRESS_(\w)/g, (_, id) => fleet.servers[id].address))[state];
      for (const id in records) await fleet.servers[id].redis.hset(LAYOUT_KEY, records[id]);
      await fleet.servers.a.redis.mset(KEYS.flatMap((key) => [key, key]));
      const client = await fleet.open();
      return { ...fleet, values: () => Promise.all(KEYS.map((key) => client.run('GET', key))) };
    }

    test('a settled ring serves its keys, and can grow', async () => {
      const fleet = await stored('settled');
      expect(await fleet.values()).toEqual(KEYS);
      await fleet.move('ab');
      expect(await fleet.values()).toEqual(KEYS);
    });

    test('an unfinished move resumes, and honours its marks', async () => {
      const fleet = await stored('moving');
      const [written, deleted] = KEYS.filter((key) => fleet.ringOf('ab').owner(key).id === 'b');
      await fleet.servers.b.redis.hset(LAYOUT_KEY, `:${written}`, 1, `:${deleted}`, 1);
      await fleet.servers.b.redis.set(written, 'newer');

      expect((await fleet.move('ab')).epoch).toBe(2);
      const changes = { [written]: 'newer', [deleted]: null };
      expect(await fleet.values()).toEqual(KEYS.map((key) => (key in changes ? changes[key] : key)));
    });
  });

  test.each([
    ['has another password', ['--requirepass', 'another'], 'WRONGPASS'],
    [
      'has disabled AUTH and HELLO',
      ['--rename-command', 'AUTH', '', '--rename-command', 'HELLO', ''],
      'unknown command',
    ],
  ])('if a server %s, the error and its causes do not contain the password', async (_, flags, reason) => {
    const { a } = (await startFleet('a', ...flags)).servers;
    const store = new RedisStore(a.address, { password: 'hunter2', timeoutMs: 120_000 });
    onTestFinished(() => store.close());

    const error = await store.readLayout().catch((error) => error);
    expect(error).toMatchObject(failure('unreachable', reason));
    expect(inspect(error, { depth: null })).not.toContain('hunter2');
  });

  test.each([
    'redis://:hunter2@ADDRESS',
    'redis:/:hunter2@ADDRESS',
    'app:hunter2@ADDRESS',
    'redis://ADDRESS?password=hunter2',
  ])('the address %s is refused, and not quoted', async (form) => {
    const fleet = await startFleet('a');
    await fleet.init('a');
    const address = form.replace('ADDRESS', fleet.servers.a.address);
    const moveWith = (...servers) => moveTo(Ring.of(servers), fleet.options);

    const errors = [
      await fleet.open({ seeds: [address] }).catch((error) => error),
      await moveWith(...fleet.ringOf('a').nodes, { id: 'b', address }).catch((error) => error),
      await moveWith({ id: 'a', address }).catch((error) => error),
    ];
    for (const error of errors) {
      expect(inspect(error, { depth: null })).not.toContain('hunter2');
      expect(error.message).toContain('a URL');
    }
  });

  test('an address without a port is quoted', () => {
    expect(() => new RedisStore('127.0.0.1')).toThrow('must be host:port, got "127.0.0.1"');
  });

  test('admin.ts reads a list with a byte order mark, and names a file that is not JSON', async () => {
    const fleet = await startFleet('a');
    const file = join(newFolder('admin-'), 'servers.json');
    writeFileSync(file, `\ufeff${JSON.stringify(fleet.ringOf('a').nodes)}\r\n`);
    expect(await run('hash-ring/migrate/admin.ts', 'init', '--servers', file)).toContain('epoch 0: the ring is');
    writeFileSync(file, '[{ id: "a" }]');
    await expect(run('hash-ring/migrate/admin.ts', 'init', '--servers', file)).rejects.toThrow('json is not JSON');
  });

  test('admin.ts refuses a misspelt field before it records a ring', async () => {
    const { a } = (await startFleet('a')).servers;
    const file = join(newFolder('admin-'), 'servers.json');
    writeFileSync(file, JSON.stringify([{ id: 'a', address: a.address, wieght: 2 }]));
    await expect(run('hash-ring/migrate/admin.ts', 'init', '--servers', file)).rejects.toThrow(
      'server a has the unknown field "wieght"',
    );
    expect(await a.redis.exists(LAYOUT_KEY)).toBe(0);
  });
});
