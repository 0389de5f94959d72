/** The state that a {@link Kv} shares with its watches, leases and recipes, and their common handling of failures. */
import type { Clock } from '@dsys/core/driver';
import { NotApplied, OutcomeUnknown } from '@dsys/core/service';
import * as shared from '@dsys/core/service/internal';
import type {
  CallOptions,
  ChangeStream,
  ExecuteOptions,
  GrantOptions,
  KvBackend,
  PriorityOptions,
} from '../backend.ts';
import { KvError } from '../errors.ts';
import type { KvRequest, ResponseTo, WatchRequest } from '../model.ts';
import type { PendingWrites } from '../pending-writes.ts';
import type { Crowd } from '../recipes/crowd.ts';
import type { StartLimiter } from '../recipes/jobs/start-limiter.ts';
import type { Registrar } from '../recipes/registrar.ts';
import type { UpdateQueue } from '../recipes/update.ts';
import type { Telemetry } from './telemetry.ts';

export type Stream = Pick<ChangeStream, 'next' | 'close'>;

/** The part of a backend that a namespace uses. */
export interface Backend extends Pick<KvBackend, 'renewLease'> {
  readonly hasAtomicTtl: boolean;
  newLeaseId(): bigint | undefined;
  execute<R extends KvRequest>(request: R, options?: ExecuteOptions): Promise<ResponseTo<R>>;
  grantLease(ttlSeconds: number, id: bigint, options?: GrantOptions): ReturnType<KvBackend['grantLease']>;
  revokeLease(id: bigint, options?: PriorityOptions): Promise<number>;
  watch(request: WatchRequest, options?: CallOptions): Promise<Stream>;
}

export interface Context {
  readonly backend: Backend;
  /** The prefix that `backend` adds to all keys. A store's namespaces share all other fields. */
  readonly prefix: string;
  /** The backend without that prefix. */
  readonly root: Backend;
  readonly clock: Clock;
  readonly telemetry: Telemetry;
  /** The default timeout of a call. */
  readonly timeoutMs: number;
  /** The watches that must be open before a write is sent. */
  readonly opening: Set<Promise<unknown>>;
  /** The application's unfinished writes, which the release of a lock must not overtake. */
  readonly writes: PendingWrites;
  /** The window for writes that take several steps. The backend queues single requests. */
  readonly multiStep: shared.CallQueue;
  /** The keys that have unfinished updates. */
  readonly updates: Map<string, UpdateQueue>;
  /** The full names of the locks whose own key etcd's permissions hide from this client. */
  readonly unreadableNames: Set<string>;
  /** The waiters for each lock, election and semaphore that has any. */
  readonly crowds: Map<string, Crowd>;
  /** The full names of the jobs that have not been stopped. */
  readonly jobNames: Set<string>;
  readonly jobStarts: StartLimiter;
  /** The open registrations by their full key, oldest first. A key has several only until the newest is listed. */
  readonly registrars: Map<string, Set<Registrar>>;
  /** Aborts when `close` is called. Jobs then start no further runs. */
  readonly stopping: AbortSignal;
  /** One signal per job, which aborts and is removed once the job has drained. */
  readonly drains: Set<AbortSignal>;
  /** Aborts after `stopping`, once all jobs have drained. */
  readonly closing: AbortSignal;
  /** The leases that `close` must revoke. Each first waits for the work that runs under it, until `timeout` aborts. */
  readonly leases: Set<{ close(timeout: AbortSignal): Promise<void> }>;
}

const FIRST_RETRY_MS = 50;
const MAX_RETRY_MS = 1000;

/** Returns the pause after a failed attempt. `retries` is the number of earlier pauses. */
export const retryDelayMs = (retries: number): number => Math.min(FIRST_RETRY_MS * 2 ** retries, MAX_RETRY_MS);

export const isClosed = (error: unknown): boolean =>
  (error instanceof NotApplied || error instanceof OutcomeUnknown) && error.code === 'closed';

/** Whether the store was unreachable or overloaded, as opposed to refusing the request. */
export const isOutage = (error: unknown): boolean =>
  error instanceof OutcomeUnknown ||
  (error instanceof NotApplied && ['timeout', 'unavailable', 'overloaded', 'diverged'].includes(error.code));

/** Whether the store reported that it is full. etcd may have applied the write anyway, so its outcome is unknown. */
export const isFull = (error: unknown): boolean => error instanceof KvError && error.code === 'quota-exceeded';

/** Whether etcd's permissions exclude a key of the request. */
export const isDenied = (error: unknown): boolean =>
  error instanceof NotApplied && error.message.includes('etcdserver: permission denied');

export const wallNow = ({ clock }: Context): number => Math.floor(clock.wallNow?.() ?? Date.now());

/** Returns a valid `timeoutMs` for a request that must end at a deadline. */
export const remainingMs = ({ clock }: Context, deadlineMs: number): number =>
  Math.max(1, Math.floor(deadlineMs - clock.now()));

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
  for (let retries = 0; ; retries++) {
    signal.throwIfAborted();
    try {
      return await attempt();
    } catch (error) {
      signal.throwIfAborted();
      if (isClosed(error)) throw error;
      onFailure?.(error);
    }
    await shared.pause(clock, retryDelayMs(retries), signal);
  }
}
