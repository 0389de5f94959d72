import { execFileSync } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { open, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { newFolder } from './scratch.ts';

/** Blocks every thread of libuv's pool until the test ends. Each thread opens a FIFO that has no writer. */
export function blockThreadPool(): void {
  const fifo = join(newFolder('dsys-fifo-'), 'fifo');
  execFileSync('mkfifo', [fifo]);
  const readers = Array.from({ length: Number(process.env['UV_THREADPOOL_SIZE'] ?? 4) }, () => open(fifo, 'r'));
  let isBlocked = true;
  void stat(fifo).then(() => (isBlocked = false));

  onTestFinished(async () => {
    const wasBlocked = isBlocked;
    const writer = openSync(fifo, 'r+');
    for (const reader of await Promise.all(readers)) await reader.close();
    closeSync(writer);
    expect(wasBlocked, 'the pool was blocked for the whole test').toBe(true);
  });
}
