/** The clock, timers and randomness that a transport uses. Tests inject a fake. */
export interface Machine {
  /** Milliseconds, monotonic. */
  now(): number;
  /** Calls back once, unless cancelled. The timer keeps the process alive only if `keepsAlive` is true. */
  after(ms: number, callback: () => void, keepsAlive?: boolean): () => void;
  /** A number in `[0, 1)`. */
  random(): number;
}
