import { randomBytes } from 'node:crypto';
import type { FileSystem } from './filesystem.ts';
import { ioThreads } from './io-scheduler.ts';
import { acquireLock, type Lock } from './lock.ts';
import { filesOn } from './node-files.ts';

/** The file system, lock, clock and randomness that the log uses. Tests inject a fake. */
export interface Machine {
  readonly files: FileSystem;
  /** Acquires exclusive ownership of a directory. */
  lock(folder: string, options: { readonly takeOver: boolean }): Promise<Lock>;
  /** Milliseconds, monotonic. */
  now(): number;
  /** Calls back once, unless cancelled. It keeps the process alive only with `keepAlive`. */
  after(ms: number, callback: () => void, keepAlive?: boolean): () => void;
  random(bytes: number): Uint8Array;
}

const files = /* @__PURE__ */ filesOn(ioThreads);

/** The real file system, clock and randomness. */
export const thisMachine: Machine = {
  files,
  lock: (folder, options) => acquireLock(files, folder, options),
  now: () => performance.now(),
  after(ms, callback, keepAlive = false) {
    const timer = setTimeout(callback, ms);
    if (!keepAlive) timer.unref();
    return () => clearTimeout(timer);
  },
  random: (bytes) => new Uint8Array(randomBytes(bytes)),
};
