/**
 * Limits the renewals in flight. After an outage, thousands are due at once, and would keep a new leader from its first
 * writes and heartbeats.
 *
 * The window follows TCP's slow start. It begins small, and while renewals are waiting, each answer widens it by one. It
 * therefore doubles per round trip until it suits the distance, and stays small while nothing is answered. It stops growing
 * once it allows 10,000 renewals per second.
 *
 * The renewal with the earliest deadline goes first. A holder sets that deadline to about the time at which its lease expires.
 */
import type { Clock } from '@dsys/core/driver';
import * as shared from '@dsys/core/service/internal';
import { type HeapTimer, TimerHeap } from './timer-heap.js';

const INITIAL_SIZE = 32;
/** Enough for 10,000 leases with the default TTL, if a renewal takes 600 ms. */
const MAX_SIZE = 2_048;
const RENEWALS_PER_MS = 10;

interface Waiter extends HeapTimer {
  admit(): void;
}

export class RenewalWindow {
  private readonly clock: Clock;
  private readonly stopped: AbortSignal;
  private readonly isOpen: () => boolean;
  private readonly waiting = new TimerHeap<Waiter>();
  private size = INITIAL_SIZE;
  private inFlight = 0;

  /**
   * @param stopped - Ends all waits.
   * @param isOpen - Whether renewals can be sent at all. Call `restart` when that changes. Each `enter` checks it too.
   */
  constructor(clock: Clock, stopped: AbortSignal, isOpen: () => boolean = () => true) {
    this.clock = clock;
    this.stopped = stopped;
    this.isOpen = isOpen;
  }

  /** Resolves with true once the caller has a place, which it must `leave`. Resolves with false at the deadline. */
  enter(deadline: shared.Deadline): Promise<boolean> {
    this.admitWaiting();
    if (this.hasRoom) {
      this.inFlight++;
      return Promise.resolve(true);
    }

    const wait = (over: AbortSignal): Promise<boolean> =>
      new Promise((resolve) => {
        const finish = (isAdmitted: boolean): void => {
          this.waiting.remove(waiter);
          resolve(isAdmitted);
        };

        const admit = (): void => {
          unsubscribe();
          finish(true);
        };

        const waiter: Waiter = { dueAt: deadline.atMs, position: 0, admit };
        this.waiting.add(waiter);
        const unsubscribe = shared.onAbort(over, () => finish(false));
      });
    return shared.withRequestSignal(this.clock, deadline, wait, this.stopped);
  }

  /** @param answeredInMs - The time that the answer took, or null if there was none. */
  leave(answeredInMs: number | null): void {
    this.inFlight--;
    if (this.waiting.first === undefined) {
      if (this.inFlight === 0) this.size = INITIAL_SIZE;
    } else if (this.size < Math.min((answeredInMs ?? 0) * RENEWALS_PER_MS, MAX_SIZE)) {
      this.size++;
    }
    this.admitWaiting();
  }

  /** Makes the window small again, because renewals now go to another member. */
  restart(): void {
    this.size = INITIAL_SIZE;
    this.admitWaiting();
  }

  private get hasRoom(): boolean {
    return this.inFlight < this.size && this.isOpen();
  }

  private admitWaiting(): void {
    while (this.waiting.first !== undefined && this.hasRoom) {
      this.inFlight++;
      this.waiting.first.admit();
    }
  }
}
