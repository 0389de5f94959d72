/** Runs the example `hash-ring/move-stopped`, and the client in the guide "Add or remove a server", with other ports. */
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { libketama } from '@dsys/hashring/compat';
import { describeWith, newFolder, REDIS } from '@dsys/machine-kit';
import { expect, test } from 'vitest';
import { POLLING, startFleet } from './migrate-fleet.ts';
import { compile, declareIntact, EXAMPLES, STOPPED } from './migrate-project.ts';

const GUIDE = readFileSync(join(EXAMPLES, '../apps/docs/guide/add-or-remove-a-server.md'), 'utf8');
const KEYS = Array.from({ length: 1_500 }, (_, i) => `key:${i}`);
const EXPIRES_AT_MS = 4e12;

/** Fills the servers a, b and c with hashes, of which every second one has an expiry. */
async function prepare(edit?: (code: string) => string) {
  const [fleet, project] = [await startFleet(), newFolder('guide-')];
  cpSync(STOPPED, project, { recursive: true });
  const move = await compile(fleet, project, 'move.mjs', edit);

  const redisOf = (ring, key: string) => fleet.servers[ring.owner(key).id]!.redis;
  const [before, after] = [fleet.ringOf('abc'), fleet.ringOf('abcd')];
  const expected = new Map(KEYS.map((key, i) => [key, [key, i % 2 ? EXPIRES_AT_MS : -1]]));
  await Promise.all(KEYS.map((key) => redisOf(before, key).hset(key, 'field', key)));
  await Promise.all(KEYS.map((key, i) => i % 2 && redisOf(before, key).pexpireat(key, EXPIRES_AT_MS)));

  async function expectMovedTo(ring): Promise<void> {
    const keys = [...expected.keys()];
    const read = (key: string) =>
      Promise.all([redisOf(ring, key).hget(key, 'field'), redisOf(ring, key).pexpiretime(key)]);
    expect(await Promise.all(keys.map(read))).toEqual([...expected.values()]);
    expect((await Promise.all([...'abcd'].map(fleet.keysOn))).flat().sort()).toEqual(keys.sort());
  }

  /** Kills a step once it is blocked on its first write to a server, and the new server has a key. */
  async function interrupt(step: string, id: string): Promise<void> {
    const { redis } = fleet.servers[id]!;
    await redis.client('PAUSE', 600_000, 'WRITE');
    const running = move(step);
    await expect.poll(() => redis.info('clients'), POLLING).toContain('blocked_clients:1');
    await expect.poll(() => fleet.keysOn('d'), POLLING).not.toEqual([]);
    running.child.kill('SIGKILL');
    await expect(running).rejects.toThrow();
    await redis.client('KILL', 'TYPE', 'normal');
    await redis.client('UNPAUSE');
  }

  return { fleet, project, move, interrupt, before, after, redisOf, expected, expectMovedTo };
}

