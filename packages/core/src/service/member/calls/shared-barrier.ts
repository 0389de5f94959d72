/**
 * Lets concurrent reads share a read barrier. **A read only joins a barrier that has not started**, because one that has
 * started may miss a write that completed before the read.
 *
 * The next barrier starts when the previous one ends, which batches reads on a local network. Between distant members
 * that would add up to a round trip, so it also starts once the previous one has run for a few milliseconds.
 */
import type { Clock } from '../../../driver/time/clock.ts';

/** Longer than the nodes' `READ_OVERLAP_MS`, so that a barrier rarely waits again in the node. */
const OVERLAP_MS = 6;

export class SharedBarrier {
  private readonly clock: Clock;
  private readonly barrier: () => Promise<boolean>;
  /** The barrier that reads are queueing for. */
  private next: Promise<boolean> | null = null;
  /** The latest barrier, until it ends. */
  private running: { readonly since: number; onEnd?: () => void } | null = null;

  /** @param barrier - Runs one barrier, and resolves with whether it passed. */
  constructor(clock: Clock, barrier: () => Promise<boolean>) {
    this.clock = clock;
    this.barrier = barrier;
  }

  /** Resolves with the result of a barrier that starts after this call. */
  join(): Promise<boolean> {
    this.next ??= this.untilDue().then(() => this.start());
    return this.next;
  }

  private untilDue(): Promise<void> {
    const { clock, running } = this;
    const waitMs = running === null ? 0 : Math.ceil(running.since + OVERLAP_MS - clock.now());
    if (running === null || waitMs <= 0) return Promise.resolve();

    return new Promise((resolve) => {
      const cancel = clock.wakeAfter(waitMs, resolve);
      running.onEnd = () => {
        cancel();
        resolve();
      };
    });
  }

  private async start(): Promise<boolean> {
    const running: SharedBarrier['running'] = { since: this.clock.now() };
    this.next = null;
    this.running = running;
    try {
      return await this.barrier();
    } finally {
      if (this.running === running) this.running = null;
      running.onEnd?.();
    }
  }
}
