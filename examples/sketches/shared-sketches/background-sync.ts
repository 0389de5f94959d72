/** Runs the syncs of a recipe, and ensures that all instances use the same options. */
import type { Redis } from 'ioredis';
import { chained } from './chained.ts';

export const SYNC_MS = 5_000;
export const STOP_TIMEOUT_MS = 5_000;

/**
 * Calls `share` now and every `SYNC_MS`, unless the instances that use `name` have other options. After all but the
 * first sync, `checkLoad` throws if the sketch is overfull. Syncs never overlap. Errors of background syncs are logged.
 */
export async function startSyncing(
  redis: Redis,
  name: string,
  options: object,
  { share, checkLoad }: { share(): Promise<void>; checkLoad(): void },
) {
  const [key, ours] = [`${name}:options`, JSON.stringify(options)];
  async function checkAndShare(): Promise<void> {
    const isFirst = await redis.setnx(key, ours);
    const theirs = (await redis.get(key)) ?? ours;
    if (theirs !== ours)
      throw new Error(`${name} is shared with ${theirs}, but this instance has ${ours}; use the former, or a new name`);
    await share().catch(async (error) => {
      if (isFirst) await redis.del(key); // These options may not fit what is already stored.
      throw error;
    });
  }
  const sync = chained(() => checkAndShare().then(checkLoad));
  await checkAndShare();
  // Only the text is logged, because after a refused login, ioredis attaches the password to the error.
  const timer = setInterval(() => sync().catch((error) => console.error(String(error))), SYNC_MS).unref();
  return {
    sync,
    /** Stops the timer, and syncs once more. Rejects after `STOP_TIMEOUT_MS`, so that Redis cannot block a shutdown. */
    stop(): Promise<void> {
      clearInterval(timer);
      const message =
        `the last sync of ${name} did not finish within ${STOP_TIMEOUT_MS} ms, so recent additions may not be shared; ` +
        'call stop() again once Redis responds, or disconnect without them';
      return new Promise((resolve, reject) => {
        const timeout = setTimeout(() => reject(new Error(message)), STOP_TIMEOUT_MS);
        sync()
          .finally(() => clearTimeout(timeout))
          .then(resolve, reject);
      });
    },
  };
}
