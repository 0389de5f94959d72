/** The public types of scheduled jobs. A *tick* is a time at which a job is due, and a *run* is one attempt at a tick. */
import type { LeaseTiming } from '../../api/lease.ts';
import type { BackgroundOptions } from '../background.ts';
import type { Ownership } from '../lock.ts';

/**
 * Options of {@link Kv.every} and {@link cron}.
 *
 * A job writes these messages to the store's `log`:
 *
 * | Message | Level | Main fields |
 * | --- | --- | --- |
 * | `job run failed` | error | `job`, `outcome`, `attempt`, `maxAttempts`, `token`, `instance`, `error`, `stack` |
 * | `job run is overdue` | error | `job`, `durationMs` |
 * | `job does not run, because its name overlaps data` | error | `job`, `error` |
 * | `background task failed` | error | `recipe`, `key`, `error` |
 * | `job skipped late ticks` | warn | `job`, `firstSkippedMs`, `maxLatenessMs` |
 * | `restored the deleted keys of a job` | warn | `job` |
 * | `a job shares its prefix with other keys; …` | warn | `job`, `key` |
 * | `job run was stopped` | info | `job`, `attempt` |
 * | `job skipped ticks` | info | `job`, `firstSkippedMs`, `scheduledMs` |
 * | `job run succeeded` | debug | `job`, `durationMs` |
 */
export interface EveryOptions extends LeaseTiming, BackgroundOptions {
  /**
   * Maximum number of runs per tick. With 1, a tick runs at most once. With more, it runs at least once: a run that
   * threw, crashed, timed out or was aborted is retried under a new fencing token, so the job must be idempotent. Later
   * ticks wait for the retries.
   *
   * @defaultValue 1
   */
  readonly maxAttempts?: number | undefined;
  /**
   * Delay before the first retry, in milliseconds. It doubles with each further retry.
   *
   * @defaultValue 1,000
   */
  readonly retryDelayMs?: number | undefined;
  /**
   * Maximum delay before a retry, in milliseconds.
   *
   * @defaultValue 60,000, or `retryDelayMs` if that is longer
   */
  readonly maxRetryDelayMs?: number | undefined;
  /**
   * The ticks to run if several have passed during downtime or a long run: only the latest, or all in order.
   *
   * @defaultValue `'latest'`
   */
  readonly missedTicks?: 'latest' | 'all' | undefined;
  /**
   * Maximum time between a tick and its first run, in milliseconds. An older tick is skipped with a warning.
   *
   * @defaultValue no limit
   */
  readonly maxLatenessMs?: number | undefined;
  /**
   * Time after which a run's signal aborts, in milliseconds. If the job has not returned one TTL later, its lease is
   * left to expire, and the schedule continues without it.
   *
   * @defaultValue no limit
   */
  readonly runTimeoutMs?: number | undefined;
  /**
   * Time for which a run may continue after the schedule or the store is closed, before its signal aborts, in
   * milliseconds.
   *
   * @defaultValue 0
   */
  readonly drainMs?: number | undefined;
  /**
   * Whether a new job may have a name that is itself a key, or that has data under `name/`. Reads of that prefix then
   * return the job's keys, and deleting it aborts a run. Without this option, such a job does not run, and reports a
   * `RangeError` at every tick. A job that already has records in the store runs in either case.
   *
   * @defaultValue `false`
   */
  readonly allowKeyOverlap?: boolean | undefined;
}

/** Options of {@link cron}. */
export interface CronOptions extends EveryOptions {
  /**
   * The IANA time zone of the expression, such as `Europe/Berlin`. The machine's own zone is never used, because all
   * instances must agree.
   *
   * @defaultValue `'UTC'`
   */
  readonly timeZone?: string | undefined;
}

/** One run of a job. Its signal also aborts at the run timeout and when the schedule stops, with other reasons. */
export interface Run extends Ownership {
  /** The number of the period since the Unix epoch. For a cron job, it is the tick's Unix time in seconds. */
  readonly tick: number;
  /** The tick's time, in milliseconds since the Unix epoch. All attempts share it, so it suits an idempotency key. */
  readonly scheduledMs: number;
  /** The number of this attempt at the tick, starting at 1. */
  readonly attempt: number;
}

/** This instance's participation in a job. */
export interface Schedule {
  /**
   * Stops the schedule, aborts the signal of a running job after `drainMs`, and waits for that job. Do not await it
   * inside the job.
   */
  close(): Promise<void>;
  /** Calls `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * The state of a run.
 *
 * - `running`: it has not ended.
 * - `succeeded`: the job returned before its signal aborted.
 * - `failed`: the job threw before its signal aborted.
 * - `timed-out`: its signal aborted at `runTimeoutMs`.
 * - `aborted`: its signal aborted for another reason, such as a shutdown.
 * - `crashed`: its instance died or lost the lock before it could record another outcome.
 */
export type RunOutcome = 'running' | 'succeeded' | 'failed' | 'timed-out' | 'aborted' | 'crashed';

/** The stored record of a job's last run. Times are in milliseconds since the Unix epoch. */
export interface RunRecord {
  /** The member's ID, or the client's `host:pid`. */
  readonly instance: string;
  /** The run's fencing token. */
  readonly token: number;
  /** The time of its tick. */
  readonly scheduledMs: number;
  /** The number of the attempt, starting at 1. */
  readonly attempt: number;
  /** The instance's `maxAttempts`. */
  readonly maxAttempts: number;
  /** The time at which it started. */
  readonly startedMs: number;
  /** Its duration in milliseconds, or `null` if it is running or has crashed. */
  readonly durationMs: number | null;
  /** Its state. */
  readonly outcome: RunOutcome;
  /** The first 500 characters of the messages of the error and its causes, or `null`. */
  readonly error: string | null;
  /** The time at which the job's last successful run ended, or `null` if there was none. */
  readonly lastSuccessMs: number | null;
}
