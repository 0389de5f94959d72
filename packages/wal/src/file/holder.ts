/**
 * Identifies the process that holds a lock, and checks whether it is still running. This process check complements the
 * socket check in `owner-liveness.ts`. It starts from the holder's pid:
 *
 *     another boot of the machine                     dead
 *     this boot, our pid namespace                    alive if a process has this pid and the start time in the file;
 *                                                     the pid may have been reused
 *     this boot, another pid namespace (a container)  unknown: it counts as alive unless `takeOverLock` is set
 *     macOS                                           alive if `ps` lists this pid with the start time in the file
 *     another system without /proc                    alive if a process has this pid
 */
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readFileSync, readlinkSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';
import { errorCode } from './filesystem.ts';

/** The process that holds a lock. */
export interface Holder {
  readonly token: string;
  readonly pid: number;
  /** The id of the machine's boot; '' where unknown. */
  readonly bootId: string;
  /** When the process started, in a form that depends on the system and is only compared; '' where unknown. */
  readonly started: string;
  /** The pid namespace of the process; '' where unknown. */
  readonly namespace: string;
  /** Whether the holder listens on a socket in the log directory. */
  readonly listens?: boolean;
  /** Whether the holder listens on a Windows named pipe. Releases up to 0.4 ignore this field, and check the pid. */
  readonly hasPipe?: boolean;
  /** Whether the holder is a worker thread, which can end before its process does. Older lock files omit this field. */
  readonly isWorker?: boolean;
  /** The counter that a holder on a shared volume keeps changing (`lease.ts`). Releases up to 0.5 ignore this field. */
  readonly renewal?: string;
}

/** Liveness of a holder. `unknown` means that it is not visible to this process. */
export type Liveness = 'alive' | 'dead' | 'unknown';

/** Parses a lock file. Returns `null` if it is invalid. */
export function parseHolder(text: string): Holder | null {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return null;
  }

  if (typeof value !== 'object' || value === null) return null;

  const { token, pid, bootId, started, namespace, listens, hasPipe, isWorker, renewal } = value as Record<
    string,
    unknown
  >;
  const isString = (field: unknown): field is string => typeof field === 'string';
  if (!isString(token) || !/^[0-9a-f]{16}$/.test(token) || !Number.isSafeInteger(pid) || (pid as number) < 1) {
    return null;
  }
  if (!isString(bootId) || !isString(started) || !isString(namespace)) return null;

  return {
    token,
    pid: pid as number,
    bootId,
    started,
    namespace,
    ...(listens === true ? { listens } : {}),
    ...(hasPipe === true ? { hasPipe } : {}),
    ...(isWorker === true ? { isWorker } : {}),
    ...(isString(renewal) ? { renewal } : {}),
  };
}

/** Checks whether the holder's process is running. A process in another container is `unknown`. */
export function processLiveness(
  holder: Holder,
  own: Holder,
  startOf: (pid: number) => string | null = startOfProcess,
): Liveness {
  if (holder.bootId !== own.bootId) return 'dead';
  if (holder.namespace !== own.namespace) return 'unknown';
  const started = startOf(holder.pid);
  if (started === null) return 'dead';
  return holder.started === '' || started === '' || holder.started === started ? 'alive' : 'dead';
}

/**
 * The process check for a holder with a socket. It returns `dead` if it finds no sign of a live holder, which leaves
 * the decision to the socket check.
 *
 * A running process is not enough, because it outlives a worker thread that held the lock. The kernel closes the socket
 * when the thread ends, so the holder is alive exactly as long as the kernel lists the socket. Unlike a connection
 * attempt, this does not depend on the mount through which the directory is reached.
 */
export function listenerLiveness(
  holder: Holder,
  own: Holder,
  startOf: (pid: number) => string | null = startOfProcess,
  socketsOf: (pid: number) => string | null = unixSocketsOf,
): Liveness {
  const isRunning = holder.pid !== 0 && processLiveness(holder, own, startOf) === 'alive';
  // A holder without a visible pid may still share the network namespace of this process.
  const sockets = socketsOf(isRunning ? holder.pid : own.pid);
  if (sockets !== null) return sockets.includes(`lock-${holder.token}.`) ? 'alive' : 'dead';
  // The sockets cannot be listed, so only the pid is available. A running process does not prove that a worker thread
  // is alive. Without a start time the pid may also have been reused, so the result is at best `unknown`.
  return isRunning && holder.isWorker !== true && holder.pid !== own.pid ? 'unknown' : 'dead';
}

/** Lists the Unix sockets in the network namespace of a process, with their paths. Returns `null` if that is not possible. */
function unixSocketsOf(pid: number): string | null {
  const sockets = ifReadable(() => readFileSync(`/proc/${pid}/net/unix`, 'utf8'));
  if (sockets !== '') return sockets;
  // A zombie (a process that has ended, but that its parent has not reaped) keeps its pid and has no sockets.
  return /\) Z [^)]*$/.test(ifReadable(() => readFileSync(`/proc/${pid}/stat`, 'utf8'))) ? '' : null;
}

/** Describes this process, with a new token. */
export function thisProcess(): Holder {
  const token = randomBytes(8).toString('hex');
  const bootId = ifReadable(() => readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim());
  const namespace = ifReadable(() => readlinkSync('/proc/self/ns/pid'));
  return {
    token,
    pid: process.pid,
    bootId,
    started: startOfProcess(process.pid) ?? '',
    namespace,
    ...(isMainThread ? {} : { isWorker: true }),
  };
}

/** Returns a process's start time, '' if the system does not report it, or `null` if the process does not exist. */
function startOfProcess(pid: number): string | null {
  const stat = ifReadable(() => readFileSync(`/proc/${pid}/stat`, 'utf8'));
  // The process name is in parentheses and may contain any character, so count fields after the last parenthesis. The
  // first of those is field 3, and the start time is field 22.
  if (stat !== '') return stat.slice(stat.lastIndexOf(')') + 2).split(' ')[22 - 3] ?? '';
  try {
    process.kill(pid, 0);
  } catch (error) {
    if (errorCode(error) === 'ESRCH') return null;
  }
  return process.platform === 'darwin' ? ifReadable(() => startOnMacOs(pid)) : '';
}

/**
 * Returns the line of `ps` with a process's pid and start time. macOS stores that time when it creates the process
 * (`p_start` in XNU's `bsd/kern/kern_fork.c`), so setting the clock cannot make a live holder look like another process.
 */
function startOnMacOs(pid: number): string {
  return execFileSync('/bin/ps', ['-o', 'pid=', '-o', 'lstart=', '-p', String(pid)], {
    // The holder and a contender must get the same text, whatever their time zones and languages.
    env: { TZ: 'UTC0', LC_ALL: 'C' },
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'ignore'],
    timeout: 5_000,
  }).trim();
}

function ifReadable(read: () => string): string {
  try {
    return read();
  } catch {
    return '';
  }
}
