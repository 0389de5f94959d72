/** Limits each client's requests per minute, summed over all instances. */
import { WindowedCountMin } from '@dsys/cms';
import type { Redis } from 'ioredis';
import { periodClock } from './period-clock.js';
import { shareSketch } from './shared-sketch.js';

/** A client can exceed the limit by the requests that other instances have admitted but not yet shared. */
export async function rateLimiter(redis: Redis, name: string, limit: number) {
  const clock = await periodClock(redis, 10_000);
  const own = WindowedCountMin.forError({ epsilon: 0.001, delta: 0.01, panes: 6 });
  const requests = shareSketch(redis, name, own, (bytes) => {
    const theirs = WindowedCountMin.fromBytes(bytes);
    if (theirs.newest > clock.period() + 1)
      throw new Error(`${name} has a window from the future; correct the clock of its writer, and delete the hash`);
    return theirs;
  });
  function advance(): void {
    for (const window of [own, requests.view()]) window.advanceToAtLeast(clock.period());
  }
  async function sync(): Promise<void> {
    await clock.sync();
    advance();
    await requests.sync();
  }
  await sync();
  return {
    sync,
    isOverLimit(client: string): boolean {
      advance();
      if (requests.view().count(client).lower >= limit) return true;
      // Refused requests do not count, or a client that keeps retrying would never be admitted again.
      requests.add(client);
      return false;
    },
  };
}
