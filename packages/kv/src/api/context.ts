/** The state that a {@link Kv} shares with its watches, leases and recipes, and their common handling of failures. */
import type { Clock } from '@dsys/core/driver';
import { NotApplied, OutcomeUnknown } from '@dsys/core/service';
import * as shared from '@dsys/core/service/internal';
import type { KvBackend } from '../backend.js';

export interface Context {
  readonly backend: KvBackend;
  readonly clock: Clock;
  /** Aborts when `close` is called. */
  readonly closing: AbortSignal;
  /** The leases that `close` must revoke. Each first waits for the work that runs under it, until `timeout` aborts. */
  readonly leases: Set<{ close(timeout: AbortSignal): Promise<void> }>;
}

const FIRST_RETRY_MS = 50;
const MAX_RETRY_MS = 1000;

export const isClosed = (error: unknown): boolean =>
  (error instanceof NotApplied || error instanceof OutcomeUnknown) && error.code === 'closed';

/** Whether the store was unreachable, as opposed to refusing the request. */
export const isOutage = (error: unknown): boolean =>
  error instanceof OutcomeUnknown ||
  (error instanceof NotApplied && (error.code === 'timeout' || error.code === 'unavailable'));

/**
 * Repeats an idempotent attempt with exponential backoff. Rejects if the signal aborts or the store closes.
 *
 * @param onFailure - Receives every other error. It ends the retries by throwing.
 */
export async function retry<T>(
  { clock }: Context,
  signal: AbortSignal,
  attempt: () => Promise<T>,
  onFailure?: (error: unknown) => void,
): Promise<T> {
  for (let delayMs = FIRST_RETRY_MS; ; delayMs = Math.min(2 * delayMs, MAX_RETRY_MS)) {
    signal.throwIfAborted();
    try {
      return await attempt();
    } catch (error) {
      signal.throwIfAborted();
      if (isClosed(error)) throw error;
      onFailure?.(error);
    }
    await shared.pause(clock, delayMs, signal);
  }
}
