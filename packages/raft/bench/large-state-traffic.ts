/** Starts calls at a fixed rate, whether or not earlier ones have finished, and times each from the moment at which it was due. */

/** The rate of each of the three members. */
export const CALLS_PER_SECOND = 100;

export class Traffic {
  private readonly inFlight = new Set<Promise<void>>();
  private readonly timer: ReturnType<typeof setInterval>;
  private slowestMs = 0;

  /** @param call - Receives the number of earlier calls. If it rejects, the process ends. */
  constructor(callsPerSecond: number, call: (count: number) => Promise<unknown>) {
    let count = 0;
    let dueMs = performance.now();
    this.timer = setInterval(() => {
      for (; dueMs <= performance.now(); dueMs += 1_000 / callsPerSecond) this.time(call(count++), dueMs);
    }, 1);
  }

  /** Waits for the calls in flight, and returns the time of the slowest call since the previous result. */
  async takeSlowestMs(): Promise<number> {
    await Promise.all(this.inFlight);
    const { slowestMs } = this;
    this.slowestMs = 0;
    return slowestMs;
  }

  async stop(): Promise<void> {
    clearInterval(this.timer);
    await Promise.all(this.inFlight);
  }

  private time(call: Promise<unknown>, dueMs: number): void {
    const timed = call.then(() => {
      this.slowestMs = Math.max(this.slowestMs, performance.now() - dueMs);
      this.inFlight.delete(timed);
    });
    this.inFlight.add(timed);
  }
}
