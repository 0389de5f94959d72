import type { Machine } from '../piped/machine.ts';

// Every runtime has these, but the portable entry point is compiled without the types of any.
declare const performance: { now(): number };
declare function setTimeout(callback: () => void, ms: number): unknown;
declare function clearTimeout(timer: unknown): void;

/** The real clock, timers and randomness. Works in Node.js, browsers and workers. */
export const thisMachine: Machine = {
  now: () => performance.now(),
  after(ms, callback, keepsAlive = false) {
    const timer = setTimeout(callback, ms);
    // Node.js returns an object. Browsers return a number, and have no process to keep alive.
    if (!keepsAlive) (timer as { unref?(): void }).unref?.();
    return () => clearTimeout(timer);
  },
  random: () => Math.random(),
};
