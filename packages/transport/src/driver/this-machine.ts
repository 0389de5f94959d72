import type { Machine } from '../piped/machine.js';

/** The real clock, timers and randomness. Works in Node.js, browsers and workers. */
export const thisMachine: Machine = {
  now: () => performance.now(),
  after(ms, callback, keepsAlive = false) {
    const timer: unknown = setTimeout(callback, ms);
    // Node.js returns an object. Browsers return a number, and have no process to keep alive.
    if (!keepsAlive) (timer as { unref?(): void }).unref?.();
    return () => clearTimeout(timer as number);
  },
  random: () => Math.random(),
};
