/** The I/O threads in the life of a process. */
import { execFileSync } from 'node:child_process';
import { closeSync, copyFileSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Bundles, newFolder } from '@dsys/machine-kit';
import { beforeEach, expect, test } from 'vitest';
import { openLog } from '../src/file/index.ts';
import { thisMachine } from '../src/file/machine.ts';

beforeEach(({ skip }) => skip(process.platform === 'win32', 'needs mkfifo'));

const root = newFolder('dsys-io-');
const program = join(root, 'program.mjs');
copyFileSync(new Bundles(import.meta.dirname, ['io-process.ts']).path('io-process.ts'), program);

function run({ flags = [] as string[], env = {}, mode = '' }): string {
  const args = [...flags, program, newFolder('dsys-io-'), mode];
  return execFileSync(process.execPath, args, { env: { ...process.env, ...env }, encoding: 'utf8', timeout: 60_000 });
}

test('a process with an open log exits by itself, but not before its write is durable', () => {
  expect(run({})).toBe('record 1 is durable, by a thread\n');
});

test('a log continues after its idle threads were terminated', () => {
  expect(run({ mode: 'kill-threads' })).toBe('record 1 is durable, by a thread\n');
});

test('preloaded modules do not run in the threads', () => {
  const preload = join(root, 'preload.cjs');
  writeFileSync(preload, "require('node:fs').writeSync(1, 'preloaded\\n');");
  const output = run({ flags: ['--require', preload], env: { NODE_OPTIONS: `--require "${preload}"` } });
  expect(output).toBe('preloaded\nrecord 1 is durable, by a thread\n');
});

test('with DSYS_IO_THREADS=0, the log uses the pool and reports it', () => {
  expect(run({ env: { DSYS_IO_THREADS: '0' } })).toBe('record 1 is durable, by the pool\n');
});

test('calls that hang do not stop the flushes of another log', async () => {
  const log = await openLog(join(root, 'log'), { segmentBytes: 16_384 });
  const fifo = join(root, 'fifo');
  execFileSync('mkfifo', [fifo]);
  const hung = [1, 2, 3, 4].map(() => thisMachine.files.open(fifo, 'read'));
  expect(await log.append([Uint8Array.of(1)])).toEqual({ first: 1, last: 1 });
  await log.close();
  const writer = openSync(fifo, 'r+');
  for (const file of await Promise.all(hung)) await file.close();
  closeSync(writer);
});
