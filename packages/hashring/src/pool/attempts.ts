/**
 * Runs callbacks under a timeout. Each attempt ends exactly once, and a later result is ignored. It is also *released*
 * exactly once: when it ends or, if it has returned with holds, when the last hold is released.
 */
import { PoolError } from './errors.ts';
import type { PoolClock } from './options.ts';

export type AttemptOutcome = 'returned' | 'threw' | 'timeout' | 'aborted';
/** Receives the callback's value if it `returned`, and otherwise an error. */
export type OnEnd = (attemptOutcome: AttemptOutcome, result: unknown) => void;

interface Limits {
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
}

/** Many calls may share a signal. It gets one listener, because Node.js warns about more than ten. */
const watchers = new WeakMap<AbortSignal, { readonly attempts: Set<Attempt<unknown>>; listener(): void }>();

/** Ends an attempt when the signal aborts. Returns a function that undoes this. */
function endOnAbort(signal: AbortSignal, attempt: Attempt<unknown>): () => void {
  const watcher = watchers.get(signal) ?? {
    attempts: new Set<Attempt<unknown>>(),
    listener(): void {
      for (const each of watcher.attempts) each.end('aborted', signal.reason);
    },
  };

  watchers.set(signal, watcher);
  watcher.attempts.add(attempt);
  signal.addEventListener('abort', watcher.listener);
  return () => {
    watcher.attempts.delete(attempt);
    if (watcher.attempts.size === 0) signal.removeEventListener('abort', watcher.listener);
  };
}

/** One invocation of a callback, which receives this object as its context. */
class Attempt<N> {
  readonly node: N;
  /** The neighbours in the batch's list. */
  previous: Attempt<unknown> | undefined;
  next: Attempt<unknown> | undefined;
  private onEnd: OnEnd | undefined;
  private controller: InstanceType<typeof AbortController> | undefined;
  private abandoned: { readonly reason: unknown } | undefined;
  private abort: ((abandoned: { readonly reason: unknown }) => void) | undefined;
  private holds = 0;
  private readonly batch: Batch;
  private readonly unwatch: (() => void) | undefined;

  constructor(node: N, batch: Batch, signal: AbortSignal | undefined, onEnd: OnEnd) {
    this.node = node;
    this.onEnd = onEnd;
    this.batch = batch;
    this.unwatch = signal && endOnAbort(signal, this);
  }

  /** Created on demand, because a signal costs more than the rest of a call's bookkeeping. */
  get signal(): AbortSignal {
    if (this.controller === undefined) {
      const controller = new AbortController();
      this.controller = controller;
      // A shared timer has another call's async context. Through a promise, the listeners get that of this call.
      const abandoned = new Promise<{ readonly reason: unknown }>((resolve) => {
        this.abort = resolve;
      });
      void abandoned.then(({ reason }) => controller.abort(reason));
    }

    if (this.abandoned) this.controller.abort(this.abandoned.reason);
    return this.controller.signal;
  }

  /** A getter, so that callbacks can destructure their context. */
  get hold(): () => () => void {
    const { owner } = this.batch;
    return () => {
      if (this.abandoned) throw this.abandoned.reason;
      if (this.onEnd === undefined && !owner.held.has(this)) {
        throw new TypeError('hold() was called after its call had ended; call it before the callback returns');
      }

      let isReleased = false;
      this.holds++;
      return () => {
        if (isReleased) return;
        isReleased = true;
        this.holds--;
        if (this.holds === 0) owner.release(this);
      };
    };
  }

  run<A>(callback: (argument: A, context: this) => unknown, argument: A): void {
    const onError = (error: unknown): void => this.end('threw', error);
    try {
      Promise.resolve(callback(argument, this)).then((value) => {
        this.batch.owner.responses++;
        this.end('returned', value);
      }, onError);
    } catch (error) {
      queueMicrotask(() => onError(error));
    }
  }

  end(attemptOutcome: AttemptOutcome, result?: unknown): void {
    const { onEnd } = this;
    if (onEnd === undefined) return;

    this.onEnd = undefined;
    this.batch.remove(this);
    this.unwatch?.();
    if (attemptOutcome === 'timeout' || attemptOutcome === 'aborted') this.abandon(result);

    const { owner } = this.batch;
    if (attemptOutcome === 'returned' && this.holds > 0) {
      owner.held.add(this);
    } else {
      owner.onRelease?.();
    }

    onEnd(attemptOutcome, result);
  }

  /** Aborts the attempt's signal. */
  abandon(reason: unknown): void {
    this.abandoned = { reason };
    this.abort?.(this.abandoned);
  }
}

/** Attempts that share a timer. They form a linked list, which is much cheaper to change than a `Set`. */
class Batch {
  readonly timeoutMs: number;
  /** Whether new attempts may join. */
  isOpen = true;
  readonly owner: Attempts;
  private last: Attempt<unknown> | undefined;
  private cancelTimer: () => void;

