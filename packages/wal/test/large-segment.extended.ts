import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { openLog } from '../src/file/index.ts';

test('a segment whose scan pauses for the event loop opens with all its records', async () => {
  const { path: folder, remove } = mkdtempDisposableSync(join(tmpdir(), 'wal-'));
  onTestFinished(remove);
  const written = await openLog(folder);
  for (let i = 0; i < 10; i++) await written.append([new Uint8Array(1 << 20).fill(i)]);
  await written.close();
  const reopened = await openLog(folder);
  const records = [];
  for await (const record of reopened.load()) records.push(record);
  await reopened.close();
  expect(records.map(({ bytes }) => bytes.at(-1))).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
});
