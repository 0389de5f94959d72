/** The example `hash-ring/migrate` on servers that have disabled a command. */
import { once } from 'node:events';
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect as connectTcp, createServer } from 'node:net';
import { join } from 'node:path';
import { Ring } from '@dsys/hashring';
import { describeWith, newFolder, REDIS } from '@dsys/machine-kit';
import { expect, onTestFinished, test, vi } from 'vitest';
import { moveTo } from '../hash-ring/migrate/move.ts';
import { acceptLoss, initRing } from '../hash-ring/migrate/setup.ts';
import { run } from './example.ts';
import { connect, epochOf, failure, KEYS, POLLING, startFleet, startServer } from './migrate-fleet.ts';

const SNAPSHOTS = 'save 3600 1000000';
const disable = (command: string) => `rename-command ${command} ""`;

/** Fills a ring that has only server a, and starts server b with these lines in its configuration. */
async function withNewServer(...lines: string[]) {
  const fleet = await startFleet('a');
  await fleet.init('a');
  const client = await fleet.open();
  await Promise.all(KEYS.map((key) => client.run('SET', key, key)));

  const configuration = join(newFolder('configuration-'), 'redis.conf');
  writeFileSync(configuration, lines.join('\n'));
  const b = await startServer('b', ['--include', configuration]);
  fleet.servers.b = b;
  const values = () => Promise.all(KEYS.map((key) => client.run('GET', key)));
  return { ...fleet, b, configuration, values };
}

/** Connects like a copier that does not look for disabled commands, and so begins a move that it cannot finish. */
function connectUnchecked(address: string) {
  return Object.assign(connect(address), { accessControl: undefined });
}

