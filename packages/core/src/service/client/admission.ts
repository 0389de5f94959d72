/**
 * Admission control: the memory budget for the calls that wait in the queues of one member or client.
 *
 * A call is checked once, before anything is sent, so a refusal is always `NotApplied`. Its later steps and retries count
 * towards the budget, but are never refused.
 *
 * `docs/decisions/0100-admission-control.md` has the reasons.
 */

import { heapLimitBytes } from '../../driver/configuration/heap.ts';
import type { HealthIssue } from '../../driver/telemetry/health.ts';
import { type Clock, isSystemClock } from '../../driver/time/clock.ts';
import { NotApplied } from '../../replicated/errors.ts';
import { interrupted } from '../deadline.ts';
import type { MetricSet } from '../telemetry/metric-set.ts';

/** Heap that the record and the promises of a waiting call take, without its arguments. */
export const CALL_BYTES = 640;
const HEAP_SHARE = 0.4;
/** The budget if the heap limit is unknown, or if the clock is simulated and the result must not depend on the process. */
const FIXED_BUDGET_BYTES = 2 ** 30;
/** Share of the budget that a queue may always use, so that one backlog does not fail all other calls. */
const GUARANTEED_SHARE = 1 / 64;
/** Time after the last refused or dropped call for which `health()` warns with `overloaded`. */
const WARNING_MS = 5_000;

interface Budget {
  readonly maxBytes: number;
  usedBytes: number;
}

/** The members and clients of a process share its heap, and therefore the default budget. */
let processBudget: Budget | undefined;

function defaultBudget(clock: Clock): Budget {
  const heapBytes = isSystemClock(clock) ? heapLimitBytes() : null;
  if (heapBytes === null) return { maxBytes: FIXED_BUDGET_BYTES, usedBytes: 0 };
  processBudget ??= { maxBytes: Math.floor(HEAP_SHARE * heapBytes), usedBytes: 0 };
  return processBudget;
}

export class Admission {
  readonly clock: Clock;
  /** Returns why waiting calls expire, if that is known. */
  readonly timeoutCause: () => string | null;
  /** Returns the error for the calls of a closed queue. A client sets it to `clientClosed`. */
  closedError: () => Error = () => interrupted('closed');
  private readonly budget: Budget;
  private readonly refusalMessage: string;
  /** The calls of one synchronous run share it. */
  private currentRefusal: NotApplied | null = null;
  private queuedBytes = 0;
  private readonly shedCalls = { refused: 0, expired: 0 };
  private warnUntilMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock, maxQueuedBytes?: number, timeoutCause: () => string | null = () => null) {
    this.clock = clock;
    this.timeoutCause = timeoutCause;
    this.budget = maxQueuedBytes === undefined ? defaultBudget(clock) : { maxBytes: maxQueuedBytes, usedBytes: 0 };
    this.refusalMessage = `The service is overloaded or unreachable: the waiting calls have reached the limit of ${this.budget.maxBytes} bytes. Retry later, make fewer calls at once, or raise maxQueuedBytes.`;
  }

  /**
   * Returns the error for a new call to a queue that holds `ownBytes`, or null if the call is admitted.
   *
   * @param spareBytes - The memory that the queue may use in addition to the budget.
   */
  refusal(ownBytes: number = this.queuedBytes, spareBytes = 0): NotApplied | null {
    const { usedBytes, maxBytes } = this.budget;
    if (usedBytes < maxBytes + spareBytes || ownBytes < GUARANTEED_SHARE * maxBytes) return null;
    this.recordShed('refused', 1);
    if (this.currentRefusal === null) {
      this.currentRefusal = withoutStack(() => new NotApplied('overloaded', this.refusalMessage));
      queueMicrotask(() => (this.currentRefusal = null));
    }
    return this.currentRefusal;
  }

  /** Counts the memory of a waiting call, until it is released. */
  charge(bytes: number): void {
    this.queuedBytes += bytes;
    this.budget.usedBytes += bytes;
  }

  release(bytes: number): void {
    this.charge(-bytes);
  }

  recordShed(reason: 'refused' | 'expired', calls: number): void {
    this.shedCalls[reason] += calls;
    this.warnUntilMs = this.clock.now() + WARNING_MS;
  }

  warnings(): HealthIssue[] {
    if (this.clock.now() >= this.warnUntilMs) return [];
    const detail = `Calls arrive faster than they complete, so some are refused or time out before they are sent. ${this.queuedBytes} bytes of calls are waiting, and maxQueuedBytes is ${this.budget.maxBytes}. Make fewer calls at once, and check that the other members are reachable.`;
    return [{ code: 'overloaded', detail }];
  }

  /** Defines the metrics of overload. */
  observe(metrics: MetricSet): void {
    const gauge = (name: string, description: string, read: () => number): void =>
      metrics.observe('gauge', { name: `dsys.service.queue.${name}`, unit: 'By', description }, (put) => put(read()));
    gauge('size', 'Memory of the calls that wait to be sent.', () => this.queuedBytes);
    gauge('limit', 'The value of maxQueuedBytes.', () => this.budget.maxBytes);
    const description = 'Calls that were refused for overload, or that expired before they were sent.';
    metrics.observe('counter', { name: 'dsys.service.shed_calls', unit: '{call}', description }, (put) => {
      for (const [reason, calls] of Object.entries(this.shedCalls)) put(calls, { reason });
    });
  }
}

let latest: { readonly error: Error; readonly rejection: Promise<never> } | undefined;

/** Like `Promise.reject`, but a microtask later. In Node.js, rejecting a promise without a handler costs four times as much. */
export function refuse(error: Error): Promise<never> {
  if (latest?.error !== error) latest = { error, rejection: Promise.reject(error) };
  return latest.rejection.then();
}

/** A stack trace costs more than a successful call, so shedding load with one would add to the overload. */
export function withoutStack<E extends Error>(create: () => E): E {
  const limit: unknown = Reflect.get(Error, 'stackTraceLimit');
  Reflect.set(Error, 'stackTraceLimit', 0);
  try {
    return create();
  } finally {
    Reflect.set(Error, 'stackTraceLimit', limit);
  }
}
