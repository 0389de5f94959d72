/**
 * Paces the jobs of one store, because thousands of them can be due at the same tick.
 *
 * A job needs a slot to read its state, acquire its lock and claim its tick. Until then it has no lease to lose, and
 * another instance can take the tick. It gives the slot up before it waits for anything but the store, so the number of
 * concurrent runs is not limited.
 */
import type { Clock } from '@dsys/core/driver';
import * as shared from '@dsys/core/service/internal';

const SLOTS = 32;
const SLICE_MS = 10;

export class StartLimiter {
  readonly #clock: Clock;
  readonly #waiting = new Set<() => void>();
  #freeSlots = SLOTS;
  #spentMs = 0;
  /** Set while the current time slice is used up. */
  #nextSlice: Promise<void> | null = null;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Runs `work` in a slot, which it may release early. Rejects if the signal aborts first. */
  async withSlot<T>(signal: AbortSignal, work: (release: () => void) => Promise<T>): Promise<T> {
    signal.throwIfAborted();
    if (this.#freeSlots > 0) {
      this.#freeSlots--;
    } else {
      await this.#wait(signal);
    }

    let isHeld = true;

    const release = (): void => {
      if (isHeld) this.#admitNext();
      isHeld = false;
    };

    return work(release).finally(release);
  }

  /** Calls a job. Once jobs have run synchronously for a time slice, the next one waits for a turn of the event loop. */
  async inSlice<T>(call: () => Promise<T>): Promise<T> {
    while (this.#nextSlice !== null) await this.#nextSlice;
    const sinceMs = this.#clock.now();
    const result = call();
    this.#spentMs += this.#clock.now() - sinceMs;
    if (this.#spentMs >= SLICE_MS) this.#nextSlice = this.#startNextSlice();
    return result;
  }

  async #startNextSlice(): Promise<void> {
    await new Promise<void>((resolve) => this.#clock.nextTurn(resolve));
    this.#spentMs = 0;
    this.#nextSlice = null;
  }

  #wait(signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      const admit = (): void => {
        unsubscribe();
        resolve();
      };
      const unsubscribe = shared.onAbort(signal, () => {
        this.#waiting.delete(admit);
        reject(signal.reason);
      });
      this.#waiting.add(admit);
    });
  }

  #admitNext(): void {
    const [admit] = this.#waiting;
    if (admit === undefined) {
      this.#freeSlots++;
    } else {
      this.#waiting.delete(admit);
      admit();
    }
  }
}
