/**
 * A worker thread that verifies signatures with `node:crypto`. Its source is an inline string, so that bundlers need no
 * second file.
 */
import { builtinModule, nodeProcess } from '@dsys/codec';
import type { PublicKey } from '../keys/index.ts';

/** A thread that is running or starting. */
export interface Thread {
  /** Submits a batch. `onVerdicts` receives the results in submission order. */
  verify(
    signed: readonly { readonly key: PublicKey; readonly message: Uint8Array; readonly signature: Uint8Array }[],
  ): void;
  close(): void;
}

/** The callbacks of a thread. */
export interface ThreadHooks {
  /** Receives one byte per signature of a batch: 1 if it is valid, and 0 otherwise. */
  readonly onVerdicts: (verdicts: Uint8Array) => void;
  /** Called once, and never after `close`. */
  readonly onDeath: (error: unknown) => void;
}

/**
 * A batch is one transferred buffer. For each signature, it holds the key (32 bytes), the signature (64), the message
 * length (4) and the message. Key objects are cached, because creating one costs as much as a verification.
 */
const PROGRAM = `'use strict';
const { parentPort } = require('node:worker_threads');
const { createPublicKey, verify } = require('node:crypto');
const HEAD = Buffer.from('302a300506032b6570032100', 'hex');
const keys = new Map();
function keyOf(bytes) {
  const name = bytes.latin1Slice();
  let key = keys.get(name);
  if (key === undefined) {
    if (keys.size >= 10000) keys.clear();
    key = createPublicKey({ key: Buffer.concat([HEAD, bytes]), format: 'der', type: 'spki' });
    keys.set(name, key);
  }
  return key;
}
parentPort.on('message', ({ buffer, count }) => {
  const bytes = Buffer.from(buffer);
  const verdicts = new Uint8Array(count);
  for (let i = 0, at = 0; i < count; i++) {
    const end = at + 100 + bytes.readUInt32LE(at + 96);
    const [key, signature, message] = [bytes.subarray(at, at + 32), bytes.subarray(at + 32, at + 96), bytes.subarray(at + 100, end)];
    if (verify(null, message, keyOf(key), signature)) verdicts[i] = 1;
    at = end;
  }
  parentPort.postMessage(verdicts);
});`;

interface NodeWorker {
  on(event: 'message', listener: (verdicts: Uint8Array) => void): unknown;
  on(event: 'error', listener: (error: unknown) => void): unknown;
  on(event: 'exit', listener: (code: number) => void): unknown;
  postMessage(message: unknown, transfer: readonly unknown[]): void;
  terminate(): Promise<unknown>;
  ref(): void;
  unref(): void;
}

interface WorkerThreads {
  readonly Worker: new (program: string, options: object) => NodeWorker;
}

interface Os {
  availableParallelism(): number;
}

/** Returns the number of processors minus one, within 1 to 4, or 0 if worker threads are missing or forbidden. */
export function threadsByDefault(): number {
  if (builtinModule('node:worker_threads') === undefined) return 0;
  if (nodeProcess()?.permission?.has('worker') === false) return 0;
  return Math.max(1, Math.min(4, (builtinModule<Os>('node:os')?.availableParallelism() ?? 1) - 1));
}

/** Starts a thread. It keeps the process alive only while it has work. */
export function openThread({ onVerdicts, onDeath }: ThreadHooks): Thread {
  const { Worker } = builtinModule<WorkerThreads>('node:worker_threads')!;
  // Do not inherit the process's flags, such as a TypeScript loader.
  const worker = new Worker(PROGRAM, { eval: true, execArgv: [], env: {}, name: 'pbft-verifier' });
  let [open, isOver] = [0, false];

  const end = (error: unknown) => {
    if (!isOver) onDeath(error);
    isOver = true;
  };

  worker.unref();
  worker.on('message', (verdicts) => {
    if (--open === 0) worker.unref();
    if (!isOver) onVerdicts(verdicts);
  });
  worker.on('error', end);
  worker.on('exit', (code) => end(new Error(`the verification thread exited with code ${code}`)));

  return {
    verify(signed) {
      if (open++ === 0) worker.ref();
      const bytes = packed(signed);
      worker.postMessage({ buffer: bytes.buffer, count: signed.length }, [bytes.buffer]);
    },
    close() {
      isOver = true;
      void worker.terminate();
    },
  };
}

function packed(signed: Parameters<Thread['verify']>[0]): Uint8Array {
  let length = 0;
  for (const { message } of signed) length += 100 + message.length;
  const bytes = new Uint8Array(length);
  const view = new DataView(bytes.buffer);
  let at = 0;

  for (const { key, message, signature } of signed) {
    bytes.set(key.bytes, at);
    bytes.set(signature, at + 32);
    view.setUint32(at + 96, message.length, true);
    bytes.set(message, at + 100);
    at += 100 + message.length;
  }

  return bytes;
}
