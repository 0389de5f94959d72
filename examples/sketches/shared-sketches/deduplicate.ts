/** Drops the events that any instance has seen recently, also after a restart. */
import { RotatingBloomFilter, type RotatingOptions } from '@dsys/bloom';
import type { Redis } from 'ioredis';
import { periodClock } from './period-clock.js';
import { shareSketch } from './shared-sketch.js';

/** Resolves once the IDs that were shared before have been loaded. */
export async function deduplicate(redis: Redis, name: string, periodMs: number, size: RotatingOptions) {
  const clock = await periodClock(redis, periodMs);
  const filter = RotatingBloomFilter.forItems(size);
  const current = (some: RotatingBloomFilter): RotatingBloomFilter => {
    some.advanceToAtLeast(clock.period());
    return some;
  };
  // A filter that was stored without periods counts as current, and expires from now on.
  const shared = shareSketch(redis, name, current(filter), (bytes) => current(RotatingBloomFilter.fromBytes(bytes)));
  await shared.sync();
  return {
    isNew: (id: string): boolean => current(filter).addIfNew(id),
    async sync(): Promise<void> {
      await clock.sync();
      current(filter);
      await shared.sync();
    },
  };
}
