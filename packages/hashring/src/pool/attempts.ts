/** Runs callbacks under a timeout. Each attempt ends exactly once, and a later result is ignored. */
import { PoolError } from './errors.js';
import type { PoolClock } from './options.js';

export type Ending = 'returned' | 'threw' | 'timeout' | 'aborted';
/** Receives the callback's value if it `returned`, and otherwise an error. */
type OnEnd = (ending: Ending, result: unknown) => void;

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
  private onEnd: OnEnd | undefined;
  private controller: InstanceType<typeof AbortController> | undefined;

  constructor(node: N, onEnd: OnEnd) {
    this.node = node;
    this.onEnd = onEnd;
  }

  /** Created on demand, because a signal costs more than the rest of a call's bookkeeping. */
  get signal(): AbortSignal {
    this.controller ??= new AbortController();
    return this.controller.signal;
  }

  run(callback: (context: this) => unknown): void {
    const onError = (error: unknown): void => this.end('threw', error);
    try {
      Promise.resolve(callback(this)).then((value) => this.end('returned', value), onError);
    } catch (error) {
      queueMicrotask(() => onError(error));
    }
  }

  end(ending: Ending, result?: unknown): void {
    const { onEnd } = this;
    if (onEnd === undefined) return;
    this.onEnd = undefined;
    if (ending === 'timeout' || ending === 'aborted') {
      this.controller ??= new AbortController();
      this.controller.abort(result);
    }
    onEnd(ending, result);
  }
}

/** A set of pending attempts. */
export class Attempts {
  private readonly clock: PoolClock;
  private readonly pending = new Set<Attempt<unknown>>();

  constructor(clock: PoolClock) {
    this.clock = clock;
  }

  get size(): number {
    return this.pending.size;
  }

  /** Starts an attempt's timeout. `subject` names the attempt in the timeout's message. */
  start<N>(subject: string, node: N, { timeoutMs, signal }: Limits, onEnd: OnEnd): Attempt<N> {
    const attempt: Attempt<N> = new Attempt(node, (ending, result) => {
      cancelTimer();
      this.pending.delete(attempt);
      unwatch?.();
      onEnd(ending, result);
    });
    // After a stall of this process, timers fire before waiting responses are read. The last tenth of the timeout has
    // its own timer, so that a stall does not eject every node.
    const graceMs = Math.ceil(timeoutMs / 10);
    let cancelTimer = this.clock.wakeAfter(timeoutMs - graceMs, () => {
      cancelTimer = this.clock.wakeAfter(graceMs, () =>
        attempt.end('timeout', new PoolError('timeout', `${subject} exceeded its timeout of ${timeoutMs} ms`)),
      );
    });
    this.pending.add(attempt);
    const unwatch = signal && endOnAbort(signal, attempt);
    return attempt;
  }

  /** Runs a callback as an attempt, and settles with its result. */
  run<N, T>(subject: string, node: N, limits: Limits, callback: (context: Attempt<N>) => T): Promise<Awaited<T>> {
    return new Promise((resolve, reject) => {
      const onEnd: OnEnd = (ending, result) => (ending === 'returned' ? resolve(result as Awaited<T>) : reject(result));
      this.start(subject, node, limits, onEnd).run(callback);
    });
  }

  endAll(ending: Ending, result?: unknown): void {
    for (const attempt of [...this.pending]) attempt.end(ending, result);
  }
}
