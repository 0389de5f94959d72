/**
 * Runs a member's reads in time slices. One read barrier releases all the reads that waited for it, and running them in one
 * turn of the event loop would delay heartbeats until the other members hold an election.
 */
import type { Clock } from '../../driver/clock.js';
import { type Admission, refuse } from '../client/admission.js';
import { CallQueue } from '../client/call-queue.js';
import type { Deadline } from '../deadline.js';
import type { LogAccess } from './log-access.js';

const SLICE_MS = 10;
const MAX_READS_IN_FLIGHT = 4_096;
/** Heap that a waiting read takes. It has a record of its own, whereas commands share one per batch. */
const READ_BYTES = 1_024;

export class QueryScheduler {
  private readonly clock: Clock;
  private readonly log: Pick<LogAccess, 'barrier'>;
  private readonly linearizable: CallQueue;
  /** Stale reads have their own window, because they must also work without a majority. */
  private readonly stale: CallQueue;
  /** The reads of both windows that wait only for a time slice. */
  private readonly runnable: CallQueue;
  private spentMs = 0;

  /** @param mustWait - Whether the state is unavailable to queries for the moment. */
  constructor(admission: Admission, log: Pick<LogAccess, 'barrier'>, mustWait: () => boolean) {
    this.clock = admission.clock;
    this.log = log;
    this.linearizable = new CallQueue(admission, { maxCalls: MAX_READS_IN_FLIGHT });
    this.stale = new CallQueue(admission, { maxCalls: MAX_READS_IN_FLIGHT });
    this.runnable = new CallQueue(admission, {
      maxCalls: Number.POSITIVE_INFINITY,
      isOpen: () => this.spentMs < SLICE_MS && !mustWait(),
    });
  }

  /**
   * Runs a synchronous function on the local state, after a read barrier unless `isStale` is set.
   *
   * @throws NotApplied if the member is overloaded, or if the read has not started by its deadline.
   */
  run<T>(read: () => T, deadline: Deadline, isStale = false, argumentBytes = 0): Promise<T> {
    const queue = isStale ? this.stale : this.linearizable;
    const refusal = queue.refusal();
    if (refusal !== null) return refuse(refusal);
    const start = (): Promise<T> => this.log.barrier(deadline, isStale).then(() => this.runInSlice(read, deadline));
    return queue.run(start, deadline, READ_BYTES + argumentBytes);
  }

  close(): void {
    for (const queue of [this.linearizable, this.stale, this.runnable]) queue.close();
  }

  private runInSlice<T>(read: () => T, deadline: Deadline): T | Promise<T> {
    if (this.runnable.isReady) return this.timed(read);
    return this.runnable.run(async () => this.timed(read), deadline, 0);
  }

  private timed<T>(read: () => T): T {
    const since = this.clock.now();
    try {
      return read();
    } finally {
      this.spentMs += this.clock.now() - since;
      if (this.spentMs >= SLICE_MS) this.clock.nextTurn(() => this.startSlice());
    }
  }

  private startSlice(): void {
    this.spentMs = 0;
    this.runnable.drain();
  }
}
