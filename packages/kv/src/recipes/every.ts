/**
 * Periodic jobs. Tick number floor(wall time / period) is due when its period starts. An instance that finds it
 * unclaimed acquires the lock, claims the tick in a transaction, and runs the job.
 *
 * The claim comes before the run, so a tick runs at most once. It records the tick's start time instead of its number,
 * so that it stays comparable when the period changes.
 */
import { isError } from '@dsys/codec';
import * as shared from '@dsys/core/service/internal';
import { checkFunction, checkNames, integerOf } from '../api/arguments.js';
import { bytesOf } from '../api/bytes.js';
import { type Context, isOutage, retry } from '../api/context.js';
import { Entry } from '../api/entry.js';
import { LeaseEnded, type LeaseTiming, TIMING_NAMES, type Timing, timingOf } from '../api/lease.js';
import { Scope } from '../api/scope.js';
import { NO_BYTES } from '../keys.js';
import { BACKGROUND_NAMES, type BackgroundOptions, reporterOf } from './background.js';
import { checkName, keyUnder } from './layout.js';
import { type Ownership, ownershipOf } from './lock.js';
import { contend, isQueued, type Ticket } from './queue.js';

/** Options of {@link Kv.every}. */
export interface EveryOptions extends LeaseTiming, BackgroundOptions {}

/** One run of a periodic job. Its signal also aborts when the schedule is stopped, possibly with another reason. */
export interface Run extends Ownership {
  /** The number of the period, counted from the Unix epoch. It started at `tick * periodMs`. */
  readonly tick: number;
}

/** This instance's participation in a periodic job. */
export interface Schedule {
  /** Stops the schedule, aborts the signal of a running job, and waits for that job. Do not await it inside the job. */
  close(): Promise<void>;
  /** Calls `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

/** The value of the key `name/last-tick`, as JSON. */
interface Claim {
  readonly version: 1;
  readonly startMs: number;
  /** Lets a claimant recognize its own claim after an unknown outcome. */
  readonly token: number;
}

/** Timers do not follow the wall clock when it is set or the machine is suspended, so it is read again this often. */
const MAX_SLEEP_MS = 10_000;
/** A claim that is further in the future than this is reported. */
const MAX_SKEW_MS = 60_000;

interface Settings {
  readonly name: string;
  readonly periodMs: number;
  readonly timing: Timing;
  readonly signal: AbortSignal;
  job(run: Run): unknown;
  report(error: unknown): void;
}

class Scheduler {
  readonly #context: Context;
  readonly #settings: Settings;
  readonly #claimKey: Uint8Array;
  /** The latest tick that this instance has seen claimed. */
  #claimedTick = -1;

  constructor(context: Context, settings: Settings) {
    this.#context = context;
    this.#settings = settings;
    this.#claimKey = keyUnder(settings.name, 'last-tick');
  }

