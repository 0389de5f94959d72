/** Runs the application's work under one claim, and restarts it until the worker is stopped or gives up. */
import { isError } from '@dsys/codec';
import * as shared from '@dsys/core/service/internal';
import { isOutage } from '../api/context.ts';
import { type HeldLease, LeaseEnded } from '../api/lease.ts';
import { Scope, wakeUnlessAborted } from '../api/scope.ts';
import { describeError } from '../recipes/background.ts';
import { DistributeError, type DistributeErrorCode } from './distribute-error.ts';
import type { Failures } from './failures.ts';
import type { Settings } from './settings.ts';

const OVERDUE = 'Its handover waits for it. Pass the signal to its waits, and do not await close() inside it.';
const RETURNED =
  'It will be restarted. Await `stopped`, and then stop its timers and listeners. If the item is finished, remove it with setItems().';

/** Whether an error only says that the work was stopped, or repeats the outage that cost the lease. */
function followsFromAbort(error: unknown, { aborted, reason }: AbortSignal): boolean {
  if (!aborted || !isError(error)) return false;
  const { name, code } = error as { name: string; code?: unknown };
  return (
    error === reason ||
    name === 'AbortError' ||
    code === 'aborted' ||
    (reason.code === 'not-renewed' && isOutage(error))
  );
}

export interface Claim {
  readonly item: string;
  readonly token: number;
  readonly lease: HeldLease;
}

export class Worker {
  private readonly settings: Settings;
  private readonly failures: Failures;
  private readonly stopping = new Scope();
  /** The start of the running attempt, if there is one. */
  private attemptStartMs: number | undefined;
  /** Whether the work was still running one TTL after the worker had been stopped. */
  isOverdue = false;
  readonly claim: Claim;
  /** Resolves once the worker has stopped and its work has returned. */
  readonly ended: Promise<void>;

  constructor(settings: Settings, claim: Claim, failures: Failures) {
    this.settings = settings;
    this.claim = claim;
    this.failures = failures;
    this.ended = Promise.resolve().then(() => this.run());
  }

  /** Whether the work is running, and has outlasted its recent failures. */
  get isHealthy(): boolean {
    if (this.isStopped || this.attemptStartMs === undefined) return false;
    return this.failures.isHealthy(this.claim.item, this.attemptStartMs);
  }

  /** Whether the running work may be about to fail, as its earlier long attempts did. */
  get failsSlowly(): boolean {
    return this.attemptStartMs !== undefined && this.failures.failsSlowly(this.claim.item, this.attemptStartMs);
  }

  get isStopped(): boolean {
    return this.stopping.signal.aborted;
  }

  /** A worker that is stopped right after its construction never calls the work. */
  stop(reason: LeaseEnded): void {
    this.stopping.abort(reason);
  }

  private async run(): Promise<void> {
    const { clock } = this.settings.context;
    const { item } = this.claim;
    // After a pause, a claim can arrive before the timer that ends its lease has fired.
    while (this.claim.lease.isAlive() && !this.isStopped) {
      const startMs = clock.now();
      this.attemptStartMs = startMs;
      await this.attempt();
      this.attemptStartMs = undefined;
      if (this.isStopped) return this.failures.onStopped(item, startMs);

      const delayMs = this.failures.onFailed(item, startMs);
      if (delayMs === 'release') return this.stop(new LeaseEnded('released'));
      await shared.pause(clock, delayMs, this.stopping.signal);
    }
  }

  private async attempt(): Promise<void> {
    const { context, keys, work } = this.settings;
    const { item, token, lease } = this.claim;
    const scope = new Scope(this.stopping.signal);
    const { signal } = scope;
    const stopped = shared.whenAborted(signal);
    const guard = { key: keys.claim(item), createRevision: token, lease: lease.id };
    let timers: Scope | undefined;
    const unsubscribe = shared.onAbort(this.stopping.signal, () => {
      timers = new Scope(context.closing);
      wakeUnlessAborted(context.clock, lease.ttlSeconds * 1000, timers.signal, () => {
        this.isOverdue = true;
        this.report('work-overdue', `is still running ${lease.ttlSeconds} s after its signal aborted. ${OVERDUE}`);
      });
    });

    try {
      await work({ item, token, guard, signal, stopped });
      if (!signal.aborted) scope.abort(this.report('work-returned', `returned before its signal aborted. ${RETURNED}`));
    } catch (cause) {
      if (!followsFromAbort(cause, signal)) {
        scope.abort(this.report('work-failed', `failed: ${describeError(cause)}`, { cause }));
      }
    }

    unsubscribe();
    timers?.abort();
  }

  private report(code: DistributeErrorCode, problem: string, options?: ErrorOptions): DistributeError {
    const { item, token } = this.claim;
    const error = new DistributeError(code, [item], `The work on ${JSON.stringify(item)} ${problem}`, options);
    this.settings.report(error, 'work on an item has a problem', { item, token, code });
    return error;
  }
}