  /** The timeout starts after `windowMs`, so that it is never too short for an attempt that joins late. */
  constructor(owner: Attempts, clock: PoolClock, subject: string, timeoutMs: number, windowMs: number) {
    this.owner = owner;
    this.timeoutMs = timeoutMs;
    const expire = (): void =>
      this.endAll('timeout', new PoolError('timeout', `${subject} exceeded its timeout of ${timeoutMs} ms`));

    // After a stall of this process, timers fire before waiting responses are read. The last tenth of the timeout has
    // its own timer, so that a stall does not eject every node.
    const graceMs = Math.floor(timeoutMs / 10);
    this.cancelTimer = clock.wakeAfter(windowMs, () => {
      this.cancelTimer = clock.wakeAfter(timeoutMs - graceMs, () => {
        this.cancelTimer = clock.wakeAfter(graceMs, expire);
      });
      this.seal();
    });
    owner.batches.add(this);
  }

  add<N>(node: N, signal: AbortSignal | undefined, onEnd: OnEnd): Attempt<N> {
    const attempt = new Attempt(node, this, signal, onEnd);
    attempt.previous = this.last;
    if (this.last) this.last.next = attempt;
    this.last = attempt;
    return attempt;
  }

  remove(attempt: Attempt<unknown>): void {
    const { previous, next } = attempt;
    if (previous) previous.next = next;
    if (next) {
      next.previous = previous;
    } else {
      this.last = previous;
    }
    attempt.previous = undefined;
    attempt.next = undefined;
    if (!this.isOpen) this.stopIfEmpty();
  }

  seal(): void {
    this.isOpen = false;
    this.stopIfEmpty();
  }

  endAll(attemptOutcome: AttemptOutcome, result: unknown): void {
    this.seal();
    const attempts: Attempt<unknown>[] = [];
    for (let attempt = this.last; attempt; attempt = attempt.previous) attempts.push(attempt);
    // Oldest first, so that retries keep their order.
    for (const attempt of attempts.reverse()) attempt.end(attemptOutcome, result);
  }

  private stopIfEmpty(): void {
    if (this.last) return;
    this.cancelTimer();
    this.owner.batches.delete(this);
  }
}

/** A set of pending or held attempts. */
export class Attempts {
  /** Number of callbacks that have returned a value, even after their timeout. */
  responses = 0;
  readonly batches: Set<Batch> = new Set();
  /** Attempts that have returned, but still have holds. */
  readonly held: Set<Attempt<unknown>> = new Set();
  readonly onRelease: (() => void) | undefined;
  private readonly clock: PoolClock;
  private shared: Batch | undefined;

  constructor(clock: PoolClock, onRelease?: () => void) {
    this.clock = clock;
    this.onRelease = onRelease;
  }

  /** Starts an attempt with its own timer. `subject` names the attempt in the timeout's message. */
  start<N>(subject: string, node: N, { timeoutMs, signal }: Limits, onEnd: OnEnd): Attempt<N> {
    const batch = new Batch(this, this.clock, subject, timeoutMs, 0);
    const attempt = batch.add(node, signal, onEnd);
    batch.seal();
    return attempt;
  }

  /**
   * Starts an attempt on a shared timer, because a timer per call would slow a Redis GET noticeably. The timeout can be
   * 5 % late. The timer outlives its attempts by as much, unless `endAll` is called.
   */
  startShared<N>(subject: string, node: N, { timeoutMs, signal }: Limits, onEnd: OnEnd): Attempt<N> {
    if (!this.shared?.isOpen || this.shared.timeoutMs !== timeoutMs) {
      this.shared?.seal();
      this.shared = new Batch(this, this.clock, subject, timeoutMs, Math.floor(timeoutMs / 20));
    }
    return this.shared.add(node, signal, onEnd);
  }

  /** Runs a callback as an attempt, and settles with its result. */
  run<N, T>(subject: string, node: N, limits: Limits, callback: (context: Attempt<N>) => T): Promise<Awaited<T>> {
    return new Promise((resolve, reject) => {
      const onEnd: OnEnd = (attemptOutcome, result) =>
        attemptOutcome === 'returned' ? resolve(result as Awaited<T>) : reject(result);
      const attempt = this.start(subject, node, limits, onEnd);
      attempt.run(callback, attempt);
    });
  }

  /** Releases an attempt if it is held. */
  release(attempt: Attempt<unknown>): void {
    if (this.held.delete(attempt)) this.onRelease?.();
  }

  /** Ends the pending attempts, and abandons the held ones. */
  endAll(attemptOutcome: AttemptOutcome, result?: unknown): void {
    for (const batch of [...this.batches]) batch.endAll(attemptOutcome, result);
    for (const attempt of this.held) {
      attempt.abandon(result);
      this.release(attempt);
    }
  }
}
