/** Timeouts, polling and progress reports. */

import { setTimeout as delay } from 'node:timers/promises';
import { abortable } from '@dsys/codec';
import { ChaosError, messageOf } from '../errors.ts';

const POLL_MS = 20;
/** A check that hangs, for example on a connection that was opened too early, is retried with twice this timeout. */
const ATTEMPT_TIMEOUT_MS = 5000;
const PROGRESS_MS = 2000;

/** Waits, or rejects with the signal's reason. */
export async function sleep(ms: number, signal?: AbortSignal): Promise<void> {
  await delay(ms, undefined, { signal }).catch((error) => Promise.reject(signal?.reason ?? error));
}

/** Runs `work`, and rejects on a timeout or an abort, even if `work` ignores the signal that it receives. */
export async function withTimeout<T>(
  work: (signal: AbortSignal) => T,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<Awaited<T>> {
  signal.throwIfAborted();
  const attempt = new AbortController();
  const abort = (): void => attempt.abort(signal.reason);
  const timer = setTimeout(() => attempt.abort(new Error(`no response within ${timeoutMs} ms`)), timeoutMs);
  signal.addEventListener('abort', abort);

  try {
    return await abortable(work(attempt.signal), attempt.signal);
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', abort);
  }
}

/** Retries `check` until its result is truthy. Errors count as false, and the last one is reported on a timeout. */
export async function until(what: string, check: () => unknown, timeoutMs: number, signal: AbortSignal): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  let lastError = '';
  let attemptTimeoutMs = ATTEMPT_TIMEOUT_MS;
  do {
    const startedAt = performance.now();
    try {
      if (await withTimeout(() => check(), Math.ceil(Math.min(timeoutMs, attemptTimeoutMs)), signal)) return;
    } catch (error) {
      attemptTimeoutMs = Math.max(attemptTimeoutMs, 2 * (performance.now() - startedAt));
      lastError = ` (last error: ${messageOf(error)})`;
    }
    await sleep(POLL_MS, signal);
  } while (performance.now() < deadline);
  throw new ChaosError('timeout', `Timed out after ${timeoutMs} ms while waiting for ${what}${lastError}`);
}

export const printProgress = (status: string): void => void process.stderr.write(`chaos: ${status}\n`);

/** Reports the elapsed time and `status()` periodically, until the returned function is called. */
export function reportProgress(onProgress: (status: string) => void, status: () => string): () => void {
  const startedAt = performance.now();
  const report = (): void => onProgress(`${Math.round((performance.now() - startedAt) / 1000)} s, ${status()}`);
  const timer = setInterval(report, PROGRESS_MS);
  return () => clearInterval(timer);
}
