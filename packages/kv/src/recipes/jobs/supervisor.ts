/** Calls a job, enforces its run timeout, and reports its outcome to `onError`, the log and the metrics. */
import { isError } from '@dsys/codec';
import { type Context, wallNow } from '../../api/context.ts';
import { LeaseEnded } from '../../api/lease.ts';
import { Deferred, Scope, wakeUnlessAborted } from '../../api/scope.ts';
import { describeError, type LogFields } from '../background.ts';
import { ownershipOf } from '../lock.ts';
import type { Ticket } from '../queue.ts';
import { JobError } from './job-error.ts';
import type { JobSettings } from './settings.ts';
import type { RunOutcome, RunRecord } from './types.ts';

/** A job with a short period may overrun it routinely. */
const MIN_OVERDUE_MS = 10_000;
const MAX_ERROR_LENGTH = 500;
const FINAL_OUTCOMES: readonly RunOutcome[] = ['succeeded', 'failed', 'timed-out', 'aborted', 'crashed'];

export interface RunResult {
  readonly record: RunRecord;
  /** Whether the job ignored its timeout, and is still running. */
  readonly isAbandoned: boolean;
}

interface Result {
  readonly outcome: RunOutcome;
  readonly error?: unknown;
}

export class Supervisor {
  readonly #context: Context;
  readonly #settings: JobSettings;
  readonly #aborting: AbortSignal;

  /** @param aborting - Aborts the run, because the schedule has stopped. */
  constructor(context: Context, settings: JobSettings, aborting: AbortSignal) {
    this.#context = context;
    this.#settings = settings;
    this.#aborting = aborting;
    for (const outcome of FINAL_OUTCOMES) context.telemetry.jobRuns(settings.fullName, outcome);
  }

  /**
   * Performs a run that has been recorded as started. It never rejects.
   *
   * @param onStart - Called just before the job.
   */
  run(ticket: Ticket, started: RunRecord, onStart: () => void): Promise<RunResult> {
    return this.#context.jobStarts.inSlice(() => {
      onStart();
      return this.#supervise(ticket, started);
    });
  }

  async #supervise(ticket: Ticket, started: RunRecord): Promise<RunResult> {
    const { clock, closing, telemetry } = this.#context;
    const { fullName, runTimeoutMs } = this.#settings;
    const startMs = clock.now();
    const scope = new Scope(this.#aborting, ticket.lease.signal);
    const timers = new Scope(closing);
    const abandoned = new Deferred();
    wakeUnlessAborted(clock, runTimeoutMs, timers.signal, () => {
      scope.abort(new JobError('timed-out', `The run did not end within runTimeoutMs (${runTimeoutMs} ms).`));
      wakeUnlessAborted(clock, ticket.lease.ttlSeconds * 1000, timers.signal, abandoned.resolve);
    });
    this.#reportWhileOverdue(started, timers.signal);

    const returned = await Promise.race([
      this.#call(ticket, started, scope.signal),
      abandoned.promise.then(() => null),
    ]);
    const { outcome, error } = returned ?? interruptionOf(scope.signal, scope.signal.reason);
    timers.abort();
    scope.abort(new LeaseEnded('released'));

    const durationMs = Math.round(clock.now() - startMs);
    const record: RunRecord =
      outcome === 'succeeded'
        ? { ...started, outcome, durationMs, lastSuccessMs: wallNow(this.#context) }
        : { ...started, outcome, durationMs, error: describeError(error).slice(0, MAX_ERROR_LENGTH) };
    telemetry.jobDuration(fullName).record(durationMs);
    this.#reportEnd(record, error);
    return { record, isAbandoned: returned === null };
  }

  reportCrash(run: RunRecord): void {
    const message = `The run on ${JSON.stringify(run.instance)} recorded no outcome: that instance died or lost the lock.`;
    this.#reportEnd(run, new JobError('crashed', message));
  }

  async #call(ticket: Ticket, { scheduledMs, attempt }: RunRecord, signal: AbortSignal): Promise<Result> {
    const { job, timetable } = this.#settings;
    try {
      // The response to the claim may be old, if it was delayed or the process was paused.
      if (signal.aborted || !ticket.lease.isAlive()) throw signal.reason;

      await job({
        ...ownershipOf(ticket),
        signal,
        tick: Math.floor(scheduledMs / timetable.unitMs),
        scheduledMs,
        attempt,
      });

      // A job may react to its signal by returning early.
      signal.throwIfAborted();
      return { outcome: 'succeeded' };
    } catch (error) {
      return signal.aborted ? interruptionOf(signal, error) : { outcome: 'failed', error };
    }
  }

  /** Reports after three periods, and again whenever the duration has doubled. */
  #reportWhileOverdue(run: RunRecord, ended: AbortSignal): void {
    const { timetable, report } = this.#settings;
    const reportAt = (durationMs: number, delayMs: number): void =>
      wakeUnlessAborted(this.#context.clock, delayMs, ended, () => {
        const message = `The run has lasted ${durationMs} ms, and later ticks wait for it. Limit it with runTimeoutMs.`;
        report(new JobError('overdue', message), 'job run is overdue', this.#fieldsOf({ ...run, durationMs }));
        reportAt(2 * durationMs, durationMs);
      });
    const thirdTickMs = timetable.next(timetable.next(timetable.next(run.scheduledMs)));
    const overdueMs = Math.max(MIN_OVERDUE_MS, thirdTickMs - run.scheduledMs);
    reportAt(overdueMs, overdueMs);
  }

  #reportEnd(run: RunRecord, error: unknown): void {
    const { jobRuns, log } = this.#context.telemetry;
    const { fullName, report } = this.#settings;
    const fields = this.#fieldsOf(run);
    jobRuns(fullName, run.outcome).value++;

    if (run.outcome === 'succeeded') {
      log('debug', 'job run succeeded', fields);
    }
    // A job that stops because the schedule was closed has not failed.
    else if (this.#aborting.aborted && error === this.#aborting.reason) {
      log('info', 'job run was stopped', fields);
    } else {
      report(error, 'job run failed', fields);
    }
  }

  #fieldsOf({ instance, scheduledMs, attempt, maxAttempts, token, outcome, durationMs }: RunRecord): LogFields {
    return { job: this.#settings.fullName, instance, scheduledMs, attempt, maxAttempts, token, outcome, durationMs };
  }
}

/** Node.js wraps a signal's reason in an `AbortError`, whose message does not name the cause. */
const interruptionOf = ({ reason }: AbortSignal, error: unknown): Result => ({
  outcome: reason instanceof JobError ? 'timed-out' : 'aborted',
  error: isError(error) && error.name === 'AbortError' ? reason : error,
});
