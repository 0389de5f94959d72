/** The defaults that depend on the runtime. */
import { heapLimitBytes } from '@dsys/core/driver';

/** Returns a random number from 1 to 2^48 − 1. */
export function randomDiskId(): number {
  const [low, high] = crypto.getRandomValues(new Uint32Array(2));
  return Math.max(1, low! + (high! & 0xffff) * 2 ** 32);
}

/** Returns half of the heap that long-lived objects can use, or no limit if the runtime does not report one. */
export function defaultQuotaBytes(): number {
  const limit = heapLimitBytes();
  return limit === null ? Number.MAX_SAFE_INTEGER : Math.floor(limit / 2);
}
