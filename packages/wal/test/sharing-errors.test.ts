/** Renames and deletions that fail, as on Windows, because another process has the file open. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { newFolder } from '@dsys/machine-kit';
import { expect, test } from 'vitest';
import { thisProcess } from '../src/file/holder.ts';
import { acquireLock } from '../src/file/lock.ts';
import { thisMachine } from '../src/file/machine.ts';
import { nodeFiles } from '../src/file/node-files.ts';
import { openLog, openLogOn } from '../src/file/open.ts';
import { systemError } from './crash-files.ts';
import { record } from './crashing.ts';

const CODES = ['EPERM', 'EACCES', 'EBUSY'];

/** Returns real files on which each rename and deletion first fails `failures` times, with each code in turn. */
function sharedFiles(failures: number, onFailure = (_call: string): unknown => null) {
  const counts = new Map<string, number>();
  const failing = (name: 'rename' | 'remove') => async (from: string, to?: string) => {
    const call = `${name} ${basename(to ?? from)}`;
    const count = counts.get(call) ?? 0;
    counts.set(call, count < failures ? count + 1 : 0);
    if (count >= failures) return nodeFiles[name](from, to);
    onFailure(call);
    throw systemError(CODES[count % CODES.length]);
  };
  return { ...nodeFiles, hasSharingErrors: true, rename: failing('rename'), remove: failing('remove') };
}

/** Returns a clock whose pauses take no time, and their sum. */
function instantClock() {
  const clock = { sleptMs: 0, now: () => 0, every: () => () => {}, sleep: async (ms) => void (clock.sleptMs += ms) };
  return clock;
}

function withDeadHolder(): string {
  const folder = newFolder('dsys-sharing-');
  writeFileSync(join(folder, 'lock'), JSON.stringify({ ...thisProcess(), pid: 999_999_999 }));
  return folder;
}

test("exactly one of eight racers gets a dead holder's lock", async () => {
  const folder = withDeadHolder();
  const racers = Array.from({ length: 8 }, () =>
    acquireLock(sharedFiles(3), folder, { takeOver: false, clock: instantClock() }),
  );
  const outcomes = await Promise.allSettled(racers);
  expect(outcomes.map(({ reason }) => reason?.code ?? 'won').sort()).toEqual([...Array(7).fill('log-in-use'), 'won']);

  await (await Promise.any(racers)).release();
  expect(readdirSync(folder)).toEqual([]);
});

test('a takeover does not replace a lock that has got a live holder during its pause', async () => {
  const folder = withDeadHolder();
  const live = JSON.stringify(thisProcess());
  const files = sharedFiles(1, (call) => call === 'rename lock' && writeFileSync(join(folder, 'lock'), live));
  const clock = instantClock();
  const identify = () => ({ ...thisProcess(), token: 'a'.repeat(16) });

  await expect(acquireLock(files, folder, { takeOver: false, clock, identify })).rejects.toMatchObject({
    code: 'log-in-use',
  });
  expect(readFileSync(join(folder, 'lock'), 'utf8')).toBe(live);
});

test.each([
  ['after 10 s on Windows', true, 'EPERM', 10_055],
  ['at once on other systems', false, 'EPERM', 0],
  ['at once if it is no sharing error', true, 'EIO', 0],
])('a rename that keeps failing is reported %s', async (_, hasSharingErrors, code, sleptMs) => {
  const files = { ...nodeFiles, hasSharingErrors, rename: () => Promise.reject(systemError(code)) };
  const clock = instantClock();
  await expect(acquireLock(files, withDeadHolder(), { takeOver: false, clock })).rejects.toMatchObject({ code });
  expect(clock.sleptMs).toBe(sleptMs);
});

test('a log is created, takes and deletes snapshots, and is compacted', async () => {
  const folder = newFolder('dsys-sharing-');
  const failed: string[] = [];
  const after = (ms, callback, keepAlive) => thisMachine.after(keepAlive ? 0 : ms, callback, keepAlive);
  const machine = { ...thisMachine, after, files: sharedFiles(3, (call) => failed.push(call)) };
  const log = await openLogOn(machine, folder, { segmentBytes: 16_384, maxSpareSegments: 1 });

  for (let i = 0; i < 5; i++) await log.append([record(i, 9_000)]);
  for (const name of ['old', 'new']) await (await log.snapshots.create(name)).finish();
  await log.snapshots.remove('old');
  await log.compact(5, [record(5)]);
  await log.close();

  expect(failed).toEqual(expect.arrayContaining(['rename new.snap', 'remove old.snap']));
  const reopened = await openLog(folder);
  const positions = [];
  for await (const { position } of reopened.load()) positions.push(position);
  expect(positions).toEqual([5, 6]);
  expect((await reopened.snapshots.list()).map(({ name }) => name)).toEqual(['new']);
  await reopened.close();
});
