/** A log's creation is interrupted at every step, and the next attempt again at every step. */
import { expect, test } from 'vitest';
import { CrashFiles } from './crash-files.ts';
import { open, record, reopen } from './crashing.ts';

type Interrupt = (files: CrashFiles) => CrashFiles;

const kill: Interrupt = (files) => files.kill();
const losePower: Interrupt = (files) => files.crash(never, never);
const never = (): boolean => false;

/** A file system may store directory changes in any order. This one keeps only the latest that was not synced. */
const losePowerOutOfOrder: Interrupt = (files) => {
  let remaining = files['changes'].length;
  return files.crash(never, () => --remaining === 0);
};

/** Yields the files after an interruption at each step of opening the log. */
async function* interruptions(before: CrashFiles, interrupt: Interrupt): AsyncGenerator<CrashFiles> {
  for (let step = 0, hasOpened = false; !hasOpened; step++) {
    const files = before.fork();
    files.cutAt = step;
    hasOpened = await open(files).then(() => true, never);
    yield interrupt(files);
  }
}

test.each([
  ['two kills', kill, kill],
  ['two power failures', losePower, losePower],
  ['a kill, and a power failure that reorders directory changes', kill, losePowerOutOfOrder],
])('after %s at any steps of its creation, a log opens and keeps a record', async (_, first, second) => {
  let unfinishedLogs = 0;
  for await (const once of interruptions(new CrashFiles(), first)) {
    if (once.paths.includes('/log/dsys-wal.tmp') && once.paths.some((path) => path.endsWith('.wal'))) unfinishedLogs++;

    for await (const twice of interruptions(once, second)) {
      await (await open(twice)).append([record(1)]);
      const { records, damage } = await reopen(losePower(twice));
      expect({ records: [...records.values()], damage }).toEqual({ records: [record(1).toHex()], damage: null });
    }
  }
  expect(unfinishedLogs).toBeGreaterThan(0);
});
