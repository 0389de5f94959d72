/** Long work at a node's start, in pieces: between them the event loop has its turn. */
import { type Clock, systemClock } from './clock.js';

/** Most time of one piece, ms. Together with a piece that is begun it stays far below a heartbeat's. */
const PIECE_MS = 10;

/** See the top of `yield.ts`. */
export class GivingWay {
  private readonly clock: Clock;
  private readonly signal: AbortSignal | undefined;
  /** When this piece began. Null before the first: the time until then is the disk's, or that by which a test has moved its clock. */
  private since: number | null = null;

  constructor(clock: Clock, signal: AbortSignal | undefined) {
    this.clock = clock;
    this.signal = signal;
  }

  /** Whether this piece has taken long enough. */
  get isDue(): boolean {
    const now = this.clock.now();
    this.since ??= now;
    return now - this.since >= PIECE_MS;
  }

  /** Resolves in a later turn, when the next piece may begin. Rejects with the signal's reason. */
  async turn(): Promise<void> {
    // A caller may run the turns of its own clock only once the start has resolved: the runtime's next turn does as well.
    const runtime = systemClock();
    let cancels: (() => void)[] = [];
    await new Promise<void>((resolve) => (cancels = [this.clock, runtime].map((clock) => clock.nextTurn(resolve))));
    for (const cancel of cancels) cancel();
    runtime.close?.();
    this.signal?.throwIfAborted();
    this.since = this.clock.now();
  }

  /** All pieces, one after the other. */
  async finish<T>(pieces: Iterator<undefined, T>): Promise<T> {
    this.since ??= this.clock.now();
    for (;;) {
      const { done, value } = pieces.next();
      if (done) return value;
      if (this.isDue) await this.turn();
    }
  }
}
