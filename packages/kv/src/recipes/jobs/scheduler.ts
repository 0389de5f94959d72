/**
 * Decides when this instance runs a job. An instance that finds work acquires the job's lock, records the start of a
 * run, calls the job, records the outcome and releases the lock. Every record is written under the lock's guard.
 *
 * At most once: a first attempt claims its tick before the job is called, and claims only move forward.
 *
 * At least once: the claim and the run's record are one transaction, and no later tick is claimed while that record
 * calls for a retry. Other instances queue for the lock during a run. A holder that finds another token's run without
 * an outcome knows that it can no longer record one, and marks it as crashed.
 *
 * `docs/decisions/0089-jobs-and-primitives.md` has the reasons.
 */
import * as shared from '@dsys/core/service/internal';
import { type Context, isFull, isOutage, retry, wallNow } from '../../api/context.ts';
import { Scope, wakeUnlessAborted } from '../../api/scope.ts';
import { LAST_TICK } from '../layout.ts';
import { contend, instanceOf, type Ticket } from '../queue.ts';
import { JobKeys, type JobState, MAX_SKEW_MS } from './job-keys.ts';
import type { JobSettings } from './settings.ts';
import { type RunResult, Supervisor } from './supervisor.ts';
import type { RunRecord } from './types.ts';

/** Timers do not follow the wall clock when it is set or the machine is suspended, so it is read again this often. */
const MAX_SLEEP_MS = 10_000;
/** Timeout for recording an outcome after the schedule has stopped or the lease has ended. */
const LAST_WRITE_MS = 2000;

type Due = Pick<RunRecord, 'scheduledMs' | 'attempt'>;

export class Scheduler {
  readonly #context: Context;
  readonly #settings: JobSettings;
  readonly #stopping: AbortSignal;
  readonly #aborting: AbortSignal;
  readonly #keys: JobKeys;
  readonly #supervisor: Supervisor;
  /** Only later ticks are due. */
  #sinceMs: number;
  /** The ticks up to this time that exceeded `maxLatenessMs` have been logged. */
  #loggedMs = Number.NEGATIVE_INFINITY;

  /**
   * @param stopping - Prevents further runs.
   * @param aborting - Aborts the current run. It follows `stopping` after the drain time.
   */
  constructor(context: Context, settings: JobSettings, stopping: AbortSignal, aborting: AbortSignal) {
    this.#context = context;
    this.#settings = settings;
    this.#stopping = stopping;
    this.#aborting = aborting;
    this.#keys = new JobKeys(context, settings.fullName);
    this.#supervisor = new Supervisor(context, settings, aborting);
    this.#sinceMs = settings.timetable.since(wallNow(context));
  }

