/**
 * Lets a client's calls that are blocked on one key of their home share the polling. They take no lock on that key, so
 * all of them can proceed once one does.
 */
import type { Clock } from '../driver/time/clock.ts';
import { type Deadline, onAbort } from '../service/deadline.ts';

/** The poller may have stalled, or wait for another of its keys, so the others also check for themselves at this interval. */
const RECHECK_MS = 1_000;

/** A blocked call. */
export interface Waiter {
  /** Without duplicates. */
  readonly keys: readonly string[];
  /** Ends its current wait. */
  wake: (() => void) | null;
}

export class Pollers {
  private readonly clock: Clock;
  /** The first waiter of each key is its poller. */
  private readonly byKey = new Map<string, Set<Waiter>>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** Registers a blocked call, and returns whether it has to poll. */
  add(waiter: Waiter): boolean {
    for (const key of waiter.keys) this.byKey.set(key, (this.byKey.get(key) ?? new Set<Waiter>()).add(waiter));
    return waiter.keys.every((key) => this.pollerOf(key) === waiter);
  }

  /** Resolves when a call that does not poll should repeat its request, or at its deadline. */
  wait(waiter: Waiter, { atMs, signal }: Deadline): Promise<void> {
    const { clock } = this;
    let cancel: () => void;
    let unsubscribe: (() => void) | undefined;
    return new Promise<void>((wake) => {
      waiter.wake = wake;
      cancel = clock.wakeAfter(Math.max(0, Math.ceil(Math.min(RECHECK_MS, atMs - clock.now()))), wake);
      unsubscribe = signal && onAbort(signal, wake);
    }).finally(() => {
      waiter.wake = null;
      cancel();
      unsubscribe?.();
    });
  }

  /** If the call was a poller, it wakes the next one, or all waiters if its keys are free. */
  remove(waiter: Waiter, areKeysFree: boolean): void {
    for (const key of waiter.keys) {
      const waiters = this.byKey.get(key)!;
      const wasPoller = this.pollerOf(key) === waiter;
      waiters.delete(waiter);
      if (waiters.size === 0) {
        this.byKey.delete(key);
      } else if (wasPoller) {
        for (const other of areKeysFree ? waiters : [this.pollerOf(key)!]) other.wake?.();
      }
    }
  }

  private pollerOf(key: string): Waiter | undefined {
    return this.byKey.get(key)?.values().next().value;
  }
}
