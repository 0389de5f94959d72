/** The folders that restores and recoveries accept. All of them share `new-folder.ts`. */
import { mkdirSync } from 'node:fs';
import { join, win32 } from 'node:path';
import { newFolder } from '@dsys/machine-kit';
import { readLog } from '@dsys/wal/file';
import { expect, test } from 'vitest';
import { refuseFull, writeNodeDisk } from '../src/commands/log/new-folder.ts';
import { isWithin } from '../src/commands/log/recover.ts';
import { dsys } from './dsys.ts';

test('the root of a new volume is accepted', async () => {
  const folder = newFolder('dsys-volume-');
  mkdirSync(join(folder, 'lost+found'));
  await refuseFull(folder);
  await writeNodeDisk(folder, async (log) => void (await log.append([Uint8Array.of(1)])), { segmentBytes: 16_384 });
  expect((await readLog(folder)).damage).toBeNull();
});

test.each([
  'raft restore a.backup FOLDER --cluster new --id n1 --address n1:7000',
  'paxos restore a.backup FOLDER --cluster new --id n1 --address n1:7000',
  'quorum restore a.backup FOLDER --cluster new --id n1',
  'raft recover-from-survivor survivor --into FOLDER --cluster new',
  'paxos recover-from-survivor survivor --into FOLDER --cluster new',
])('after a killed restore, dsys %s says what to delete', { tags: 'extended' }, async (call) => {
  const folder = newFolder('dsys-volume-');
  mkdirSync(join(folder, 'unfinished-restore'));
  const { code, err } = await dsys(call.split(' ').map((word) => (word === 'FOLDER' ? folder : word)));
  expect([code, err]).toEqual([3, expect.stringContaining(`delete ${join(folder, 'unfinished-restore')} and`)]);
});

test.each([
  ['D:\\new', false],
  ['C:\\data\\new', false],
  ['C:\\data\\n1', true],
  ['C:\\data\\n1\\..new', true],
])('whether %s is within the survivor’s folder on Windows: %s', (path, expected) => {
  expect(isWithin('C:\\data\\n1', path, win32)).toBe(expected);
});