/** Returns the address of a proxy that reports version 6, and hides `redis.acl_check_cmd` from scripts. */
async function asRedis6(address: string): Promise<string> {
  const edit = (data: Buffer, from: RegExp, to: string) =>
    Buffer.from(data.toString('latin1').replace(from, to), 'latin1');
  const proxy = createServer((near) => {
    const far = connectTcp(Number(address.split(':')[1]), '127.0.0.1');
    near.on('data', (data) => far.write(edit(data, /acl_check_cmd/g, 'acl_check_xxx')));
    far.on('data', (data) => near.write(edit(data, /redis_version:\d/g, 'redis_version:6')));
    near.on('error', () => far.destroy()).on('close', () => far.destroy());
    far.on('error', () => near.destroy());
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void proxy.close());
  return `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
}

describeWith([REDIS], 'hash-ring/migrate', () => {
  test.each([
    ...'EVAL EVALSHA HGET HMGET HEXISTS HSET UNLINK DUMP PEXPIRETIME RESTORE SCAN INFO CLIENT COMMAND'
      .split(' ')
      .map((command) => [command, '']),
    ['BGSAVE', SNAPSHOTS],
    ['BGREWRITEAOF', 'appendonly yes'],
  ])('a move to a server without %s is refused before it begins', async (command, setting) => {
    const fleet = await withNewServer(disable(command), setting);
    await expect(fleet.move('ab')).rejects.toMatchObject(
      failure('unsuitable-server', `server b .* disabled ${command}\\b`),
    );
    expect(await epochOf(fleet)).toBe(0);
  });

  test('a move needs neither ROLE nor, without persistence, a command that saves', async () => {
    const fleet = await withNewServer(...['ROLE', 'BGSAVE', 'BGREWRITEAOF'].map(disable));
    expect((await fleet.move('ab')).epoch).toBe(2);
    expect(await fleet.values()).toEqual(KEYS);
  });

  test('a stuck move names the disabled command, and finishes once it is enabled', async () => {
    const fleet = await withNewServer(disable('HEXISTS'));
    await expect(fleet.move('ab', { connect: connectUnchecked })).rejects.toMatchObject(failure('rejected'));
    await expect(fleet.move('ab')).rejects.toMatchObject(failure('unsuitable-server', 'disabled HEXISTS'));
    expect(await epochOf(fleet)).toBe(1);

    writeFileSync(fleet.configuration, '');
    await fleet.b.redis.save();
    await fleet.b.process.restart();
    await expect.poll(() => fleet.b.redis.dbsize(), POLLING).toBe(1);
    await fleet.move('ab');
    expect(await fleet.values()).toEqual(KEYS);
  });

  test('a move that is stuck because a server cannot save finishes with --skip-save', async () => {
    const fleet = await withNewServer('appendonly yes', disable('BGREWRITEAOF'));
    await expect(fleet.move('ab', { connect: connectUnchecked })).rejects.toThrow('--skip-save');
    expect(await epochOf(fleet)).toBe(1);

    const file = join(newFolder('admin-'), 'servers.json');
    writeFileSync(file, JSON.stringify(fleet.ringOf('ab').nodes));
    expect(await run('hash-ring/migrate/admin.ts', 'move', '--servers', file, '--skip-save', 'b')).toContain(
      'epoch 2: the ring is',
    );
    expect((await fleet.move('a', { skipSave: ['b'] })).epoch).toBe(4);
    expect(await fleet.values()).toEqual(KEYS);
  });

  test('without CONFIG, the moved keys survive a crash of their new owner', async () => {
    const fleet = await withNewServer(SNAPSHOTS, disable('CONFIG'));
    const onWarnings = vi.fn();
    await fleet.move('ab', { onWarnings });
    await fleet.b.process.restart();
    await expect.poll(fleet.values, POLLING).toEqual(KEYS);
    expect(onWarnings.mock.calls).toEqual([[[expect.stringMatching(/server b .* hides its snapshot schedule/)]]]);
  });

  test.each([disable('BGSAVE'), 'user default on nopass ~* +@all -bgsave'])(
    'without CONFIG, and with %s, the move warns before it begins',
    async (line) => {
      const fleet = await withNewServer(SNAPSHOTS, disable('CONFIG'), line);
      const seen: unknown[] = [];
      await fleet.move('ab', { onWarnings: async (warnings) => seen.push(await epochOf(fleet), warnings.join()) });
      expect(seen).toEqual([0, expect.stringMatching(/server b .* neither CONFIG nor BGSAVE/)]);
      expect(await fleet.values()).toEqual(KEYS);
    },
  );

  test('without CONFIG, a server whose snapshots fail is refused before the move begins', async () => {
    const fleet = await withNewServer(disable('CONFIG'));
    await fleet.b.redis.dbsize();
    mkdirSync(join(fleet.b.dir, 'dump.rdb'));
    await expect(fleet.move('ab')).rejects.toMatchObject(failure('rejected', 'BGSAVE failed.*--skip-save'));
    expect(await epochOf(fleet)).toBe(0);
  });

  test.each(['init', 'a move', 'a resumed move', 'a repeated move', 'accept-loss'])(
    'without CONFIG, %s names --skip-save before it writes a snapshot',
    async (command) => {
      const fleet = await withNewServer(disable('CONFIG'));
      const cancel = (warnings: readonly string[] = []) => Promise.reject(new Error(`cancelled: ${warnings}`));
      if (command === 'a resumed move') {
        const onProgress = ({ phase }: { phase: string }) => phase === 'copy' && cancel();
        await expect(fleet.move('ab', { skipSave: ['b'], onProgress })).rejects.toThrow('cancelled');
      }
      if (command === 'a repeated move' || command === 'accept-loss') await fleet.move('ab', { skipSave: ['b'] });

      const run = (more: object) => {
        if (command === 'init') return initRing(fleet.ringOf('b'), { connect, ...more });
        return command === 'accept-loss' ? acceptLoss('b', { ...fleet.options, ...more }) : fleet.move('ab', more);
      };
      await expect(run({ onWarnings: cancel })).rejects.toThrow(/cancelled: server b .* deleted keys.*--skip-save/);
      await run({ onWarnings: cancel, skipSave: ['b'] });
      expect(readdirSync(fleet.b.dir)).toEqual([]);
    },
  );

  test('a server without a schedule forgets its snapshot once the file is deleted', async () => {
    const fleet = await withNewServer(disable('CONFIG'));
    await fleet.move('ab', { onWarnings: () => undefined });
    rmSync(join(fleet.b.dir, 'dump.rdb'));
    await fleet.b.process.restart();
    await expect.poll(() => fleet.b.redis.dbsize(), POLLING).toBe(0);
  });

  test('a copier without the right to save is told of --skip-save, and needs none with it', async () => {
    const fleet = await withNewServer(SNAPSHOTS, 'user default on nopass ~* +@all -bgsave -bgrewriteaof -config');
    await expect(fleet.move('ab')).rejects.toThrow(/lacks .*\+bgsave.*--skip-save/s);
    await fleet.move('ab', { skipSave: ['b'] });
    expect(await fleet.values()).toEqual(KEYS);
  });

  test('on Redis 6, init and a move say to upgrade, and not that commands are disabled', async () => {
    const fleet = await withNewServer();
    const old = { id: 'b', address: await asRedis6(fleet.b.address) };
    const upgrade = failure('unsuitable-server', '^server b \\S+ runs Redis 6\\S+; upgrade it to 7.0 or later$');

    await expect(initRing(Ring.of([old]), { connect })).rejects.toMatchObject(upgrade);
    await expect(moveTo(Ring.of([...fleet.ringOf('a').nodes, old]), fleet.options)).rejects.toMatchObject(upgrade);
  });

  test('skipSave writes no snapshot, and refuses an unknown ID', async () => {
    const fleet = await withNewServer(disable('CONFIG'));
    await expect(fleet.move('ab', { skipSave: ['B'] })).rejects.toThrow("names B, but the servers' IDs are a, b");
    await fleet.move('ab', { skipSave: ['b'] });
    expect(readdirSync(fleet.b.dir)).toEqual([]);
  });
});
