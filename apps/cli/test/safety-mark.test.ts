import { join } from 'node:path';
import { newFolder } from '@dsys/machine-kit';
import { openLog } from '@dsys/wal/file';
import { expect, test } from 'vitest';
// The command loads its families lazily, which would count toward the first test's timeout.
import '../src/commands/paxos/paxos.ts';
import '../src/commands/raft/raft.ts';
import { dsys } from './dsys.ts';

test.each(['raft', 'paxos'])('dsys %s inspect reports the mark until clear-mark is confirmed', async (family) => {
  const folder = newFolder('dsys-mark-');
  const log = await openLog(folder, { segmentBytes: 1 << 20 });
  await (await log.snapshots.create('safety-violation')).finish();
  const run = (command: string, ...flags: string[]) => dsys([family, command, folder, '--json', ...flags]);

  expect(await run('clear-mark', '--yes')).toMatchObject({ code: 3, err: expect.stringContaining('is running') });
  await log.close();
  expect(await run('clear-mark')).toMatchObject({ code: 2, err: expect.stringContaining('Add --yes') });
  expect(await run('inspect')).toMatchObject({ code: 1, out: expect.stringContaining('"safetyMark":true') });

  expect(await run('clear-mark', '--yes')).toMatchObject({ code: 0, out: expect.stringContaining('"wasMarked":true') });
  expect(await run('inspect')).toMatchObject({ code: 0, out: expect.stringContaining('"safetyMark":false') });
  expect(await run('clear-mark')).toMatchObject({ code: 0, out: expect.stringContaining('"wasMarked":false') });
});

test('clear-mark rejects a folder that does not exist', async () => {
  const { code } = await dsys(['raft', 'clear-mark', join(newFolder('dsys-mark-'), 'n1'), '--yes']);
  expect(code).toBe(3);
});
