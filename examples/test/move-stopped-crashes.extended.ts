/** Crashes servers between the steps of the example `hash-ring/move-stopped`, and does what its messages say. */
import { copyFileSync, cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describeWith, newFolder, REDIS } from '@dsys/machine-kit';
import { describe, expect, test } from 'vitest';
import { KEYS, startFleet, startServer } from './migrate-fleet.ts';
import { compile, declareIntact, STOPPED, stateFileOf } from './migrate-project.ts';

type Setup = Awaited<ReturnType<typeof copied>>;
/** A missed writer's changes, each as a Redis command without its key. */
type Changes = Map<string, [command: string, ...args: string[]]>;

/**
 * Replaces server c with d, so c is only an old owner, d only a new one, and a and b are both. Every moving key is copied
 * with the value 10. The old owners' snapshots lack half of these keys, and have the value 1 for the others.
 */
async function copied() {
  const [fleet, project] = [await startFleet(), newFolder('move-')];
  cpSync(STOPPED, project, { recursive: true });
  const replaceC = (code: string) => code.replace('before.with(', "before.without('c').with(");
  const move = await compile(fleet, project, 'move.mjs', replaceC);

  const [before, after] = [fleet.ringOf('abc'), fleet.ringOf('abd')];
  const oldOwner = (key: string) => fleet.servers[before.owner(key).id].redis;
  const newOwner = (key: string) => fleet.servers[after.owner(key).id].redis;
  const routeOf = (key: string) => before.owner(key).id + after.owner(key).id;
  const keys = KEYS.filter((key) => oldOwner(key) !== newOwner(key));

  await Promise.all(keys.map((key, i) => i % 2 && oldOwner(key).set(key, 1)));
  for (const id of 'abc') await fleet.servers[id].redis.save();
  await Promise.all(keys.map((key) => oldOwner(key).set(key, 10)));
  await move('copy');

  async function crash(ids: string): Promise<void> {
    for (const id of ids) await fleet.servers[id].process.restart();
  }

  /** Returns the keys that any of the servers has. No key may be on two of them. */
  async function contentsOf(...servers): Promise<Record<string, string>> {
    const contents = {};
    for (const { redis } of servers) {
      for (const key of await redis.keys('*')) {
        expect(contents).not.toHaveProperty([key]);
        contents[key] = await redis.get(key);
      }
    }
    return contents;
  }

  return { ...fleet, project, move, keys, oldOwner, newOwner, routeOf, crash, contentsOf };
}

/** Sets, increments, deletes and creates a key for each pair of an old and a new owner. */
async function writeWithOldRing({ keys, oldOwner, routeOf }: Setup): Promise<Changes> {
  const changes: Changes = new Map();
  for (const route of new Set(keys.map(routeOf))) {
    const [set, incremented, deleted] = keys.filter((key) => routeOf(key) === route);
    const created = KEYS.map((key) => `new:${key}`).find((key) => routeOf(key) === route)!;
    changes.set(set, ['SET', 'late']).set(incremented, ['INCRBY', '5']).set(deleted, ['DEL']);
    changes.set(created, ['SET', 'created']);
  }

  for (const [key, [command, ...args]] of changes) await oldOwner(key).call(command, key, ...args);
  return changes;
}

/** Returns the newest value that a server has for each moving key, and leaves out the keys that the writer deleted. */
async function survivingWrites({ keys, oldOwner, newOwner }: Setup, changes: Changes) {
  const writes: Record<string, string> = {};
  for (const key of new Set([...keys, ...changes.keys()])) {
    const [original, copy] = [await oldOwner(key).get(key), await newOwner(key).get(key)];
    const value = changes.has(key) ? original : (copy ?? original);
    if (value !== null) writes[key] = value;
  }
  return writes;
}

/**
 * Runs `clean` until it succeeds, and follows each message. `known` has the changes that the operator knows the writer
 * made. Returns the errors, the listed keys, and the contents of the backups.
 */
