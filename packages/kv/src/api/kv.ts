import type { Clock } from '@dsys/core/driver';
import { NotApplied } from '@dsys/core/service';
import * as shared from '@dsys/core/service/internal';
import type { CallOptions, KvBackend } from '../backend.ts';
import { CALL_NAMES } from '../backend-options.ts';
import { PendingWrites } from '../pending-writes.ts';
import { StartLimiter } from '../recipes/jobs/start-limiter.ts';
import { callOptionsOf, checkNames, integerOf } from './arguments.ts';
import type { Context } from './context.ts';
import { KvNamespace } from './namespace.ts';
import { Deferred, Scope, wakeUnlessAborted } from './scope.ts';
import { measured, Telemetry, type TelemetrySettings } from './telemetry.ts';
import type { CloseOptions } from './types.ts';

/** The settings that a member or a client passes on. */
interface Settings extends TelemetrySettings {
  readonly timeoutMs: number;
  readonly admission?: shared.Admission;
}

export const defaultSettings = (): Settings => ({
  instance: '',
  log: () => undefined,
  hasOwnLog: false,
  metrics: new shared.MetricSet(),
  timeoutMs: 10_000,
});

/** With the releases and a leadership transfer, it fits into the 10 s that are commonly allowed after SIGTERM. */
const DRAIN_TIMEOUT_MS = 3000;
const MULTI_STEP_WINDOW = { maxCalls: 1_000 };

/**
 * A key-value store with etcd's data model, and the locks, elections, schedules and service discovery built on it.
 * `openKv` returns one that is embedded in your process, and `connectKv` one that uses remote servers.
 *
 * Reads and writes are linearizable. A call rejects with `KvError` if the store refused it, with `NotApplied` if it had
 * no effect for another reason, and with `OutcomeUnknown` if a write may have been applied.
 *
 * @example
 * ```ts
 * import { openKv } from '@dsys/kv';
 *
 * const kv = await openKv();
 * await kv.put('config/theme', 'dark');
 * console.log(await kv.getText('config/theme')); // → dark
 * await kv.close();
 * ```
 */
export class Kv extends KvNamespace {
  readonly #context: Context;
  readonly #stopping: Scope;
  readonly #closing: Scope;
  /** Aborts when `close` stops waiting for jobs and the holders of locks. */
  readonly #draining = new Scope();
  readonly #closed = new Deferred();
  /** The byte-level API, with the rest of etcd's options, such as sorting by revision and inspecting leases. */
  readonly backend: KvBackend;

  /** Wraps a backend, which `close` will close. Applications call `openKv` or `connectKv` instead. */
  constructor(backend: KvBackend, clock: Clock);
  /** @internal */
  constructor(backend: KvBackend, clock: Clock, settings: Settings);
  constructor(backend: KvBackend, clock: Clock, settings: Settings = defaultSettings()) {
    const [stopping, closing] = [new Scope(), new Scope()];
    const telemetry = new Telemetry(settings, clock);
    const root = measured(backend, telemetry.calls, clock);
    const context: Context = {
      backend: root,
      prefix: '',
      root,
      clock,
      telemetry,
      timeoutMs: settings.timeoutMs,
      opening: new Set(),
      writes: new PendingWrites(),
      multiStep: new shared.CallQueue(settings.admission ?? new shared.Admission(clock), MULTI_STEP_WINDOW),
      updates: new Map(),
      unreadableNames: new Set(),
      crowds: new Map(),
      jobNames: new Set(),
      jobStarts: new StartLimiter(clock),
      registrars: new Map(),
      stopping: stopping.signal,
      drains: new Set(),
      closing: closing.signal,
      leases: new Set(),
    };

    super(context);
    this.backend = backend;
    this.#context = context;
    this.#stopping = stopping;
    this.#closing = closing;
  }

  /** Discards the history before a revision. An embedded store does this automatically by default. */
  async compact(revision: number, options?: CallOptions): Promise<void> {
    await this.backend.compact(integerOf('revision', revision, 1), callOptionsOf('compact', options, CALL_NAMES));
  }

  /**
   * Ends all watches and recipes, aborts the signals of all locks and leases, releases them, and closes the backend.
   * Before that, the runs of jobs with `drainMs` may finish, while everything except other jobs still works.
   *
   * A lock stays held and renewed until its work has stopped: until the callback of `withLock` or `every` returns, or
   * the holder calls `release()` or `resign()`. Reads and writes still work meanwhile. After `drainTimeoutMs`, the lock
   * of a callback that still runs is left to expire, and all others are released. The releases take at most 2 s more.
   *
   * Inside such a callback, `await kv.close()` takes the whole `drainTimeoutMs`. A further call can shorten the wait.
   *
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').Kv;
   * process.once('SIGTERM', () => kv.close({ drainTimeoutMs: 20_000 }));
   * ```
   */
  async close(options?: CloseOptions): Promise<void> {
    // As a listener, it receives the name of a signal or an event instead of options.
    if (options?.constructor === Object) checkNames('close', options, { drainTimeoutMs: true });

    const { clock, stopping, closing } = this.#context;
    const giveUpAfter = (delayMs: number): void =>
      wakeUnlessAborted(clock, delayMs, this.#draining.signal, () => this.#draining.abort());

    // As a listener, it receives an event or a signal name, so other properties are not errors.
    const timeoutMs = options?.drainTimeoutMs ?? null;
    if (timeoutMs === null) {
      shared.onAbort(closing, () => giveUpAfter(DRAIN_TIMEOUT_MS));
    } else {
      giveUpAfter(integerOf('drainTimeoutMs', timeoutMs, 0));
    }

    // A listener of a lock's signal may call this method again before `#close` has returned.
    if (!stopping.aborted) this.#close().then(this.#closed.resolve, this.#closed.reject);
    return this.#closed.promise;
  }

  /** Calls `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(): Promise<void> {
    const { drains, leases, multiStep } = this.#context;
    const timeout = this.#draining.signal;
    const reason = new NotApplied('closed', 'The store has been closed.');
    this.#stopping.abort(reason);
    for (const drained of drains) await shared.whenAborted(new Scope(drained, timeout).signal);
    this.#closing.abort(reason);
    await Promise.all([...leases].map((lease) => lease.close(timeout)));
    this.#draining.abort();
    multiStep.close();
    await this.backend.close();
  }
}
