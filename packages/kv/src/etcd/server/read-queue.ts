import { etcdError } from '../grpc/index.ts';
import type { BufferBudget } from './buffer-budget.ts';
import type { Call } from './handlers.ts';

/** Limits how many results are built at once. Their size is unknown until then, so it cannot be reserved. */
export class ReadQueue {
  private readonly buffers: BufferBudget | null;
  private readonly waiting: (() => void)[] = [];
  private free: number;

  /** With `buffers`, reads also wait while clients leave too much unread. */
  constructor(concurrency: number, buffers: BufferBudget | null) {
    this.free = concurrency;
    this.buffers = buffers;
  }

  /** Runs `read` when it is its turn, unless the call has ended by then. */
  async run<T>(call: Call, read: () => Promise<T>): Promise<T> {
    if (this.free > 0) {
      this.free--;
    } else {
      await new Promise<void>((resolve) => this.waiting.push(resolve));
    }

    try {
      if (this.buffers?.isUnderPressure) await this.buffers.untilPressureEnds();
      if (call.hasEnded) throw etcdError('canceled');
      return await read();
    } finally {
      const next = this.waiting.shift();
      if (next === undefined) {
        this.free++;
      } else {
        next();
      }
    }
  }
}
