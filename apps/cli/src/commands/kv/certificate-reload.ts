/**
 * Reloads the certificate files of `dsys kv serve`. It compares their contents at intervals, because file events are
 * unreliable when a tool renames files or switches a symbolic link.
 */
import { statSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import type { Io } from '../../shared/io.ts';
import { commandErrorOf, type Flags } from './errors.ts';
import type { Log } from './running.ts';

const POLL_MS = 1_000;

/** The files of one port. */
interface Source<T> {
  readonly port: 'peer' | 'client';
  readonly paths: readonly (string | undefined)[];
  readonly flags: Flags;
  /** The credentials with which the port was opened, or undefined if it has none. */
  readonly initial: T | undefined;
  read(): T;
  apply(credentials: T): void;
}

export class CertificateReloader {
  private readonly log: Log;
  private readonly checks: ((isForced: boolean) => void)[] = [];
  private readonly timer = setInterval(() => this.check(false), POLL_MS);
  private readonly releaseSignal: (() => void) | undefined;

  constructor(io: Io, log: Log) {
    this.log = log;
    this.releaseSignal = io.onHangup?.(() => this.check(true));
  }

  watch<T>({ port, paths, flags, initial, read, apply }: Source<T>): void {
    if (initial === undefined) return;

    let applied: T = initial;
    let previous: T = initial;
    let reported = '';
    this.checks.push((isForced) => {
      try {
        // Reading a pipe again could block the member.
        const special = paths.find((path) => path !== undefined && !statSync(path).isFile());
        if (special !== undefined) throw new Error(`${special} is not a regular file`);

        const current = read();
        // A tool may be between writing the certificate and the key.
        const isSettled = isDeepStrictEqual(current, previous);
        previous = current;

        if (isForced || (isSettled && !isDeepStrictEqual(current, applied))) {
          apply(current);
          applied = current;
          this.log('info', `reloaded the certificates of the ${port} port`, {});
        }
        reported = '';
      } catch (error) {
        const { message } = commandErrorOf(error, flags) as Error;
        if (isForced || message !== reported) {
          this.log('warn', `kept the old certificates of the ${port} port: ${message}`, {});
        }
        reported = message;
      }
    });
  }

  close(): void {
    clearInterval(this.timer);
    this.releaseSignal?.();
  }

  private check(isForced: boolean): void {
    for (const check of this.checks) check(isForced);
  }
}
