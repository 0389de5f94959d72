/** Arguments of the wrong type from plain JavaScript. The in-memory and file logs must reject the same ones. */
import { describe, expect, test } from 'vitest';
import { inspectLog, openLog, readLog } from '../src/file/index.ts';
import type { Storage } from '../src/index.ts';
import { fileHarness, memoryHarness } from './harnesses.ts';

const bytes = Uint8Array.of(1, 2, 3);

describe.each([
  ['in memory', memoryHarness],
  ['in files', fileHarness],
])('a log %s', (_, harness) => {
  test.each<[what: string, call: (log: Storage) => Promise<unknown>, option: string]>([
    ['a record that is not in an array', (log) => log.append(bytes as never), 'records'],
    ['text as a record', (log) => log.append(['abc'] as never), 'record'],
    ['floats as a record', (log) => log.append([Float64Array.of(0.5)] as never), 'record'],
    [
      'floats in a snapshot',
      async (log) => (await log.snapshots.create('a')).write(Float64Array.of(0.5) as never),
      'chunk',
    ],
    ['a flag as options', (log) => log.append([bytes], true as never), 'options'],
    ['text as a position', (log) => log.compact('1' as never, []), 'upTo'],
    ['nothing to carry', (log) => log.compact(1, undefined as never), 'records'],
    ['a bigint as the name of a snapshot', (log) => log.snapshots.create(2n as never), 'name'],
    ['text in a snapshot', async (log) => (await log.snapshots.create('a')).write('abc' as never), 'chunk'],
    ['a flag for closing', async (log) => log.close(true as never), 'options'],
  ])('rejects %s and stays usable', async (_what, call, option) => {
    const { open, dispose } = await harness();
    const log = await open();
    await expect(call(log)).rejects.toMatchObject({ code: 'bad-option', option });
    expect(await log.append([bytes])).toEqual({ first: 1, last: 1 });
    await dispose();
  });
});

test('a directory that is not a string is rejected before any I/O', async () => {
  const refused = { code: 'bad-option', option: 'folder' };
  await expect(openLog(null as never)).rejects.toMatchObject(refused);
  await expect(readLog(7 as never)).rejects.toMatchObject(refused);
  await expect(inspectLog(undefined as never).next()).rejects.toMatchObject(refused);
});
