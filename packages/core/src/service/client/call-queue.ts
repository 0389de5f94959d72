/**
 * Keeps a window of calls in flight. The others wait in order, as plain records that share one timer.
 *
 * Guarantee: a call is either started once, or rejected with `NotApplied` and never started. Both happen only to a record
 * that has just been removed from the list. The queue never changes the outcome of a call that it has started.
 *
 * Under lasting overload, the oldest call is always about to time out. Starting it would spend the whole capacity on
 * results that come too late, so a call is dropped if it has less time left than calls have recently needed.
 */
import { CongestionWindow } from '../../clients/congestion-window.ts';
import { bindContext } from '../../driver/requests/async-context.ts';
import type { Clock } from '../../driver/time/clock.ts';
import type { NotApplied } from '../../replicated/errors.ts';
import { type Deadline, type Interruption, interrupted, interruptionOf } from '../deadline.ts';
import { type Admission, withoutStack } from './admission.ts';

/** The limits on the calls in flight. The last call to start may exceed them. */
export interface CallWindow {
  readonly maxCalls: number;
  readonly maxBytes?: number;
  /** A further condition for starting a call. It is polled, and `drain` checks it at once. */
  readonly isOpen?: () => boolean;
  /** Lengthens the interval at which deadlines and signals are checked, for an owner of many queues. */
  readonly extraSweepMs?: () => number;
}

interface Waiting {
  readonly start: () => Promise<unknown>;
  readonly deadline: Deadline;
  readonly bytes: number;
  readonly calls: number;
  readonly sentBytes: number;
  readonly sinceMs: number;
  /** Whether it may end before a call that is ahead of it, through its signal or an earlier deadline. */
  readonly mayEndEarly: boolean;
  readonly resolve: (result: Promise<never>) => void;
  readonly reject: (error: unknown) => void;
  next: Waiting | null;
}

const WINDOW_BYTES = 8 * 2 ** 20;
/** Interval at which deadlines and signals are checked. It grows with the queue, which keeps their cost constant. */
const SWEEP_MS = 10;
const RECORDS_PER_SWEEP_MS = 500;
/** A burst expires all at once, and its rejection handlers must not block the event loop. */
const MAX_DROPS_PER_TURN = 2_048;
/**
 * A call is dropped if it has less time left than this many recent latencies, but never before half of its time has
 * passed. One fast call ends the drops.
 */
const LATENCY_MARGIN = 3;

export class CallQueue {
  private readonly admission: Admission;
  private readonly clock: Clock;
  private readonly window: CallWindow;
  /** Null until a call has `sentBytes`. */
  private congestion: CongestionWindow | null = null;
  private first: Waiting | null = null;
  private last: Waiting | null = null;
  private length = 0;
  /** The number of calls that may end early. Without any, a sweep stops at the first call that has time left. */
  private earlyCalls = 0;
  private latestDeadlineMs = 0;
  private queuedBytes = 0;
  private callsInFlight = 0;
  private bytesInFlight = 0;
  /** One call is timed at a time. The lower of the last two samples counts, so that a failover does not. */
  private latencyMs = 0;
  private lastSampleMs = 0;
  private isSampling = false;
  private drops = 0;
  private cancelSweep: (() => void) | null = null;
  private isClosed = false;

  constructor(admission: Admission, window: CallWindow) {
    this.admission = admission;
    this.clock = admission.clock;
    this.window = window;
  }

  get isEmpty(): boolean {
    return this.first === null;
  }

  /** Whether a new call would start at once. */
  get isReady(): boolean {
    return this.isEmpty && this.hasCapacity();
  }

  /** Returns the error for a new call if the budget is used up. Check it before `run`, which refuses nothing. */
  refusal(): NotApplied | null {
    return this.admission.refusal(this.queuedBytes, this.spareBytes());
  }

  /**
   * Calls `start` in the caller's async context once the window has capacity, and settles as its result does.
   *
   * @param start - Sends the call. It must reject instead of throwing, and observe the deadline from then on.
   * @param bytes - The memory that the call retains, including `CALL_BYTES`.
   * @param calls - Its share of the window: the size of a batch, or a fraction for a cheap call.
   * @param sentBytes - The bytes that it sends over the network. They count towards the {@link CongestionWindow}.
   */
  run<T>(start: () => Promise<T>, deadline: Deadline, bytes: number, calls = 1, sentBytes = 0): Promise<T> {
    if (this.isClosed) return Promise.reject(this.admission.closedError());
    if (this.isReady) return this.launch(start, bytes, calls, sentBytes);

    const reason = interruptionOf(this.clock, deadline);
    if (reason !== null) return Promise.reject(interrupted(reason));

    if (this.isEmpty || deadline.atMs > this.latestDeadlineMs) this.latestDeadlineMs = deadline.atMs;
    const mayEndEarly = deadline.signal !== undefined || deadline.atMs < this.latestDeadlineMs;
    return new Promise((resolve, reject) =>
      this.append({
        start: bindContext(start),
        deadline,
        bytes,
        calls,
        sentBytes,
        sinceMs: this.clock.now(),
        mayEndEarly,
        resolve,
        reject,
        next: null,
      }),
    );
  }

