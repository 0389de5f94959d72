import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { newFolder } from '@dsys/machine-kit';
import { expect, test } from 'vitest';
import { RescueFolder } from '../../../src/service/snapshots/rescue-folder.ts';

/** A member whose pauses end at once, after a call of `onPause`. */
function suspended(results: object[], onPause: () => void) {
  const root = newFolder('dsys-rescue-');
  const levels: string[] = [];
  const wakeAfter = (_ms: number, wake: () => void) => {
    onPause();
    queueMicrotask(wake);
    return () => undefined;
  };
  const context = {
    node: { rescueBackup: async () => results.shift() },
    clock: { wakeAfter },
    signal: new AbortController().signal,
    settings: { log: (level: string) => levels.push(level) },
    missingDirectory: join(root, 'n1') as string | undefined,
  };
  return { root, levels, context, folder: join(root, 'n1.rescue'), rescue: new RescueFolder(context as never) };
}

const BACKUP = { outcome: 'backed-up', index: 7, bytes: [Buffer.from('state')] };

test('once the folder exists, one backup is written, even if the first attempt fails', async () => {
  const results = [{ outcome: 'no-state', message: 'not yet' }, BACKUP, BACKUP];
  const { folder, levels, rescue } = suspended(results, () => mkdirSync(folder, { recursive: true }));
  await Promise.all([rescue.watch(), rescue.watch()]);
  expect(readFileSync(join(folder, 'index-7.backup'), 'utf8')).toBe('state');
  expect(levels).toEqual(['error', 'warn']);
});

test('without the folder, nothing is written, and the watch ends when the directory returns', async () => {
  const { root, levels, context, rescue } = suspended([BACKUP], () => (context.missingDirectory = undefined));
  await rescue.watch();
  expect([readdirSync(root), levels]).toEqual([[], []]);
});