describeWith([REDIS], 'the program for stopped writers', () => {
  test('both steps can be interrupted and repeated, and neither runs out of order', async () => {
    const replaceA = (code: string) => code.replace('before.with(', "before.without('a').with(");
    const { fleet, move, interrupt, before, redisOf, expected, expectMovedTo } = await prepare(replaceA);
    const after = fleet.ringOf('bcd');
    await expect(move('clean')).rejects.toThrow('no finished copy');

    await interrupt('copy', 'c');
    await expect(move('clean')).rejects.toThrow('no finished copy');

    // The operator gives up, and a writer deletes a key that has already been copied.
    const [deleted] = await fleet.keysOn('d');
    await redisOf(before, deleted!).del(deleted!);
    expected.delete(deleted!);
    await move('copy');

    const written = (await fleet.keysOn('d'))[0]!;
    await redisOf(after, written).hset(written, 'field', 'after the switch');
    expected.get(written)![0] = 'after the switch';
    await expect(move('copy')).rejects.toThrow('already copied');

    await interrupt('clean', 'b');
    await move('clean');
    await expect(move('copy')).rejects.toThrow(/does not belong on \w in the old ring; if this move is finished/);
    await expectMovedTo(after);
  });

  test('a misplaced key is refused, and a finished copy can be given up and started afresh', async () => {
    const { fleet, project, move, before, after, redisOf, expected, expectMovedTo } = await prepare();
    await fleet.servers.d.redis.set('foreign', 1);
    await expect(move('copy')).rejects.toThrow('foreign does not belong on d');
    expect(await fleet.servers.d.redis.del('foreign')).toBe(1);

    await move('copy');
    const [deleted] = await fleet.keysOn('d');
    await redisOf(before, deleted!).del(deleted!);
    expected.delete(deleted!);
    writeFileSync(join(project, readdirSync(project).find((name) => name.endsWith('.txt'))!), 'copying\n');

    await move('copy');
    await move('clean');
    await expectMovedTo(after);
  });

  test('a server that evicts is refused, and a full one fails the copy with the name of a key', async () => {
    const { fleet, move, after, expectMovedTo } = await prepare();
    const { redis } = fleet.servers.d;
    await redis.config('SET', 'maxmemory', 1, 'maxmemory-policy', 'volatile-lru');
    await expect(move('copy')).rejects.toThrow('Error: d could evict keys');
    await redis.config('SET', 'maxmemory-policy', 'noeviction');
    await expect(move('copy')).rejects.toThrow(/cannot copy key:\d+ from a to d \(OOM/);

    await redis.config('SET', 'maxmemory', '100mb');
    await move('copy');
    await move('clean');
    await expectMovedTo(after);
  });

  test("clean keeps and lists a forgotten writer's changes, and finishes once they are applied", async () => {
    const { fleet, project, move, before, after, redisOf, expected, expectMovedTo } = await prepare();
    const moving = (keys: string[]) => keys.filter((key) => after.owner(key).id === 'd');
    const [changed, prolonged, deleted] = moving(KEYS);
    const [created, counter] = moving(KEYS.map((key) => `new:${key}`));
    const [oldOwner, newOwner] = [(key: string) => redisOf(before, key), fleet.servers.d.redis];
    await oldOwner(counter).set(counter, 10);
    await move('copy');

    await oldOwner(counter).incrby(counter, 5);
    await oldOwner(changed).hset(changed, 'field', 'late');
    await oldOwner(created).hset(created, 'field', 'late');
    await oldOwner(prolonged).pexpireat(prolonged, EXPIRES_AT_MS + 1);
    await oldOwner(deleted).del(deleted);
    await newOwner.incr(counter);

    async function listedByClean(): Promise<string[]> {
      const { stdout, stderr } = await move('clean').catch((error) => error);
      expect(stderr).toContain('Error: a writer still used the old ring; stop it, apply each listed change');
      return stdout.match(/^\S+ was \w+/gm).sort();
    }
    const written = [counter, changed, created, prolonged];
    const lines = written.map((key) => `${key} was written`).sort();
    expect(await listedByClean()).toEqual([...lines, `${deleted} was deleted`].sort());
    expect(await listedByClean()).toEqual(lines);
    await expect(move('copy')).rejects.toThrow('Error: the keys are already copied');

    // The remedy.
    expect(await newOwner.incrby(counter, Number(await oldOwner(counter).get(counter)) - 10)).toBe(16);
    for (const key of [changed, created]) await newOwner.hset(key, await oldOwner(key).hgetall(key));
    await newOwner.pexpireat(prolonged, await oldOwner(prolonged).pexpiretime(prolonged));
    await newOwner.del(deleted);
    for (const key of written) await oldOwner(key).del(key);
    expect((await move('clean')).stdout).toMatch(/done\n$/);

    expect(await newOwner.getdel(counter)).toBe('16');
    expected.get(changed)![0] = 'late';
    expected.get(prolonged)![1] = EXPIRES_AT_MS + 1;
    expected.set(created, ['late', -1]).delete(deleted);
    await expectMovedTo(after);
    expect(readdirSync(project).filter((name) => name.startsWith('move-'))).toEqual([]);
  });

  test('a server that has another URL in the new ring is refused', async () => {
    const moveC = (code: string) => code.replace("before.with({ id: 'd'", "before.without('c').with({ id: 'c'");
    const { move, before, expectMovedTo } = await prepare(moveC);
    await expect(move('copy')).rejects.toThrow(
      /Error: c cannot change its URL; .*the same URL in both rings.*a new ID/,
    );
    await expectMovedTo(before);
  });

  test.each([
    ['a server has another password', 'hunter2', ['--requirepass', 'another'], 'a: ReplyError: WRONGPASS'],
    [
      'a server has disabled AUTH and HELLO',
      'hunter2',
      ['--rename-command', 'AUTH', '', '--rename-command', 'HELLO', ''],
      'a: ReplyError: ERR unknown command',
    ],
    ['a URL is malformed', 'hunter2/#', [], 'Error: a has a malformed URL'],
  ])('if %s, the output names the server, and not the password', async (_, password, flags, reason) => {
    const [fleet, project] = [await startFleet('abcd', ...flags), newFolder('guide-')];
    cpSync(STOPPED, project, { recursive: true });
    const move = await compile(fleet, project, 'move.mjs', (code) => code.replaceAll('redis://', `$&:${password}@`));

    const { code, stdout, stderr } = await move('copy').catch((error) => error);
    expect(stdout + stderr).not.toContain('hunter2');
    expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringContaining(reason) });
  });

  test('if a restart has lost the copies, clean keeps the originals, and recopy keeps newer writes', async () => {
    const { fleet, move, before, after, expected, expectMovedTo } = await prepare();
    await expect(move('recopy')).rejects.toThrow('no finished copy');
    await move('copy');
    const [written] = await fleet.keysOn('d');

    await fleet.servers.d.process.restart();
    await expect(move('clean')).rejects.toThrow(/Error: these servers have restarted since the copy: d; .*run recopy/);
    await expectMovedTo(before);

    await fleet.servers.d.redis.hset(written, 'field', 'after the restart');
    expected.set(written, ['after the restart', -1]);
    expect((await move('recopy')).stdout.match(/^\S+ differs on d/gm)).toEqual([`${written} differs on d`]);

    // A second restart is detected too, but a deletion after the repair is no loss.
    await fleet.servers.d.process.restart();
    await expect(move('clean')).rejects.toThrow('restarted since the copy: d;');
    await fleet.servers.d.redis.hset(written, 'field', 'after the restart');
    await move('recopy');
    const deleted = (await fleet.keysOn('d')).at(-1);
    await fleet.servers.d.redis.del(deleted);
    expected.delete(deleted);
    await move('clean');
    await expectMovedTo(after);
  });

  test.each([
    ['an old owner', 'a', false],
    ['the new owner', 'd', true],
  ])('a key that the service has deleted stays deleted if %s restarts with its data', async (_, id, isRefused) => {
    const { fleet, project, move, after, expected, expectMovedTo } = await prepare();
    await move('copy');
    const [deleted] = await fleet.keysOn('d');
    await fleet.servers.d.redis.del(deleted);
    expected.delete(deleted);

    await fleet.servers[id].redis.save();
    await fleet.servers[id].process.restart();
    if (isRefused) {
      await expect(move('clean')).rejects.toThrow('restarted since the copy: d;');
      await declareIntact(project, fleet.servers.d.redis);
    }
    await move('clean');
    await expectMovedTo(after);
  });

  test('with the edit that its README describes, it changes the dialect', async () => {
    const [, isMoving] = /define `isMoving` as\s+`(.+?)`/.exec(readFileSync(join(STOPPED, 'README.md'), 'utf8'))!;
    const edit = (code: string) =>
      code
        .replace(/const plan = .*\nconst isMoving = .*/, `const isMoving = ${isMoving};`)
        .replace(/export const after = .*/, 'export const after = Ring.of(before.nodes, { dialect: libketama() });')
        .replace('import { Ring }', "import { libketama } from '@dsys/hashring/compat';\n$&");
    const { fleet, move, expectMovedTo } = await prepare(edit);
    await move('copy');
    await move('clean');
    await expectMovedTo(fleet.ringOf('abc', { dialect: libketama() }));
  });
});

describeWith([REDIS], 'the client in the guide', () => {
  test('it prints the same replies before and after a move', async () => {
    const [fleet, project] = [await startFleet(), newFolder('guide-')];
    const [, code] = /imports the example's files\n(.*?)^```/ms.exec(GUIDE)!;
    const folder = join(EXAMPLES, 'hash-ring/migrate').replaceAll('\\', '/');
    writeFileSync(join(project, 'app.ts'), code!.replaceAll('./migrate', folder));
    const app = await compile(fleet, project, 'app.ts');

    await fleet.init('abc');
    expect((await app()).stdout).toBe("1\nAda\n[ 'name', 'Ada' ]\n");
    await fleet.move('cd');
    expect((await app()).stdout).toBe("2\nAda\n[ 'name', 'Ada' ]\n");
  });
});
