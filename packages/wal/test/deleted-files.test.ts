/** Deleting a file of a log must never shorten the log silently. */
import { cpSync, mkdtempDisposableSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { segmentName } from '../src/file/folder.ts';
import { openLog, readLog } from '../src/file/index.ts';

const { path: root, remove } = mkdtempDisposableSync(join(tmpdir(), 'dsys-deleted-'));
const original = join(root, 'original');
const RECORDS = 8;
afterAll(remove);

beforeAll(async () => {
  const log = await openLog(original, { segmentBytes: 16 * 1024 });
  for (let i = 0; i < RECORDS; i++) await log.append([new Uint8Array(5_000).fill(i)]);
  expect(log.status().segments).toBe(4);
  await log.close();
});

function copyWithout(...names: string[]): string {
  const folder = mkdtempSync(join(root, 'copy-'));
  cpSync(original, folder, { recursive: true });
  for (const name of names) rmSync(join(folder, name), { recursive: true });
  return folder;
}

async function positionsIn(folder: string): Promise<number[]> {
  const log = await openLog(folder);
  const positions: number[] = [];
  try {
    for await (const { position } of log.load()) positions.push(position);
    return positions;
  } finally {
    await log.close();
  }
}

test('without any one file or folder, the log is complete or reports the loss', async () => {
  const reported: string[] = [];
  for (const name of readdirSync(original).sort())
    await positionsIn(copyWithout(name)).then(
      (positions) => expect(positions, name).toHaveLength(RECORDS),
      ({ code }) => reported.push(`${name} ${code}`),
    );
  expect(reported).toEqual([...[1, 2, 3, 4].map((n) => `${segmentName(n)} log-damaged`), 'dsys-wal log-other-kind']);
});

test.each([[[4]], [[3, 4]]])(
  'a log without its last segments %j resumes above every lost position',
  async (numbers) => {
    const folder = copyWithout(...numbers.map(segmentName));
    expect((await readLog(folder)).damage?.message).toContain('the segment after it is missing');
    const log = await openLog(folder);
    const { resumeAt } = log.status().damage!;
    expect(resumeAt).toBeGreaterThan(RECORDS);
    await log.compact(resumeAt, [Uint8Array.of(1)]);
    await log.close();
    expect(await positionsIn(folder)).toEqual([resumeAt]);
  },
);