async function followMessages(setup: Setup, known: Changes) {
  const { servers, move, oldOwner, newOwner, contentsOf } = setup;
  const outcome = { errors: '', listed: new Set<string>(), backups: {} };

  for (let round = 0; round < 3; round++) {
    const { code, stdout, stderr } = await move('clean').catch((error) => error);
    if (code === undefined) return outcome;
    outcome.errors += stderr;
    if (stderr.includes('run recopy')) await move('recopy');

    for (const id of /back up (.*?) to a new file, let the new owners save/.exec(stderr)?.[1].split(', ') ?? []) {
      Object.assign(outcome.backups, await contentsOf(await restoredBackupOf(servers[id])));
    }

    for (const [, key, finding] of stdout.matchAll(/^(\S+) (was written|was deleted|is left|is missing) on/gm)) {
      outcome.listed.add(key);
      if (known.has(key)) {
        const [command, ...args] = known.get(key)!;
        await newOwner(key).call(command, key, ...args);
      } else if (finding === 'was written') {
        await newOwner(key).set(key, await oldOwner(key).get(key));
      } else if (finding === 'was deleted') {
        await newOwner(key).del(key);
      }
      await oldOwner(key).del(key);
    }
  }
  throw new Error(`clean still fails: ${outcome.errors}`);
}

async function restoredBackupOf({ id, dir, redis }) {
  const folder = newFolder('backup-');
  await redis.save();
  copyFileSync(join(dir, 'dump.rdb'), join(folder, 'dump.rdb'));
  return startServer(id, ['--dir', folder]);
}

const CRASHES = [
  ['an old owner', 'c'],
  ['a new owner', 'd'],
  ['an old and a new owner', 'cd'],
  ['a server that is both an old and a new owner', 'a'],
];

