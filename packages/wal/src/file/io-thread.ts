/**
 * A worker thread that runs one blocking file system call at a time. Calls and results pass through shared memory,
 * because a message in each direction would slow down every flush:
 *
 *     owner    fills in the call, raises CALLS ─┐                     ┌─► reads the result
 *     thread                                    └─► makes the call, raises RESULTS
 *
 * The two sides take turns, so they never use the fields or the data at the same time.
 */
import { Worker } from 'node:worker_threads';
import type { CallDone, FileCall } from './file-call.ts';

/** Indexes of the counters. */
const CALLS = 0;
const RESULTS = 1;

/** Indexes of the fields. `LENGTH` is the number of data bytes in the call, and then in its result. */
const KIND = 0;
const DESCRIPTOR = 1;
const POSITION = 2;
const LENGTH = 3;

/** Values of `KIND`. With `JSON_TEXT`, the data is `{ name, args }`, and then `{ result }` or `{ error }`. */
const READ = 0;
const WRITE = 1;
const JSON_TEXT = 2;

/** A larger read or write is cut short. The system allocates this memory only as far as it is used. */
const DATA_BYTES = 4 << 20;

/** The thread's source is a string, so that bundlers need no second file, and minifiers leave it alone. */
const PROGRAM = `'use strict';
const fs = require('node:fs');
const { parentPort, workerData } = require('node:worker_threads');
const counters = new Int32Array(workerData.counters);
const fields = new Float64Array(workerData.fields);
const data = Buffer.from(workerData.data);

function reply(outcome) {
  fields[${KIND}] = ${JSON_TEXT};
  fields[${LENGTH}] = data.write(JSON.stringify(outcome, (_, value) => (typeof value === 'bigint' ? String(value) : value)));
}

function serve() {
  if (fields[${KIND}] === ${JSON_TEXT}) {
    const { name, args } = JSON.parse(data.toString('utf8', 0, fields[${LENGTH}]));
    reply({ result: fs[name + 'Sync'](...args) });
  } else {
    const transfer = fields[${KIND}] === ${WRITE} ? fs.writeSync : fs.readSync;
    fields[${LENGTH}] = transfer(fields[${DESCRIPTOR}], data, 0, fields[${LENGTH}], fields[${POSITION}]);
  }
}

parentPort.postMessage('ready');
for (let served = 0; ; served = (served + 1) | 0) {
  while (Atomics.load(counters, ${CALLS}) === served) Atomics.wait(counters, ${CALLS}, served);
  try {
    serve();
  } catch ({ message, code, errno, syscall, path, dest }) {
    reply({ error: { message, code, errno, syscall, path, dest } });
  }
  Atomics.add(counters, ${RESULTS}, 1);
  Atomics.notify(counters, ${RESULTS});
}`;

/** The events in the life of a thread. */
export interface ThreadHooks {
  onReady(): void;
  /** Called once the thread has stopped, also if it never became ready. */
  onExit(): void;
}

/** A thread that runs calls. */
export interface CallThread {
  /** The thread must be ready, and have no other call. */
  run(call: FileCall, done: CallDone): void;
  stop(): void;
}

/** It keeps the process alive only while it starts or runs a call. */
export class IoThread implements CallThread {
  private readonly counters = new Int32Array(new SharedArrayBuffer(2 * 4));
  private readonly fields = new Float64Array(new SharedArrayBuffer(4 * 8));
  private readonly data = Buffer.from(new SharedArrayBuffer(DATA_BYTES));
  private readonly worker: Worker;
  private running: { readonly call: FileCall; readonly done: CallDone } | null = null;

  constructor({ onReady, onExit }: ThreadHooks) {
    // The options are described in https://nodejs.org/api/worker_threads.html#new-workerfilename-options.
    this.worker = new Worker(PROGRAM, {
      eval: true,
      name: 'dsys-io',
      workerData: { counters: this.counters.buffer, fields: this.fields.buffer, data: this.data.buffer },
      // Do not run the loaders and preloaded modules of the command line or of NODE_OPTIONS.
      execArgv: [],
      env: {},
      // Other threads use the files that this one opens, so the files must stay open when it exits.
      trackUnmanagedFds: false,
    });

    let cause: unknown;
    this.worker.once('message', () => {
      this.worker.unref();
      onReady();
    });
    this.worker.on('error', (error) => {
      cause = error;
    });

    this.worker.once('exit', () => {
      const { running } = this;
      this.running = null;
      onExit();
      // The call is not repeated: it may have failed, and a second `fsync` would hide that.
      running?.done(new Error(`the I/O thread exited during a call of ${running.call.name}`, { cause }));
    });
  }

  run(call: FileCall, done: CallDone): void {
    const { counters } = this;
    // The thread wakes up while the call is prepared. If it is too early, it finds `CALLS` unchanged, and waits again.
    Atomics.notify(counters, CALLS);
    this.running = { call, done };
    this.encode(call);
    this.worker.ref();

    // The wait starts before the call does, so it cannot miss the notification.
    const wait = Atomics.waitAsync(counters, RESULTS, Atomics.load(counters, RESULTS));
    void (wait.value as Promise<unknown>).then(this.complete);
    Atomics.add(counters, CALLS, 1);
    Atomics.notify(counters, CALLS);
  }

  stop(): void {
    void this.worker.terminate();
  }

  private encode(call: FileCall): void {
    const { fields, data } = this;
    if ('args' in call) {
      fields[KIND] = JSON_TEXT;
      fields[LENGTH] = data.write(JSON.stringify(call));
      return;
    }

    const bytes = call.bytes.length > DATA_BYTES ? call.bytes.subarray(0, DATA_BYTES) : call.bytes;
    fields[KIND] = call.name === 'write' ? WRITE : READ;
    fields[DESCRIPTOR] = call.descriptor;
    fields[POSITION] = call.position;
    fields[LENGTH] = bytes.length;
    if (call.name === 'write') data.set(bytes);
  }

  private readonly complete = (): void => {
    const { running } = this;
    if (running === null) return; // The thread has exited, and the call has been rejected.

    this.running = null;
    this.worker.unref();
    let result: unknown;
    try {
      result = this.resultOf(running.call);
    } catch (error) {
      return running.done(error as Error);
    }

    running.done(null, result);
  };

  /** Throws the call's error, if it has one. */
  private resultOf(call: FileCall): unknown {
    const { fields, data } = this;
    const length = fields[LENGTH]!;
    if (fields[KIND] !== JSON_TEXT) {
      if (call.name === 'read') call.bytes.set(data.subarray(0, length));
      return length;
    }
    if (length === DATA_BYTES) throw new Error(`the result of ${call.name} exceeds ${DATA_BYTES} bytes`);
    const { result, error } = JSON.parse(data.toString('utf8', 0, length)) as { result?: unknown; error?: Error };
    if (error !== undefined) throw Object.assign(new Error(error.message), error);
    return result;
  }
}
