import { mkdtempDisposableSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LINUX, testWith } from '@dsys/machine-kit';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { type Holder, type Liveness, listenerLiveness, parseHolder, processLiveness } from '../src/file/holder.ts';
import { acquireLock } from '../src/file/lock.ts';
import { nodeFiles } from '../src/file/node-files.ts';
import { openLog } from '../src/file/open.ts';
import { listenAsOwner, probeOwner, socketName } from '../src/file/owner-liveness.ts';
import { CrashFiles } from './crash-files.ts';

const { path: root, remove } = mkdtempDisposableSync(join(tmpdir(), 'dsys-lock-'));
afterAll(remove);

const own: Holder = { token: '0'.repeat(16), pid: 10, bootId: 'boot', started: '500', namespace: 'pid:[1]' };
const ticks = new Map([
  [10, '500'],
  [11, '700'],
]);
const startOf = (pid: number): string | null => ticks.get(pid) ?? null;

test.each<[string, Partial<Holder>, Liveness]>([
  ['a running process is alive', { pid: 11, started: '700' }, 'alive'],
  ['an exited process is dead', { pid: 12, started: '700' }, 'dead'],
  ['a process whose pid was reused is dead', { pid: 11, started: '600' }, 'dead'],
  [
    'a process from an earlier boot is dead, even if its pid is in use',
    { pid: 11, started: '700', bootId: 'before' },
    'dead',
  ],
  ['a process in another pid namespace is unknown', { pid: 12, namespace: 'pid:[2]' }, 'unknown'],
  ['a process without a start time is alive while its pid exists', { pid: 11, started: '' }, 'alive'],
])('%s', (_name, holder, life) => {
  expect(processLiveness({ ...own, ...holder }, own, startOf)).toBe(life);
});

const LISTED = `0000: 00000002 00000000 00010000 0001 01 4711 /log/lock-${'a'.repeat(16)}.tmp\n`;

test.each<[string, Partial<Holder>, Record<number, string>, Liveness]>([
  ['a running process whose socket is listed is alive', {}, { 11: LISTED }, 'alive'],
  ['a running process that has closed its socket is dead', {}, { 11: '' }, 'dead'],
  ['an invisible process is left to the socket check', { namespace: 'pid:[2]' }, { 10: '', 11: LISTED }, 'dead'],
  ['an invisible process in the same network namespace is alive', { namespace: 'pid:[2]' }, { 10: LISTED }, 'alive'],
  ['without a socket list, a running process is unknown', {}, {}, 'unknown'],
  ['without a socket list, an ended process is dead', { pid: 12 }, {}, 'dead'],
  ['without a socket list, a worker thread is left to the socket check', { isWorker: true }, {}, 'dead'],
  ['without a socket list, this process is left to the socket check', { pid: 10, started: '500' }, {}, 'dead'],
])('process check: %s', (_name, fields, sockets, life) => {
  const holder = { ...own, token: 'a'.repeat(16), pid: 11, started: '700', listens: true, ...fields };
  expect(listenerLiveness(holder, own, startOf, (pid) => sockets[pid] ?? null)).toBe(life);
});

test('a dead holder’s lock is taken over by exactly one of many', async () => {
  const folder = mkdtempSync(join(root, 'race-'));
  writeFileSync(join(folder, 'lock'), JSON.stringify({ ...own, pid: 999_999_999 }));
  const outcomes = await Promise.allSettled(
    Array.from({ length: 8 }, () => acquireLock(nodeFiles, folder, { takeOver: false })),
  );
  const won = outcomes.filter(({ status }) => status === 'fulfilled');
  expect(won.length).toBe(1);
  for (const outcome of outcomes)
    if (outcome.status === 'rejected') expect(outcome.reason).toMatchObject({ code: 'log-in-use' });
  const [winner] = won as PromiseFulfilledResult<{ release(): Promise<void> }>[];
  await winner!.value.release();
  expect(readdirSync(folder)).toEqual([]);
});

testWith([LINUX], 'a lock of an earlier release in another container is taken over only on request', async () => {
  const folder = mkdtempSync(join(root, 'container-'));
  const first = await acquireLock(nodeFiles, folder, { takeOver: false });
  const { listens, ...holder } = parseHolder(readFileSync(join(folder, 'lock'), 'utf8'))!;
  expect(listens).toBe(true);
  writeFileSync(join(folder, 'lock'), JSON.stringify({ ...holder, token: 'f'.repeat(16), namespace: 'pid:[2]' }));
  await expect(acquireLock(nodeFiles, folder, { takeOver: false })).rejects.toThrow('remove that file');
  const second = await acquireLock(nodeFiles, folder, { takeOver: true });
  await first.release(); // no longer its own
  expect(readdirSync(folder)).toContain('lock');
  await second.release();
  expect(readdirSync(folder)).toEqual([]);
});

testWith(
  [LINUX],
  'a holder with a dead socket is dead even if its process runs, as with a worker thread or a container',
  async () => {
    const folder = mkdtempSync(join(root, 'thread-'));
    const first = await acquireLock(nodeFiles, folder, { takeOver: false });
    const left = readFileSync(join(folder, 'lock'));
    await expect(acquireLock(nodeFiles, folder, { takeOver: true })).rejects.toMatchObject({ code: 'log-in-use' });
    await first.release();
    writeFileSync(join(folder, 'lock'), left);
    await (await acquireLock(nodeFiles, folder, { takeOver: false })).release();
  },
);

