/**
 * Makes the file system calls of an open log wait during three conditions that would otherwise fail the log:
 *
 * - The directory is missing (`directory-monitor.ts`). A call that takes a path checks this first, so that it does not
 *   change a copy. A write to an open file only reads the monitor's latest result, and so costs no system call.
 * - No file descriptor is free. Only opening a file or directory fails in this way, and it has then changed nothing.
 * - On Windows, another process has a file open that must be renamed or deleted (`sharing-errors.ts`). This wait is
 *   bounded, and also applies while the log is being opened.
 *
 * A failed write or sync is never repeated. A wait ends when its cause does, or when the log is closed.
 */
import { CHECK_MS, DirectoryMonitor } from './directory-monitor.ts';
import { type DiskFile, errorCode, type FileSystem } from './filesystem.ts';
import type { Machine } from './machine.ts';
import type { OpenSegment } from './pool.ts';
import { retryWhileShared } from './sharing-errors.ts';
import { closed } from './writer.ts';

const RETRY_MS = 100;
/**
 * Delay before `ENOENT` is believed for a file that must exist. A recursive deletion may not have reached the current
 * segment yet, and a FUSE mount may still have its name cached (see `lease.ts`).
 */
const DELETION_GRACE_MS = 2 * CHECK_MS;

interface WaitPolicy {
  /** Delay before the second and last attempt after `ENOENT`. */
  readonly graceMs: number;
  /** Whether a caller awaits the result. Background work must not keep the process alive. */
  hasCaller(): boolean;
  /** Whether a call waits for the directory only after it has failed with `ENOENT`. */
  readonly triesFirst?: boolean;
}

/** The guard's view of the open log. */
interface GuardedLog {
  currentSegment(): OpenSegment | null;
  hasPendingRecords(): boolean;
}

export class FileGuard {
  readonly directory: DirectoryMonitor;
  private readonly machine: Machine;
  /** Null while the log is being opened. Errors then go to the caller of `openLog`. */
  private log: GuardedLog | null = null;
  private isStopped = false;
  private readonly callsWithoutDescriptor = new Set<unknown>();
  private readonly sleepers = new Set<() => void>();
  private readonly logPolicy = { graceMs: DELETION_GRACE_MS, hasCaller: () => this.log!.hasPendingRecords() };

  constructor(machine: Machine, folder: string) {
    this.machine = machine;
    this.directory = new DirectoryMonitor(machine, folder);
  }

  get isOutOfDescriptors(): boolean {
    return this.callsWithoutDescriptor.size > 0;
  }

  start(log: GuardedLog): void {
    this.log = log;
    this.directory.start(log.currentSegment);
  }

  /** From now on, a call that would have to wait rejects with `log-closed`. */
  stop(): void {
    this.isStopped = true;
    this.directory.stop();
    for (const wake of this.sleepers) wake();
  }

  /** Guards the calls for segments, which must exist. */
  forLog(files: FileSystem): FileSystem {
    return this.wrap(files, this.logPolicy);
  }

  /** Guards the reads of a lease. They must reveal a takeover, even if the new owner has recycled the current segment. */
  forLease(files: FileSystem): FileSystem {
    return this.wrap(files, { ...this.logPolicy, triesFirst: true });
  }

  /** Guards the calls for snapshots. A caller may name one that does not exist. */
  forSnapshots(files: FileSystem): FileSystem {
    return this.wrap(files, { graceMs: 0, hasCaller: () => true });
  }

  private wrap(files: FileSystem, policy: WaitPolicy): FileSystem {
    const run = <T>(call: () => Promise<T>, graceMs = policy.graceMs): Promise<T> =>
      this.log === null ? call() : this.retry(call, { ...policy, graceMs });
    const whenUnshared = (call: () => Promise<void>): Promise<void> =>
      retryWhileShared(this.machine.files, (ms) => this.sleep(ms, true), call);

    return {
      get sharesThreadPool() {
        return files.sharesThreadPool === true;
      },
      identityOf: (path) => files.identityOf(path),
      realPath: (path) => files.realPath(path),
      readSymlink: (path) => files.readSymlink(path),
      typeOf: (folder) => files.typeOf(folder),
      list: (folder) => run(() => files.list(folder)),
      open: async (path, how) => this.wrapFile(await run(() => files.open(path, how)), policy),
      makeFolder: (folder, options) => run(() => files.makeFolder(folder, options)),
      rename: (from, to) => whenUnshared(() => run(() => files.rename(from, to))),
      link: (from, to) => run(() => files.link(from, to)),
      makeSymlink: (text, path) => run(() => files.makeSymlink(text, path)),
      remove: (path) => whenUnshared(() => run(() => files.remove(path), 0)), // `removeIfExists` expects `ENOENT`.
      syncFolder: (folder) => run(() => files.syncFolder(folder)),
    };
  }

  private wrapFile(file: DiskFile, policy: WaitPolicy): DiskFile {
    return {
      identity: () => file.identity(),
      size: () => file.size(),
      read: (target, position) => file.read(target, position),
      sync: () => file.sync(),
      close: () => file.close(),
      write: async (bytes, position) => {
        if (this.directory.isMissing) await this.awaitDirectory(policy);
        await file.write(bytes, position);
      },
      writeDurably: (bytes, position, done) => {
        if (!this.directory.isMissing) return file.writeDurably(bytes, position, done);
        this.awaitDirectory(policy).then(() => file.writeDurably(bytes, position, done), done);
      },
    };
  }

  private async retry<T>(call: () => Promise<T>, policy: WaitPolicy): Promise<T> {
    let wasNotFound = false;
    try {
      for (;;) {
        if (wasNotFound || !policy.triesFirst) await this.awaitDirectory(policy);
        try {
          return await call();
        } catch (error) {
          const code = errorCode(error);
          if (code === 'EMFILE' || code === 'ENFILE') {
            this.callsWithoutDescriptor.add(call);
            await this.sleep(RETRY_MS, policy.hasCaller());
          } else if (code === 'ENOENT' && !wasNotFound) {
            // The directory may have disappeared just after the check.
            wasNotFound = true;
            if (policy.graceMs > 0) await this.sleep(policy.graceMs, true);
          } else {
            throw error;
          }
        }
      }
    } finally {
      this.callsWithoutDescriptor.delete(call);
    }
  }

  private async awaitDirectory(policy: WaitPolicy): Promise<void> {
    while (this.directory.isMissing || (await this.directory.check()) === 'absent') {
      await this.sleep(RETRY_MS, policy.hasCaller());
    }
  }

  private sleep(ms: number, keepAlive: boolean): Promise<void> {
    if (this.isStopped) return Promise.reject(closed());

    return new Promise((resolve) => {
      const wake = (): void => {
        cancel();
        this.sleepers.delete(wake);
        resolve();
      };
      const cancel = this.machine.after(ms, wake, keepAlive);
      this.sleepers.add(wake);
    });
  }
}
