/** An open log waits while its directory is missing or no file descriptor is free. */
import { mkdirSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { newFolder, POSIX, testWith } from '@dsys/machine-kit';
import { expect, onTestFinished, test, vi } from 'vitest';
import { DirectoryMonitor } from '../src/file/directory-monitor.ts';
import type { FileLog } from '../src/file/log.ts';
import { nodeFiles } from '../src/file/node-files.ts';
import { openLogOn } from '../src/file/open.ts';
import { systemError, TestMachine } from './crash-files.ts';
import { open, record, reopen, tick, turn } from './crashing.ts';

/** The path under which the log reports `/log`. On Windows, it has a drive. */
const FOLDER = resolve('/log');

async function opened() {
  const machine = new TestMachine();
  const log = await open(machine.files, machine);
  const changes: unknown[] = [];
  log.onDirectoryChange(() => changes.push(log.status().missingDirectory));
  await log.append([record(1)]);
  await tick(machine);
  return { machine, files: machine.files, log, changes };
}

/** Appends records that each need a new segment, except for the first in a log. */
async function fill(log: FileLog, count: number): Promise<void> {
  for (let i = 0; i < count; i++) await log.append([record(i, 9_000)]);
}

const snapshot = async (log: FileLog) => (await log.snapshots.create('state')).finish();
const keepsAlive = (machine: TestMachine) => [...machine.timers.values()].includes(true);

test('a failed check does not end a suspension', async () => {
  const { machine, files, changes } = await opened();
  files.moveAway();
  await tick(machine, 2);
  files.failing.set('stat', systemError('EIO'));
  await tick(machine, 2);
  expect(changes).toEqual([FOLDER]);
});

test.each([false, true])('a moved log writes nothing until its files return (copy: %s)', async (leavesCopy) => {
  const { machine, files, log, changes } = await opened();
  const moveBack = files.moveAway({ leavesCopy });
  files.calls.length = 0;
  const taken = snapshot(log);
  await tick(machine, 2);
  const appended = log.append([record(2)]);
  await tick(machine, 3);
  expect(log.status()).toMatchObject({ state: 'open', missingDirectory: FOLDER, durablePosition: 1 });
  expect(files.calls).toEqual([]);

  moveBack();
  await tick(machine, 2);
  expect(changes).toEqual([FOLDER, undefined]);
  await Promise.all([taken, appended]);
  expect((await reopen(files.kill())).records.size).toBe(2);
});

test('close() does not wait for a missing directory, and leaves no timer', async () => {
  const { machine, files, log } = await opened();
  files.moveAway();
  await tick(machine, 2);
  const pending = [log.append([record(2)]), log.compact(2, []), snapshot(log)].map((call) =>
    call.catch(({ code }) => code),
  );
  await turn();
  await log.close();
  expect(await Promise.all(pending)).toEqual(['log-closed', 'log-closed', 'log-closed']);
  expect(machine.timers.size).toBe(0);
});

test('a rollover during a deletion waits, and only pending records keep the process alive', async () => {
  const { machine, files, log } = await opened();
  for (const path of files.paths.filter((path) => path.includes('spare'))) await files.remove(path);
  await fill(log, 2);
  await turn();
  files.moveAway();
  await tick(machine, 3);
  expect(log.status()).toMatchObject({ state: 'open', missingDirectory: FOLDER });
  expect(keepsAlive(machine)).toBe(false);

  void log.append([record(2)]);
  await tick(machine);
  expect(keepsAlive(machine)).toBe(true);
});

test('brief renames, failing checks and recycled segments raise no alarm', async () => {
  const { machine, files, log, changes } = await opened();
  for (let i = 0; i < 4; i++) {
    const moveBack = files.moveAway();
    await tick(machine);
    expect(changes).toEqual([]);
    moveBack();
    await fill(log, 2);
    await log.compact(log.status().nextPosition, []);
    await tick(machine);
  }
  files.failing.set('stat', systemError('EACCES'));
  await tick(machine, 3);
  expect(changes).toEqual([]);
});

test('a check is repeated if its segment has been recycled meanwhile', async () => {
  const machine = new TestMachine();
  const monitor = new DirectoryMonitor(machine, '/log');
  const file = await machine.files.open('/log/new', 'create');
  let segment = { name: 'recycled', file };
  monitor.start(() => segment as never);
  const finding = monitor.check();
  segment = { name: 'new', file };
  expect(await finding).toBe('present');
});

testWith([POSIX], 'a log stays in its directory if a symbolic link or the working directory changes', async () => {
  const root = newFolder('dsys-linked-');
  const link = join(root, 'current');
  for (const name of ['first', 'second']) mkdirSync(join(root, name));
  symlinkSync('first', link);
  const after = (_ms: number, callback: () => void, isCallWaiting: boolean) => {
    if (isCallWaiting) throw new Error('a call has to wait');
    const immediate = setImmediate(callback);
    return () => clearImmediate(immediate);
  };
  const machine = Object.assign(new TestMachine(nodeFiles as never), { after });
  const log = await openLogOn(machine, relative('.', link), { segmentBytes: 16384 });
  onTestFinished(() => log.close());

  rmSync(link);
  symlinkSync('second', link);
  const cwd = vi.spyOn(process, 'cwd').mockReturnValue(link);
  onTestFinished(() => cwd.mockRestore());
  await snapshot(log);
  await fill(log, 3);
  expect(log.status()).not.toHaveProperty('missingDirectory');
  expect(readdirSync(link)).toEqual([]);
});

test.each([
  ['open', 'EMFILE'],
  ['open', 'ENFILE'],
  ['syncFolder', 'EMFILE'],
])('if %s fails with %s, segments and snapshots wait, and then resume', async (call, code) => {
  const { machine, files, log } = await opened();
  files.failing.set(call, systemError(code));
  const done = Promise.all([fill(log, 4), snapshot(log)]);
  await tick(machine, 3);
  expect(log.status()).toMatchObject({ state: 'open', outOfDescriptors: true });

  files.failing.clear();
  await tick(machine);
  await done;
  expect(log.status()).not.toHaveProperty('outOfDescriptors');
  expect(
    (
      await reopen(
        files.crash(
          () => false,
          () => false,
        ),
      )
    ).records.size,
  ).toBe(5);
});

test('a failed sync of the directory is fatal', async () => {
  const { files, log } = await opened();
  files.failing.set('syncFolder', systemError('EIO'));
  fill(log, 4).catch(() => undefined);
  await turn();
  expect(log.status().state).toBe('failed');
});

test('a deleted folder of snapshots is recreated durably, but never in a copy of the directory', async () => {
  const { machine, files, log, changes } = await opened();
  const [made, synced] = [vi.spyOn(files, 'makeFolder'), vi.spyOn(files, 'syncFolder')];
  files.folders.delete('/log/snapshots');
  await tick(machine);
  const moveBack = files.moveAway({ leavesCopy: true });
  await tick(machine, 3);
  expect(made).not.toHaveBeenCalled();

  made.mockRejectedValueOnce(systemError('ENOSPC'));
  moveBack();
  await tick(machine, 4);
  expect(made).toHaveBeenLastCalledWith(join(FOLDER, 'snapshots'), { recursive: false });
  expect(synced).toHaveBeenLastCalledWith(FOLDER);
  expect([log.status().snapshotLosses, changes]).toEqual([1, [FOLDER, undefined, undefined]]);
  expect(await snapshot(log)).toMatchObject({ name: 'state' });
});

test.each(['written', 'found at the start'])('a deleted snapshot that was %s counts as one loss', async (how) => {
  let { machine, files, log } = await opened();
  await snapshot(log);
  if (how !== 'written') {
    await log.close();
    log = await open(files, machine);
  }
  const onChange = vi.fn();
  log.onDirectoryChange(onChange);

  await files.remove('/log/snapshots/state.snap');
  const losses = [];
  for (let i = 0; i < 5; i++) {
    await tick(machine);
    losses.push(log.status().snapshotLosses);
  }
  expect([losses, onChange.mock.calls.length]).toEqual([[undefined, 1, 1, 1, 1], 1]);
  expect(await snapshot(log)).toMatchObject({ name: 'state' });
});

test('snapshots that the owner replaces during every check count as no loss', async () => {
  const { machine, files, log } = await opened();
  let latest = 0;
  await (await log.snapshots.create('state-0')).finish();

  const identityOf = files.identityOf.bind(files);
  files.identityOf = async (path) => {
    if (path.endsWith('.snap')) {
      await (await log.snapshots.create(`state-${++latest}`)).finish();
      await log.snapshots.remove(`state-${latest - 1}`);
    }
    return identityOf(path);
  };
  await tick(machine, 10);
  expect(latest).toBeGreaterThan(3);
  expect(log.status()).not.toHaveProperty('snapshotLosses');
});

test('the error for a damaged snapshot leaves the remedy to the owner of the log', async () => {
  const { files, log } = await opened();
  await files.open('/log/snapshots/empty.snap', 'create');
  await expect(log.snapshots.read('empty')[Symbol.asyncIterator]().next()).rejects.toThrow(/is damaged: [^.]*$/);
});
