/**
 * Protects a log on a shared volume. An owner on another machine has no visible process and no reachable socket, so it
 * looks like an owner from before a reboot. On such a volume, the lock is therefore also a lease:
 *
 * 1. The owner changes a counter in its lock file every second (`lock-renewal.ts`). A contender that cannot see the
 *    owner's process watches the file for `WATCH_MS`, and is refused if it changes.
 * 2. The owner confirms its lock by reading its own token from the file. A confirmation is valid for `VALID_MS` from
 *    the start of that read. The owner needs one to start a change to the log, and to report that the change is complete
 *    (`fenced-files.ts`). If the lock is missing or has another token, the owner stops for good.
 * 3. A process that has replaced a lock with a counter waits for `WATCH_MS` before it reads or changes the log.
 *
 * **Guarantee.** A running owner keeps its log, by rule 1. If an owner is replaced, because it was paused or cut off
 * from the volume, its successor finds every record that it has acknowledged, and the two never write at the same time.
 *
 * **Argument.** Let the lock be replaced at time T. A read that returns the old token started before T, so all of the old
 * owner's confirmations have expired at T + `VALID_MS`. By rule 2, it starts no write after that, and acknowledges only
 * writes that were complete by then. By rule 3, the successor starts at T + `WATCH_MS`, which is later. It waits even if
 * it knows that the replaced process is dead, because that process may have died during its own wait. Rule 1 cannot
 * replace rule 3: a paused owner may resume, and confirm its lock, just after the contender's last look.
 *
 * **Assumptions.** Shared volumes are unsupported because the log cannot enforce these:
 *
 * - The delays fit in `WATCH_MS − VALID_MS`: the time until a started call takes effect, plus the time for which a mount
 *   caches a replaced name (1 s by default with FUSE; `entry_timeout` in mount.fuse(8)). A later write is not
 *   acknowledged, but it can overwrite the successor's records.
 * - Opening a file shows what other machines wrote before they closed it. That is close-to-open consistency in nfs(5),
 *   and FUSE's behaviour without `kernel_cache`.
 * - Monotonic clocks run at about the same rate. They need not agree, but that of a suspended machine may stand still.
 * - Every process follows these rules. Releases up to 0.5 neither renew nor watch a lock.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { WalError } from '../errors.ts';
import { errorCode, type FileSystem, readEntireFile } from './filesystem.ts';

/** Interval at which the owner renews and confirms its lock. */
export const RENEW_MS = 1_000;
/** Time for which a contender watches a lock, and for which it waits after replacing it. */
export const WATCH_MS = 6_000;
/** Time for which a confirmation is valid. */
export const VALID_MS: number = WATCH_MS / 2;
const POLL_MS = 250;

/** The time source of a lease. Tests inject a fake. */
export interface LeaseClock {
  /** Milliseconds, monotonic. */
  now(): number;
  /** Keeps the process alive while it waits. */
  sleep(ms: number): Promise<void>;
  /** Calls back repeatedly until cancelled. Doesn't keep the process alive. */
  every(ms: number, callback: () => void): () => void;
}

export const systemClock: LeaseClock = {
  now: () => performance.now(),
  sleep,
  every(ms, callback) {
    const timer = setInterval(callback, ms).unref();
    return () => clearInterval(timer);
  },
};

/** The lock file of an owner on a shared volume. */
export interface LeasedFile {
  readonly files: FileSystem;
  readonly clock: LeaseClock;
  readonly path: string;
  readonly token: string;
}

/** Rule 1: returns `true` as soon as `hasChanged` does, or `false` if a call that started after `WATCH_MS` does not. */
export async function watchForChange(clock: LeaseClock, hasChanged: () => Promise<boolean>): Promise<boolean> {
  const end = clock.now() + WATCH_MS;
  for (let isLast = false; !isLast;) {
    await clock.sleep(POLL_MS);
    isLast = clock.now() >= end;
    if (await hasChanged()) return true;
  }
  return false;
}

/** Rule 2: the owner's knowledge that it still has the lock. */
export class Lease {
  /** Called once if the lock turns out to be lost. */
  onLost: (error: WalError) => void = () => undefined;
  private file: LeasedFile;
  private readonly cancelTimer: () => void;
  private validUntil = Number.NEGATIVE_INFINITY;
  private loss: WalError | null = null;
  private reading: Promise<void> | null = null;

  constructor(file: LeasedFile) {
    this.file = file;
    // Confirming in advance spares writes the wait, and stops an idle owner. `confirmed` reports a read that keeps failing.
    this.cancelTimer = file.clock.every(RENEW_MS, () => void this.confirm().catch(() => undefined));
  }

  /** Reads the lock through `files` from now on. A read may wait there, because its validity counts from its start. */
  readThrough(files: FileSystem): void {
    this.file = { ...this.file, files };
  }

  /** Resolves once a confirmation is valid. Rejects if the lock is lost, or cannot be read. */
  async confirmed(): Promise<void> {
    for (;;) {
      if (this.loss !== null) throw this.loss;
      if (this.file.clock.now() < this.validUntil) return;
      await this.confirm();
    }
  }

  /** Stops confirming in advance, and waits until the file is closed. */
  async stop(): Promise<void> {
    this.cancelTimer();
    await this.reading?.catch(() => undefined);
  }

  private confirm(): Promise<void> {
    this.reading ??= this.read().finally(() => {
      this.reading = null;
    });
    return this.reading;
  }

  private async read(): Promise<void> {
    const { files, clock, path, token } = this.file;
    const startedAt = clock.now();
    const bytes = await readEntireFile(files, path).catch((error: unknown) => {
      if (errorCode(error) !== 'ENOENT') throw error;
      return new Uint8Array(0);
    });

    if (new TextDecoder().decode(bytes).includes(token)) {
      this.validUntil = startedAt + VALID_MS;
      return;
    }

    this.cancelTimer();
    this.loss = new WalError('log-in-use', `${path} was removed, or another process has taken it over`);
    this.onLost(this.loss);
  }
}
