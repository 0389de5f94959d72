/** A call of a `node:fs` function, described as data so that either an I/O thread or libuv's thread pool can run it. */
import * as fs from 'node:fs';

/** A read or write at a position. Its result is the number of bytes transferred, which may be less than requested. */
interface Transfer {
  readonly name: 'read' | 'write';
  readonly descriptor: number;
  readonly bytes: Uint8Array;
  readonly position: number;
}

/** A call whose arguments and result can be represented in JSON. An I/O thread returns a `bigint` as a string. */
interface PlainCall {
  readonly name:
    | 'close'
    | 'fdatasync'
    | 'fstat'
    | 'fsync'
    | 'link'
    | 'mkdir'
    | 'open'
    | 'readdir'
    | 'readlink'
    | 'realpath'
    | 'rename'
    | 'stat'
    | 'statfs'
    | 'symlink'
    | 'unlink';
  readonly args: readonly unknown[];
}

export type FileCall = Transfer | PlainCall;

/** Receives the outcome of a call, once, and never synchronously. */
export type CallDone = (error: Error | null, result?: unknown) => void;

/** Runs calls outside the event loop. Concurrent calls complete in any order. */
export interface CallRunner {
  /** Whether calls wait in libuv's thread pool, together with the application's work. */
  readonly sharesThreadPool: boolean;
  run(call: FileCall, done: CallDone): void;
}

/** Runs calls in libuv's thread pool. */
export const libuvPool: CallRunner = {
  sharesThreadPool: true,
  run(call, done) {
    const args = 'args' in call ? call.args : [call.descriptor, call.bytes, 0, call.bytes.length, call.position];
    try {
      // biome-ignore lint/performance/noDynamicNamespaceImportAccess: a built-in module is not bundled.
      Reflect.apply(fs[call.name], undefined, [...args, done]);
    } catch (error) {
      void Promise.resolve().then(() => done(error as Error));
    }
  },
};

/** Runs a call, and resolves to its result. */
export function perform<Result = void>(runner: CallRunner, call: FileCall): Promise<Result> {
  return new Promise((resolve, reject) => {
    runner.run(call, (error, result) => (error ? reject(error) : resolve(result as Result)));
  });
}
