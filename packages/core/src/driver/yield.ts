/** Splits long work, such as recovery, into time slices, and yields to the event loop between them. */
import { type Clock, systemClock } from './clock.js';

/** Duration of a time slice, in milliseconds. Even with an overrun, it stays far below a heartbeat interval. */
const SLICE_MS = 10;

/** Tracks the current time slice. */
export class TimeSlicer {
  private readonly clock: Clock;
  private readonly signal: AbortSignal | undefined;
  /**
   * Start of the current slice. Null before the first, because earlier time was spent on disk I/O or added by a test's
   * clock.
   */
  private since: number | null = null;

  constructor(clock: Clock, signal: AbortSignal | undefined) {
    this.clock = clock;
    this.signal = signal;
  }

  /** Whether the current slice is used up. */
  get isDue(): boolean {
    const now = this.clock.now();
    this.since ??= now;
    return now - this.since >= SLICE_MS;
  }

  /** Resolves in a later turn, and starts a new slice. Rejects with the signal's reason. */
  async turn(): Promise<void> {
    // A caller with a manual clock may run turns only after the start has resolved, so also accept the runtime's next
    // turn.
    const runtime = systemClock();
    let cancels: (() => void)[] = [];
    await new Promise<void>((resolve) => (cancels = [this.clock, runtime].map((clock) => clock.nextTurn(resolve))));
    for (const cancel of cancels) cancel();
    runtime.close?.();
    this.signal?.throwIfAborted();
    this.since = this.clock.now();
  }

  /** Runs an iterator to completion, yielding after each slice. */
  async finish<T>(pieces: Iterator<undefined, T>): Promise<T> {
    this.since ??= this.clock.now();
    for (;;) {
      const { done, value } = pieces.next();
      if (done) return value;
      if (this.isDue) await this.turn();
    }
  }
}
