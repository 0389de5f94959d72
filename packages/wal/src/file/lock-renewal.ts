/**
 * Renews a lock on a shared volume, to show other machines that its owner is running (rule 1 in `lease.ts`). A thread
 * does this, so that an owner with a blocked event loop keeps its log. A failed renewal is ignored: it can cost the owner
 * its lock, but never a record.
 *
 * A renewal opens the file, checks the token, and overwrites the counter through the same descriptor, so it leaves a
 * successor's lock alone. The counter is the first field, and a string of fixed length. Even a torn write therefore
 * leaves a file that every release can parse.
 */
import { Worker } from 'node:worker_threads';
import { type LeasedFile, RENEW_MS } from './lease.ts';

const DIGITS = 12;
const OFFSET = '{"renewal":"'.length;
/** A lock file is much shorter than this. */
const MAX_LOCK_BYTES = 4096;

/** The field that must come first in a new lock file. */
export const FIRST_RENEWAL: { readonly renewal: string } = { renewal: '0'.repeat(DIGITS) };

/** The thread's source is a string, as in `io-thread.ts`. It does the same as `renew`. */
const PROGRAM = `'use strict';
const fs = require('node:fs');
const { path, token } = require('node:worker_threads').workerData;
const bytes = Buffer.alloc(${MAX_LOCK_BYTES});
let count = 0;

function renew() {
  const descriptor = fs.openSync(path, 'r+');
  try {
    if (!bytes.subarray(0, fs.readSync(descriptor, bytes, 0, bytes.length, 0)).includes(token)) return;
    fs.writeSync(descriptor, String(++count).padStart(${DIGITS}, '0'), ${OFFSET});
    fs.fsyncSync(descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
}

setInterval(() => {
  try {
    renew();
  } catch {}
}, ${RENEW_MS});`;

/** Starts to renew a lock. The returned function stops that, and resolves once the file is closed. */
export function startRenewing(file: LeasedFile): () => Promise<unknown> {
  if (file.files.sharesThreadPool === true) return renewOnEventLoop(file);

  let worker: Worker;
  try {
    const workerData = { path: file.path, token: file.token };
    worker = new Worker(PROGRAM, { eval: true, name: 'dsys-lock', workerData, execArgv: [], env: {} });
  } catch {
    return renewOnEventLoop(file);
  }

  let stopFallback: (() => Promise<unknown>) | undefined;
  worker.once('error', () => {
    stopFallback = renewOnEventLoop(file);
  });
  worker.unref();
  return () => worker.terminate().then(() => stopFallback?.());
}

/** The fallback for a process that cannot start threads. */
function renewOnEventLoop(file: LeasedFile): () => Promise<unknown> {
  let count = 0;
  let renewing: Promise<void> | null = null;

  const finish = (): void => {
    renewing = null;
  };

  const cancel = file.clock.every(RENEW_MS, () => {
    renewing ??= renew(file, ++count).then(finish, finish);
  });
  return async () => {
    cancel();
    await renewing;
  };
}

async function renew({ files, path, token }: LeasedFile, count: number): Promise<void> {
  const file = await files.open(path, 'write');
  try {
    const bytes = new Uint8Array(MAX_LOCK_BYTES);
    await file.read(bytes, 0);
    if (!new TextDecoder().decode(bytes).includes(token)) return;
    await file.write(new TextEncoder().encode(String(count).padStart(DIGITS, '0')), OFFSET);
    await file.sync();
  } finally {
    await file.close();
  }
}