  /** Rejects once the signal aborts or the store closes. */
  async run(): Promise<never> {
    const { periodMs, signal, report } = this.#settings;
    for (;;) {
      signal.throwIfAborted();
      const waitMs = (this.#claimedTick + 1) * periodMs - this.#wallNow();
      if (waitMs > 0) await shared.pause(this.#context.clock, Math.min(waitMs, MAX_SLEEP_MS), signal);
      else await retry(this.#context, signal, () => this.#attempt(), report);
    }
  }

  #wallNow(): number {
    return this.#context.clock.wallNow?.() ?? Date.now();
  }

  #currentTick(): number {
    return Math.floor(this.#wallNow() / this.#settings.periodMs);
  }

  async #attempt(): Promise<void> {
    const { name, timing, signal, report } = this.#settings;
    const { claim, isCurrent } = await this.#readClaim(signal);
    const aheadMs = (claim?.startMs ?? 0) - this.#wallNow();
    if (claim !== null && aheadMs > MAX_SKEW_MS) {
      const remedy = `Correct the clocks, and delete the key ${JSON.stringify(`${name}/last-tick`)}.`;
      report(new RangeError(`The job is suspended, because its last run is ${aheadMs} ms in the future. ${remedy}`));
    }
    if (isCurrent) return;
    // Waiting for the lock, instead of giving up, lets this instance run the tick if the holder dies before its claim.
    const contender = { name, value: NO_BYTES, timing, holder: 'callback', signal, waits: true } as const;
    const ticket = (await contend(this.#context, contender))!;
    const scope = new Scope(signal, ticket.lease.signal);
    try {
      const tick = await retry(
        this.#context,
        scope.signal,
        () => this.#claim(ticket, scope.signal),
        (error) => {
          if (!isOutage(error)) throw error;
        },
      );
      if (tick === null) return;
      if (!ticket.lease.isAlive() || signal.aborted) throw scope.signal.reason;
      await this.#runJob({ ...ownershipOf(ticket), signal: scope.signal, tick });
    } finally {
      const released = ticket.lease.revoke();
      scope.abort();
      await released;
    }
  }

  async #runJob(run: Run): Promise<void> {
    const { job, report, signal } = this.#settings;
    try {
      await job(run);
      run.signal.throwIfAborted();
    } catch (error) {
      // A job that stops because the schedule was closed has not failed.
      const isAbort = error === run.signal.reason || (isError(error) && error.name === 'AbortError');
      if (!(signal.aborted && isAbort)) report(error);
    }
  }

  async #readClaim(signal: AbortSignal): Promise<{ claim: Claim | null; modRevision: number; isCurrent: boolean }> {
    const [stored] = (await this.#context.backend.execute({ type: 'range', key: this.#claimKey }, { signal })).entries;
    if (stored === undefined) return { claim: null, modRevision: 0, isCurrent: false };
    const entry = new Entry(stored);
    const claim = entry.json<Claim | null>();
    if (claim?.version !== 1 || !Number.isSafeInteger(claim.startMs))
      throw new TypeError(`The key ${JSON.stringify(entry.key)} does not hold a claim. Delete it, or rename the job.`);
    // A claim from the future is read again in every period, so that deleting it takes effect.
    const claimed = Math.floor(claim.startMs / this.#settings.periodMs);
    const current = this.#currentTick();
    this.#claimedTick = Math.min(claimed, current);
    return { claim, modRevision: stored.modRevision, isCurrent: claimed >= current };
  }

  /** Returns the tick that this ticket has claimed, or `null` if the current one is taken. */
  async #claim(ticket: Ticket, signal: AbortSignal): Promise<number | null> {
    const { periodMs } = this.#settings;
    const key = this.#claimKey;
    for (;;) {
      const { claim, modRevision } = await this.#readClaim(signal);
      if (claim?.token === ticket.token) return claim.startMs / periodMs;
      const tick = this.#currentTick();
      const next: Claim = { version: 1, startMs: tick * periodMs, token: ticket.token };
      if (claim !== null && claim.startMs >= next.startMs) return null;
      const { succeeded, responses } = await this.#context.backend.execute(
        {
          type: 'txn',
          compare: [...isQueued(ticket), { key, field: 'modRevision', operator: '=', operand: modRevision }],
          success: [{ type: 'put', key, value: bytesOf('claim', JSON.stringify(next)) }],
          failure: [{ type: 'txn', compare: isQueued(ticket), success: [], failure: [] }],
        },
        { signal },
      );
      if (succeeded) {
        this.#claimedTick = tick;
        return tick;
      }
      // If the lock is still held, an earlier attempt with an unknown outcome was applied after the read.
      if (responses.some((held) => held.type === 'txn' && !held.succeeded)) throw new LeaseEnded('key-deleted');
    }
  }
}

export function every(
  context: Context,
  name: string,
  periodMs: number,
  job: (run: Run) => unknown,
  options: EveryOptions,
): Schedule {
  checkName('name', name);
  integerOf('periodMs', periodMs, 1);
  checkFunction('job', job);
  const timing = timingOf(checkNames('every', options, { ...TIMING_NAMES, ...BACKGROUND_NAMES }));
  const report = reporterOf('every', name, options);
  context.closing.throwIfAborted();
  const scope = new Scope(context.closing, options.signal);
  const scheduler = new Scheduler(context, { name, periodMs, timing, signal: scope.signal, job, report });
  const stopped = scheduler.run().catch((error: unknown) => {
    if (!scope.signal.aborted) report(error);
    scope.abort();
  });
  const close = (): Promise<void> => {
    scope.abort(new LeaseEnded('released'));
    return stopped;
  };
  return { close, [Symbol.asyncDispose]: close };
}