test('concurrent acquires and releases never give the lock to two holders', { tags: 'extended' }, async () => {
  const folder = mkdtempSync(join(root, 'many-'));
  let [holders, turns] = [0, 0];
  const contender = async (acquire: typeof acquireLock): Promise<void> => {
    while (turns < 40) {
      const lock = await acquire(nodeFiles, folder, { takeOver: false }).catch((error) => {
        if (error.code !== 'log-in-use') throw error;
        return null;
      });
      if (lock === null) continue;
      expect(++holders).toBe(1);
      turns++;
      await new Promise((resolve) => setImmediate(resolve));
      holders--;
      await lock.release();
    }
  };
  await Promise.all(Array.from({ length: 6 }, () => contender(acquireLock)));
  expect(readdirSync(folder)).toEqual([]);
});

testWith([LINUX], 'an owner removes dead sockets and keeps live ones', async () => {
  const folder = mkdtempSync(join(root, 'litter-'));
  const contender = await listenAsOwner(folder, 'a'.repeat(16));
  writeFileSync(join(folder, socketName('b'.repeat(16))), '');
  const lock = await acquireLock(nodeFiles, folder, { takeOver: false });
  expect(await probeOwner(folder, 'a'.repeat(16))).toBe('alive'); // Otherwise a live process could be mistaken for dead, allowing two owners.
  expect(readdirSync(folder)).not.toContain(socketName('b'.repeat(16)));
  await contender!.end();
  expect(await probeOwner(folder, 'a'.repeat(16))).toBe('dead');
  await lock.release();
  expect(readdirSync(folder)).toEqual([]);
});

test('a power failure at any step leaves a complete lock file or none (G1)', async () => {
  for (let cutAt = 0; ; cutAt++) {
    const files = new CrashFiles();
    await files.makeFolder('/log');
    files.cutAt = cutAt;
    const done = await acquireLock(files, '/log', { takeOver: false }).then(
      () => true,
      () => false,
    );
    const after = files.crash(() => false); // all names were written back, and no bytes that were not synced
    if (after.paths.includes('/log/lock'))
      expect(parseHolder(Buffer.from(after.bytesOf('/log/lock')).toString()), `cut at ${cutAt}`).not.toBeNull();
    if (done) break;
  }
});

test.each([
  ['an empty lock', ''],
  ['a lock full of zeros', '\0'.repeat(180)],
])(
  '%s, which the first release leaves after a power failure, is taken over by exactly one contender',
  async (_name, text) => {
    const folder = mkdtempSync(join(root, 'empty-'));
    writeFileSync(join(folder, 'lock'), text);
    const outcomes = await Promise.allSettled(
      Array.from({ length: 8 }, () => acquireLock(nodeFiles, folder, { takeOver: false })),
    );
    expect(outcomes.filter(({ status }) => status === 'fulfilled').length).toBe(1);
  },
);

test('an invalid lock file is left in place and reported', async () => {
  const folder = mkdtempSync(join(root, 'strange-'));
  writeFileSync(join(folder, 'lock'), 'mine!');
  await expect(acquireLock(nodeFiles, folder, { takeOver: true })).rejects.toMatchObject({
    code: 'log-in-use',
    message: expect.stringContaining('remove it'),
  });
});

test('a log opens directly after it was abandoned', async () => {
  for (let i = 0; i < 5; i++) {
    const log = await openLog(join(root, 'abandoned'), { segmentBytes: 1 << 20 });
    expect(log.boot).toBe(i + 1);
    await log.close({ abandon: i < 4 });
  }
});

test('the next owner waits for an expected release, and is refused if it does not come', async () => {
  const folder = mkdtempSync(join(root, 'closing-'));
  const acquire = () => acquireLock(nodeFiles, folder, { takeOver: false });
  const timers = vi.spyOn(globalThis, 'setTimeout');
  onTestFinished(() => timers.mockRestore());
  /** Returns the callback of the timeout, once it is set. */
  function untilWaiting() {
    timers.mockClear();
    return vi.waitUntil(() => timers.mock.calls.find(([, ms]) => ms === 5_000)?.[0], 60_000);
  }
  const lock = await acquire();
  let finishWrite = () => {};
  lock.expectRelease!(new Promise<void>((resolve) => (finishWrite = resolve)).then(lock.release));

  const refused = acquire();
  const timeOut = await untilWaiting();
  timeOut();
  await expect(refused).rejects.toMatchObject({ code: 'log-in-use' });

  const next = acquire();
  await untilWaiting();
  finishWrite();
  await (await next).release();
  expect(readdirSync(folder)).not.toContain('lock');
});

test.each(['EPERM', 'ENOTSUP'])(
  '%s from a file system without hard links gets a remedy, and keeps its code',
  async (code) => {
    const folder = mkdtempSync(join(root, 'no-links-'));
    const files = { ...nodeFiles, link: () => Promise.reject(Object.assign(new Error(code), { code })) };
    await expect(acquireLock(files, folder, { takeOver: false })).rejects.toMatchObject({
      code,
      message: expect.stringMatching(/hard link.*Use a directory on a local disk/),
    });
    expect(readdirSync(folder)).toEqual([]);
  },
);