describeWith([REDIS], 'the program for stopped writers', () => {
  describe.each(CRASHES)('after a crash of %s', (_, ids) => {
    const everything = ({ servers, contentsOf }: Setup) => contentsOf(...Object.values(servers));

    test('its advice keeps every surviving write, and blames no writer', async () => {
      const setup = await copied();
      await setup.crash(ids);
      const writes = await survivingWrites(setup, new Map());

      const { errors } = await followMessages(setup, new Map());
      expect(await everything(setup)).toEqual(writes);
      expect(errors).toContain(`restarted since the copy: ${[...ids].join(', ')};`);
      expect(errors).not.toContain('a writer still used');
      expect(readdirSync(setup.project).filter((name) => name.startsWith('move-'))).toEqual([]);
    });

    test("its advice applies a missed writer's known changes once", async () => {
      const setup = await copied();
      await setup.crash(ids);
      const changes = await writeWithOldRing(setup);
      const writes = await survivingWrites(setup, changes);

      // If only the old owner has crashed, the copy has the counter's earlier increments.
      for (const [key, [command]] of changes) {
        if (command === 'INCRBY' && (await setup.newOwner(key).exists(key))) writes[key] = '15';
      }
      const { errors } = await followMessages(setup, changes);
      expect(await everything(setup)).toEqual(writes);
      expect(errors).toContain('a writer still used the old ring');
    });

    test("its advice keeps a missed writer's unknown changes, at least in a backup", async () => {
      const setup = await copied();
      await setup.crash(ids);
      const changes = await writeWithOldRing(setup);
      const writes = await survivingWrites(setup, changes);

      const { listed, backups } = await followMessages(setup, new Map());
      const contents = await everything(setup);
      for (const [key, value] of Object.entries(writes)) {
        expect(changes.has(key) ? [contents[key], backups[key]] : [contents[key]], key).toContain(value);
      }
      const undeleted = Object.keys(contents).filter((key) => !(key in writes));
      expect([...listed]).toEqual(expect.arrayContaining(undeleted));
    });
  });

  test('if a new owner restarts with the copies of an earlier attempt, recopy lists those that are outdated', async () => {
    const { servers, project, move, keys, oldOwner, routeOf, crash } = await copied();
    const [changed, prolonged] = keys.filter((key) => routeOf(key) === 'cd');
    await servers.d.redis.save();
    await oldOwner(changed).set(changed, 11);
    await oldOwner(prolonged).pexpireat(prolonged, 4e12);
    writeFileSync(stateFileOf(project, '.txt'), 'copying');
    await move('copy');
    await crash('d');

    await expect(move('clean')).rejects.toThrow('the copies on d may be lost or outdated');
    const { stdout } = await move('recopy');
    expect(stdout.match(/^\S+(?= differs on d.*back up c to a new file before you run clean)/gm).sort()).toEqual(
      [changed, prolonged].sort(),
    );
  });

  test('if an old owner has crashed, a repeated copy asks for a backup before it discards the earlier copies', async () => {
    const { servers, project, move, crash, contentsOf } = await copied();
    const copies = await contentsOf(servers.d);
    writeFileSync(stateFileOf(project, '.txt'), 'copying'); // As if the crash had interrupted the last page.
    await crash('c');

    await expect(move('copy')).rejects.toThrow(/since the copy: c; .*back up the new owners, delete move-\S+\.runs/);
    expect(await contentsOf(servers.d)).toEqual(copies);
    rmSync(stateFileOf(project, '.runs'));
    await move('copy');
    await move('clean');
  });

  test('if an old owner has older data, recopy does not advise merging it into intact copies', async () => {
    const { servers, move, crash } = await copied();
    await servers.d.redis.save();
    await crash('cd');
    expect((await move('recopy')).stdout).not.toContain('merge');
  });

  test('recopy lists a lost key whose original has changed', async () => {
    const { move, keys, oldOwner, routeOf, crash } = await copied();
    const key = keys.find((each) => routeOf(each) === 'cd')!;
    await oldOwner(key).incr(key);
    await crash('d');
    const { stdout } = await move('recopy');
    expect(stdout.match(/^\S+(?= had changed on c.*stop any writer)/gm)).toEqual([key]);
  });

  test('if a new owner has crashed before the switch, a repeated copy asks for recopy first', async () => {
    const { servers, move, crash, contentsOf } = await copied();
    const copies = await contentsOf(servers.d);
    await crash('d');

    await expect(move('copy')).rejects.toThrow(/the copies on d may be lost or outdated; .*run recopy/);
    await move('recopy');
    expect(await contentsOf(servers.d)).toEqual(copies);
    await expect(move('copy')).rejects.toThrow('switch to the new ring');
  });

  test('declaring a server intact covers neither another server nor its next restart', async () => {
    const { servers, project, move, crash } = await copied();
    await servers.d.redis.save();
    await crash('ad');
    await expect(move('clean')).rejects.toThrow('since the copy: a, d; the copies on a, d may');

    await declareIntact(project, servers.d.redis);
    await expect(move('clean')).rejects.toThrow('the copies on a may');
    await crash('d');
    await expect(move('clean')).rejects.toThrow('the copies on a, d may');
  });

  test('without the file of run IDs, every server counts as restarted, and the move can finish', async () => {
    const setup = await copied();
    await setup.crash('cd');
    rmSync(stateFileOf(setup.project, '.runs'));
    const writes = await survivingWrites(setup, new Map());

    const { errors } = await followMessages(setup, new Map());
    expect(await setup.contentsOf(...Object.values(setup.servers))).toEqual(writes);
    expect(errors).toContain('.runs is missing, so these servers may have restarted since the copy: a, b, c, d;');
  });

  test('copy writes its state files in the format of 0.11.9', async () => {
    const { project } = await copied();
    const textOf = (extension: string) => readFileSync(stateFileOf(project, extension), 'utf8');
    expect(textOf('.txt')).toBe('copied');
    expect(textOf('.runs')).toMatch(/^(\w{40}\n){3}\w{40}$/);
    expect(textOf('.jsonl')).toMatch(/^\[{"id":"a","hex":"\w+","digest":"\w{40}","expiresAt":-1},/);
  });

  test('if a new owner refuses a copy, the error does not advise deleting the key', async () => {
    const { servers, move, crash } = await copied();
    await crash('d');
    await servers.d.redis.config('SET', 'maxmemory', 1);
    const { stderr } = await move('recopy').catch((error) => error);
    expect(stderr).toMatch(/cannot copy key:\d+ from \w to d \(OOM/);
    expect(stderr).not.toContain('delete');
  });
});
