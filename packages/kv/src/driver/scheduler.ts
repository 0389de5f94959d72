/** Runs sliced work in the background. All work shares one slice per turn of the event loop, in rotation. */
import type { Clock } from '@dsys/core/driver';
import type { Sliced } from '../store/slices.ts';

export class Scheduler {
  private readonly clock: Clock;
  private readonly queue = new Set<() => void>();
  private isScheduled = false;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** Runs the first slice at once, and returns the result directly if there is no other. */
  start<T>(work: Sliced<T>): T | Promise<T> {
    const { done, value } = work.next();
    return done ? value : this.enqueue(work);
  }

  /** Runs all slices in later turns. */
  enqueue<T>(work: Sliced<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const step = (): void => {
        try {
          const { done, value } = work.next();
          if (done) {
            resolve(value);
          } else {
            this.queue.add(step);
          }
        } catch (error) {
          reject(error);
        }
      };

      this.queue.add(step);
      this.schedule();
    });
  }

  private schedule(): void {
    if (this.isScheduled) return;
    this.isScheduled = true;
    this.clock.nextTurn(() => {
      this.isScheduled = false;
      const [step] = this.queue;
      this.queue.delete(step!);
      step!();
      if (this.queue.size > 0) this.schedule();
    });
  }
}