  /** Starts as many waiting calls as the window allows. */
  drain(): void {
    while (this.first !== null && this.drops < MAX_DROPS_PER_TURN && this.hasCapacity()) {
      const call = this.removeAfter(null);
      const reason = interruptionOf(this.clock, call.deadline) ?? (this.isTooLate(call) ? 'timeout' : null);
      if (reason !== null) {
        this.drop(call, reason);
      } else {
        call.resolve(this.launch(call.start, call.bytes, call.calls, call.sentBytes) as Promise<never>);
      }
    }
  }

  rejectWaiting(errorOf: () => unknown): void {
    while (this.first !== null) this.removeAfter(null).reject(errorOf());
  }

  /** Rejects the waiting calls, and all later ones. */
  close(): void {
    this.isClosed = true;
    this.rejectWaiting(() => withoutStack(this.admission.closedError));
    this.cancelSweep?.();
  }

  /** Returns the memory of the calls that would be in flight on a faster link, if all are like the last one. */
  private spareBytes(): number {
    if (this.last === null || this.congestion?.isOpen !== false) return 0;
    const { maxCalls, maxBytes = WINDOW_BYTES } = this.window;
    const { bytes, calls } = this.last;
    const count = Math.min((maxBytes - this.bytesInFlight) / bytes, (maxCalls - this.callsInFlight) / calls);
    return Math.max(0, Math.ceil(count)) * bytes;
  }

  private hasCapacity(): boolean {
    const { maxCalls, maxBytes = WINDOW_BYTES, isOpen } = this.window;
    if (this.congestion?.isOpen === false) return false;
    return this.callsInFlight < maxCalls && this.bytesInFlight < maxBytes && (isOpen?.() ?? true);
  }

  /** A call with half of its time left always starts, which also corrects an outdated latency. */
  private isTooLate({ deadline, sinceMs }: Waiting): boolean {
    const now = this.clock.now();
    return deadline.atMs - now < Math.min(LATENCY_MARGIN * this.latencyMs, now - sinceMs);
  }

  private launch<T>(start: () => Promise<T>, bytes: number, calls: number, sentBytes: number): Promise<T> {
    if (sentBytes > 0) this.congestion ??= new CongestionWindow(this.clock);
    const position = sentBytes > 0 ? this.congestion!.enter(sentBytes) : 0;
    const sampledAtMs = this.isSampling ? null : this.clock.now();
    this.isSampling = true;
    this.callsInFlight += calls;
    this.bytesInFlight += bytes;

    const finish = (): void => {
      if (sampledAtMs !== null) this.recordSample(this.clock.now() - sampledAtMs);
      this.callsInFlight -= calls;
      this.bytesInFlight -= bytes;
      if (sentBytes > 0) this.congestion!.leave(sentBytes, position);
      this.drain();
    };

    const result = start();
    result.then(finish, finish);
    return result;
  }

  private recordSample(sampleMs: number): void {
    this.latencyMs = Math.min(sampleMs, this.lastSampleMs);
    this.lastSampleMs = sampleMs;
    this.isSampling = false;
  }

  private append(call: Waiting): void {
    if (this.last === null) {
      this.first = call;
    } else {
      this.last.next = call;
    }

    this.last = call;
    this.length++;
    if (call.mayEndEarly) this.earlyCalls++;
    this.queuedBytes += call.bytes;
    this.admission.charge(call.bytes);
    this.scheduleSweep();
  }

  /** Removes the first call if `previous` is null. */
  private removeAfter(previous: Waiting | null): Waiting {
    const call = (previous === null ? this.first : previous.next)!;
    if (previous === null) {
      this.first = call.next;
    } else {
      previous.next = call.next;
    }

    if (call === this.last) this.last = previous;
    call.next = null;
    this.length--;
    if (call.mayEndEarly) this.earlyCalls--;
    this.queuedBytes -= call.bytes;
    this.admission.release(call.bytes);
    return call;
  }

  private drop(call: Waiting, reason: Interruption): void {
    const calls = Math.ceil(call.calls);
    if (reason === 'timeout') this.admission.recordShed('expired', calls);
    call.reject(withoutStack(() => interrupted(reason, false, this.admission.timeoutCause())));
    this.drops += calls;
    if (this.drops < MAX_DROPS_PER_TURN) return;
    this.cancelSweep?.();
    this.cancelSweep = this.clock.nextTurn(() => this.sweep());
  }

  private scheduleSweep(): void {
    const delayMs = SWEEP_MS + Math.floor(this.length / RECORDS_PER_SWEEP_MS) + (this.window.extraSweepMs?.() ?? 0);
    this.cancelSweep ??= this.clock.wakeAfter(delayMs, () => this.sweep());
  }

  private sweep(): void {
    const now = this.clock.now();
    this.cancelSweep = null;
    this.drops = 0;

    let kept: Waiting | null = null;
    for (let call = this.first; call !== null && this.drops < MAX_DROPS_PER_TURN;) {
      const { deadline, next }: Waiting = call;
      if (deadline.signal?.aborted) {
        this.drop(this.removeAfter(kept), 'aborted');
      } else if (now >= deadline.atMs) {
        this.drop(this.removeAfter(kept), 'timeout');
      } else if (this.earlyCalls === 0) {
        break;
      } else {
        kept = call;
      }
      call = next;
    }

    this.drain();
    if (!this.isEmpty) this.scheduleSweep();
  }
}