  /** Rejects once the schedule has stopped or the store closes. */
  async run(): Promise<never> {
    const { timetable, allowKeyOverlap } = this.#settings;
    if (!allowKeyOverlap) await this.#untilNoOverlap();

    const own = { schedule: timetable.description, sinceMs: this.#sinceMs };
    this.#sinceMs = await this.#inSlot(() => this.#keys.register(own, { signal: this.#stopping }));
    for (;;) await this.#inSlot((release) => this.#step(release));
  }

  /** Runs `work` in a slot of the `StartLimiter`. It reports each failure, and tries again. */
  #inSlot<T>(work: (release: () => void) => Promise<T>): Promise<T> {
    const signal = this.#stopping;
    return retry(this.#context, signal, () => this.#context.jobStarts.withSlot(signal, work), this.#settings.report);
  }

  /** Reports at every tick while the job is refused. It writes nothing, because any record would end the refusal. */
  async #untilNoOverlap(): Promise<void> {
    const { fullName, timetable, report } = this.#settings;
    for (;;) {
      const refusal = await this.#inSlot(() => this.#keys.checkOverlap({ signal: this.#stopping }));
      if (refusal === null) return;
      report(refusal, 'job does not run, because its name overlaps data', { job: fullName });

      const nowMs = wallNow(this.#context);
      const tickMs = timetable.next(nowMs);
      await this.#sleep(nowMs, tickMs);
      // The refused ticks do not count as missed.
      this.#sinceMs = Math.min(tickMs - 1, wallNow(this.#context));
    }
  }

  /** @param release - Releases this job's slot in the `StartLimiter`. */
  async #step(release: () => void): Promise<void> {
    const { fullName, timetable, report } = this.#settings;
    const call = { signal: this.#stopping };
    const state = await this.#read(call.signal);
    await this.#keys.repair(state, { schedule: timetable.description, sinceMs: this.#sinceMs }, call);

    const nowMs = wallNow(this.#context);
    // The clock may have been ahead when this instance started.
    this.#sinceMs = Math.min(this.#sinceMs, timetable.since(nowMs));

    const lastSuccessMs = state.run?.lastSuccessMs ?? null;
    if (lastSuccessMs !== null) this.#context.telemetry.jobLastSuccess(fullName).value = lastSuccessMs / 1000;
    const aheadMs = state.claimedMs - nowMs;
    if (aheadMs > MAX_SKEW_MS) {
      const remedy = `Correct the clocks, and delete the key ${JSON.stringify(`${fullName}/${LAST_TICK}`)}.`;
      report(new RangeError(`The job is suspended, because its last run is ${aheadMs} ms in the future. ${remedy}`));
    }

    this.#logLateTicks(state, nowMs);
    const due = this.#due(state, nowMs);
    if (due !== null) this.#keys.noteContested(due.scheduledMs);
    if (state.run?.outcome === 'running' || due !== null) return this.#takeTurn(release);

    release();
    await this.#sleep(nowMs, timetable.next(nowMs));
  }

  /** An instance with a slower clock may have begun at an earlier tick. Ignoring that would skip the ticks in between. */
  async #read(signal: AbortSignal): Promise<JobState> {
    const state = await this.#keys.read({ signal });
    if (state.schedule?.schedule === this.#settings.timetable.description) {
      this.#sinceMs = Math.min(this.#sinceMs, state.schedule.sinceMs);
    }
    return state;
  }

  /** Returns the run that should start now. */
  #due({ run, claimedMs }: JobState, nowMs: number): Due | null {
    const { timetable, maxAttempts, maxLatenessMs, missedTicks } = this.#settings;
    // During a deployment, both the code that ran and the code that would retry must allow it.
    if (run !== null && run.outcome !== 'succeeded' && run.attempt < Math.min(run.maxAttempts, maxAttempts)) {
      return { scheduledMs: run.scheduledMs, attempt: run.attempt + 1 };
    }
    const oldestMs = timetable.next(Math.max(claimedMs, this.#sinceMs, nowMs - maxLatenessMs - 1));
    if (oldestMs > nowMs) return null;
    return { scheduledMs: missedTicks === 'all' ? oldestMs : Math.max(oldestMs, timetable.latest(nowMs)), attempt: 1 };
  }

  /** Also ends if the wall clock is set back, because an earlier tick may then be the next one. */
  async #sleep(fromMs: number, untilMs: number): Promise<void> {
    for (let nowMs = fromMs; nowMs >= fromMs && nowMs < untilMs; nowMs = wallNow(this.#context)) {
      await shared.pause(this.#context.clock, Math.min(untilMs - nowMs, MAX_SLEEP_MS), this.#stopping);
      this.#stopping.throwIfAborted();
    }
  }

  async #takeTurn(release: () => void): Promise<void> {
    const { name, timing } = this.#settings;
    const value = instanceOf(this.#context);

    // Waiting for the lock, instead of giving up, lets this instance take over if the holder dies.
    const contender = {
      name,
      value,
      timing,
      holder: 'callback',
      signal: this.#stopping,
      waits: true,
      onWait: release,
    } as const;

    const ticket = (await contend(this.#context, contender))!;
    const scope = new Scope(this.#aborting, ticket.lease.signal);
    const { signal } = scope;
    let runResult: RunResult | undefined;
    try {
      const started = await this.#persistently(signal, () => this.#start(ticket, signal, release));
      if (started === null) return;
      runResult = await this.#supervisor.run(ticket, started, release);
      const { record } = runResult;
      await this.#persistently(signal, () => this.#keys.finish(ticket, record, { signal })).catch(() =>
        this.#keys.finish(ticket, record, { timeoutMs: LAST_WRITE_MS }),
      );
    } finally {
      scope.abort();
      // A job that still runs keeps the lock until the lease expires, as after a crash.
      if (runResult?.isAbandoned) {
        ticket.lease.end('released');
      } else {
        await ticket.lease.revoke();
      }
    }
  }

  /** Keeps the lock while it retries, because only this token can recognize a write with an unknown outcome. */
  #persistently<T>(signal: AbortSignal, attempt: () => Promise<T>): Promise<T> {
    return retry(this.#context, signal, attempt, (error) => {
      if (isFull(error)) {
        this.#settings.report(error);
      } else if (!isOutage(error)) {
        throw error;
      }
    });
  }

  /** Records the start of a run and returns it, or returns `null` if none is due. It is idempotent. */
  async #start(ticket: Ticket, signal: AbortSignal, release: () => void): Promise<RunRecord | null> {
    for (;;) {
      const state = await this.#read(signal);
      const { run: last } = state;
      if (last?.token === ticket.token) return last;

      if (last?.outcome === 'running') {
        const crashed = { ...last, outcome: 'crashed' } as const;
        if (await this.#keys.advance(ticket, state, crashed, { signal })) this.#supervisor.reportCrash(crashed);
        continue;
      }

      const due = this.#due(state, wallNow(this.#context));
      if (due === null) return null;

      if (due.attempt > 1) {
        release();
        await this.#backOff(due.attempt, signal);
      } else {
        this.#logSkippedTicks(state, due);
      }

      this.#stopping.throwIfAborted();
      const run: RunRecord = {
        instance: this.#context.telemetry.instance,
        token: ticket.token,
        ...due,
        maxAttempts: this.#settings.maxAttempts,
        startedMs: wallNow(this.#context),
        durationMs: null,
        outcome: 'running',
        error: null,
        lastSuccessMs: last?.lastSuccessMs ?? null,
      };

      // If the state has changed, an earlier write with an unknown outcome was applied after the read.
      if (await this.#keys.advance(ticket, state, run, { signal })) return run;
    }
  }

  /** The delay passes under the lock, so it does not depend on the clock of the instance that failed. */
  async #backOff(attempt: number, signal: AbortSignal): Promise<void> {
    const { retryDelayMs, maxRetryDelayMs } = this.#settings;
    const delayMs = Math.min(retryDelayMs * 2 ** (attempt - 2), maxRetryDelayMs);
    const waiting = new Scope(signal, this.#stopping);
    wakeUnlessAborted(this.#context.clock, delayMs, waiting.signal, () => waiting.abort());
    await shared.whenAborted(waiting.signal);
    signal.throwIfAborted();
  }

  #logLateTicks({ claimedMs }: JobState, nowMs: number): void {
    const { timetable, fullName, maxLatenessMs } = this.#settings;
    const firstSkippedMs = timetable.next(Math.max(claimedMs, this.#sinceMs, this.#loggedMs));
    if (firstSkippedMs >= nowMs - maxLatenessMs) return;
    this.#loggedMs = nowMs - maxLatenessMs - 1;
    this.#context.telemetry.log('warn', 'job skipped late ticks', { job: fullName, firstSkippedMs, maxLatenessMs });
  }

  #logSkippedTicks({ claimedMs }: JobState, { scheduledMs }: Due): void {
    const { timetable, fullName } = this.#settings;
    const firstSkippedMs = timetable.next(Math.max(claimedMs, this.#sinceMs));
    if (firstSkippedMs < scheduledMs) {
      this.#context.telemetry.log('info', 'job skipped ticks', { job: fullName, firstSkippedMs, scheduledMs });
    }
  }
}
