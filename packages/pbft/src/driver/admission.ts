/**
 * Admission control for client requests. A pending request has a deadline, so if a replica accepted more than the
 * cluster can execute in time, it would retransmit them, vouch for them and finally replace an honest primary. The
 * excess therefore waits here, where it costs nothing and has no deadline. Clients take turns.
 *
 *     clients ──► one queue per client ──► window ──► verification ──► core
 *
 * The window is a fixed minimum plus the work that was completed in the last *period*, a quarter of the view change
 * timeout. By Little's law, an admitted request then takes little more than one period, whatever the machine's speed.
 *
 * A faulty primary is still replaced. If it stops, the admitted requests miss their deadlines. If it censors a client,
 * that client's turn comes after at most one call of every other client. If it slows down, the window follows only to a
 * quarter of its peak in this view, so requests become overdue below a sixteenth of its best throughput.
 *
 * `docs/decisions/0093-pbft-admission-control.md` has the reasons.
 */
import type { Request } from '../message.ts';

/** Work is counted in bundled requests. A call's signature and messages cost about as much as eight of them. */
const WORK_PER_CALL = 8;
const BYTES_PER_WORK = 4_096;
/** 32 separately signed requests, or four full bundles. */
export const MIN_WINDOW = 288;
const PERIODS_PER_TIMEOUT = 4;
const MIN_SHARE_OF_PEAK = 1 / 4;

/** Estimates the work for one request or bundle. */
export const workOf = (requests: readonly Request[]): number =>
  requests.reduce((sum, { operation }) => sum + 1 + Math.floor(operation.length / BYTES_PER_WORK), WORK_PER_CALL);

/** A request or bundle of an authenticated client. */
export interface Call {
  readonly client: string;
  readonly work: number;
  /** Called on admission. The call must later be passed to `finish`. */
  readonly start: () => void;
}

interface Parts {
  readonly viewChangeTimeoutMs: number;
  readonly now: () => number;
  readonly view: () => number;
}

/** Limits the work that a replica has accepted from clients and not yet completed. */
export class Admission {
  private readonly parts: Parts;
  /** The waiting calls of each client. The first client has the next turn. */
  private readonly queues = new Map<string, Set<Call>>();
  private readonly admittedByClient = new Map<string, number>();
  private admitted = 0;
  /** The work that was completed in the current period, in the last one, and in the best one of this view. */
  private readonly completed = { current: 0, last: 0, peak: 0 };
  private periodStartedAt: number;
  private view: number;

  constructor(parts: Parts) {
    this.parts = parts;
    this.periodStartedAt = parts.now();
    this.view = parts.view();
  }

  /** Number of calls that wait for admission. */
  get queued(): number {
    return [...this.queues.values()].reduce((sum, { size }) => sum + size, 0);
  }

  /** Starts a call now, or when its turn comes. */
  submit(call: Call): void {
    this.queues.set(call.client, (this.queues.get(call.client) ?? new Set()).add(call));
    this.admit();
  }

  /** Removes a call from its queue. An admitted call stays in the window, because the core still works on it. */
  cancel(call: Call): void {
    const queue = this.queues.get(call.client);
    queue?.delete(call);
    if (queue?.size === 0) this.queues.delete(call.client);
  }

  /** Ends an admitted call. Rejections are fast, so only an applied call counts as completed work. */
  finish({ client, work }: Call, isApplied: boolean): void {
    this.count(client, -work);
    this.endPeriodIfDue();
    if (isApplied) this.completed.current += work;
    this.admit();
  }

  private admit(): void {
    const { last, peak } = this.completed;
    const window = MIN_WINDOW + Math.max(last, MIN_SHARE_OF_PEAK * peak);

    // A client that is moved to the end of the map is visited again.
    for (const [client, queue] of this.queues) {
      if (this.admitted >= window) return;
      // A client whose requests are never executed must not block the others.
      if ((this.admittedByClient.get(client) ?? 0) >= window / 2) continue;
      const call = queue.values().next().value!;
      queue.delete(call);
      this.queues.delete(client);
      if (queue.size > 0) this.queues.set(client, queue);
      this.count(client, call.work);
      call.start();
    }
  }

  private count(client: string, work: number): void {
    this.admitted += work;
    const ofClient = (this.admittedByClient.get(client) ?? 0) + work;
    if (ofClient === 0) {
      this.admittedByClient.delete(client);
    } else {
      this.admittedByClient.set(client, ofClient);
    }
  }

  private endPeriodIfDue(): void {
    const { completed, parts } = this;
    const now = parts.now();
    const periods = (PERIODS_PER_TIMEOUT * (now - this.periodStartedAt)) / parts.viewChangeTimeoutMs;
    if (periods < 1) return;

    // Batches complete in bursts, so one good period counts only by half.
    const perPeriod = completed.current / periods;
    completed.last = Math.min(perPeriod, (completed.last + perPeriod) / 2);
    completed.current = 0;
    completed.peak = parts.view() === this.view ? Math.max(completed.peak, completed.last) : completed.last;
    this.view = parts.view();
    this.periodStartedAt = now;
  }
}
