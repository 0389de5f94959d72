/**
 * `FileSystem` implemented with `node:fs`. On Linux, a flush is a single `O_DSYNC` write. That is as durable as `write`
 * followed by `fdatasync`, and saves an event-loop round trip (10 to 15 % of a small flush, measured). Other systems
 * use both calls: on macOS only Node's `fdatasync` (`F_FULLFSYNC`) flushes the drive's cache, and Windows has no such
 * flag.
 */
import { constants } from 'node:fs';
import { type CallRunner, libuvPool, perform } from './file-call.ts';
import type { DiskFile, FileSystem } from './filesystem.ts';

/** Whether one write is durable when it returns. */
const SYNC_BY_FLAG = process.platform === 'linux' && typeof constants.O_DSYNC === 'number';

const FLAGS: Readonly<Record<'create' | 'read' | 'write', number>> = {
  create: constants.O_RDWR | constants.O_CREAT | constants.O_EXCL,
  read: constants.O_RDONLY,
  write: constants.O_RDWR | (SYNC_BY_FLAG ? constants.O_DSYNC : 0),
};

/**
 * Returns the identity of a file. On Windows it is the file ID alone, because `stat` and `fstat` can report different
 * devices for one file (https://github.com/libuv/libuv/pull/4698). A `number` would round such an ID, which has 64 bits.
 */
async function identify(runner: CallRunner, name: 'stat' | 'fstat', file: string | number): Promise<string> {
  const call = { name, args: [file, { bigint: true }] };
  const { dev, ino } = await perform<Record<'dev' | 'ino', bigint | string>>(runner, call);
  return process.platform === 'win32' ? `${ino}` : `${dev}:${ino}`;
}

/** Returns the file system of this machine, with its calls run by `runner`. */
export function filesOn(runner: CallRunner): FileSystem {
  const open = async (path: string, how: keyof typeof FLAGS): Promise<DiskFile> => {
    const descriptor = await perform<number>(runner, { name: 'open', args: [path, FLAGS[how], 0o600] });
    return new NodeFile(runner, descriptor, how === 'write' && SYNC_BY_FLAG);
  };

  return {
    get sharesThreadPool() {
      return runner.sharesThreadPool;
    },
    hasSharingErrors: process.platform === 'win32',
    open,
    list: (folder) => perform(runner, { name: 'readdir', args: [folder] }),
    makeFolder: (folder, options = { recursive: true }) => perform(runner, { name: 'mkdir', args: [folder, options] }),
    rename: (from, to) => perform(runner, { name: 'rename', args: [from, to] }),
    link: (from, to) => perform(runner, { name: 'link', args: [from, to] }),
    makeSymlink: (text, path) => perform(runner, { name: 'symlink', args: [text, path] }),
    readSymlink: (path) => perform(runner, { name: 'readlink', args: [path] }),
    remove: (path) => perform(runner, { name: 'unlink', args: [path] }),
    typeOf: async (folder) => (await perform<{ type: number }>(runner, { name: 'statfs', args: [folder] })).type,
    realPath: (path) => perform(runner, { name: 'realpath', args: [path] }),
    identityOf: (path) => identify(runner, 'stat', path),
    async syncFolder(folder) {
      if (process.platform === 'win32') return; // Windows cannot sync a directory; its journal preserves the order.
      const file = await open(folder, 'read');
      try {
        await file.sync();
      } finally {
        await file.close();
      }
    },
  };
}

/** The file system for tools that only read a log. They have no flushes, so they need no I/O thread. */
export const nodeFiles: FileSystem = /* @__PURE__ */ filesOn(libuvPool);

export class NodeFile implements DiskFile {
  private readonly runner: CallRunner;
  private readonly descriptor: number;
  private readonly isDurable: boolean;
  private closing: Promise<void> | null = null;

  constructor(runner: CallRunner, descriptor: number, isDurable: boolean) {
    this.runner = runner;
    this.descriptor = descriptor;
    this.isDurable = isDurable;
  }

  identity(): Promise<string> {
    return identify(this.runner, 'fstat', this.descriptor);
  }

  async size(): Promise<number> {
    return (await perform<{ size: number }>(this.runner, { name: 'fstat', args: [this.descriptor] })).size;
  }

  async read(target: Uint8Array, position: number): Promise<number> {
    const { runner, descriptor } = this;
    let at = 0;
    while (at < target.length) {
      const bytes = target.subarray(at);
      const count = await perform<number>(runner, { name: 'read', descriptor, bytes, position: position + at });
      if (count === 0) break;
      at += count;
    }
    return at;
  }

  write(bytes: Uint8Array, position: number): Promise<void> {
    return new Promise((resolve, reject) => {
      this.writeAll(bytes, position, (error) => (error === null ? resolve() : reject(error)));
    });
  }

  sync(): Promise<void> {
    return perform(this.runner, { name: 'fsync', args: [this.descriptor] });
  }

  writeDurably(bytes: Uint8Array, position: number, done: (error: Error | null) => void): void {
    if (this.isDurable) return this.writeAll(bytes, position, done);
    this.writeAll(bytes, position, (error) => {
      if (error !== null) {
        done(error);
      } else {
        this.runner.run({ name: 'fdatasync', args: [this.descriptor] }, done);
      }
    });
  }

  /** Closes the descriptor only once, because its number may then belong to another file. */
  close(): Promise<void> {
    this.closing ??= perform(this.runner, { name: 'close', args: [this.descriptor] });
    return this.closing;
  }

  /** Writes all bytes, continuing after short writes. Stops at the first error. */
  private writeAll(bytes: Uint8Array, position: number, done: (error: Error | null) => void): void {
    this.runner.run({ name: 'write', descriptor: this.descriptor, bytes, position }, (error, result) => {
      const written = result as number;
      if (error !== null) {
        done(error);
      } else if (written === bytes.length) {
        done(null);
      } else if (written === 0) {
        done(new Error('the write returned 0 bytes without an error'));
      } else {
        this.writeAll(bytes.subarray(written), position + written, done);
      }
    });
  }
}
