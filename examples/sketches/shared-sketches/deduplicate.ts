/** Drops the events that any instance has handled recently, also after a restart. */
import { inspect } from 'node:util';
import { RotatingBloomFilter, type RotatingOptions } from '@dsys/bloom';
import type { Redis } from 'ioredis';
import { SYNC_MS, startSyncing } from './background-sync.ts';
import { periodClock } from './period-clock.ts';
import { shareSketch } from './shared-sketch.ts';

/** Resolves once the IDs that were shared before have been loaded, and then syncs in the background. */
export async function deduplicate(redis: Redis, name: string, periodMs: number, size: RotatingOptions) {
  if (!(Number.isInteger(periodMs) && periodMs >= SYNC_MS))
    throw new RangeError(`periodMs must be a number of milliseconds, at least ${SYNC_MS}, got ${inspect(periodMs)}`);
  const clock = await periodClock(redis, periodMs);
  const filter = RotatingBloomFilter.forItems(size);
  const current = (some: RotatingBloomFilter): RotatingBloomFilter => {
    some.followClock(clock.period());
    return some;
  };
  // A filter that was stored without periods, or under a clock that was ahead, counts as current, and expires from now on.
  const shared = shareSketch(redis, name, current(filter), (bytes) => current(RotatingBloomFilter.fromBytes(bytes)));
  const { expected, falsePositiveRate, layout } = size;
  const options = { periodMs, expected, falsePositiveRate, generations: filter.generations, layout };
  const syncing = await startSyncing(redis, name, options, {
    async share() {
      await clock.sync();
      current(filter);
      await shared.sync();
    },
    checkLoad() {
      const rate = filter.estimateFalsePositiveRate();
      if (rate <= 2 * falsePositiveRate) return;
      // The estimate is infinite once all bits are set.
      const peak = Math.ceil(Math.min(Math.max(...filter.estimateCounts()), 10 * expected));
      throw new Error(
        `${name} is overfull, and drops ${(100 * rate).toFixed(2)} % of new events; ` +
          `raise expected from ${expected} to more than ${peak}, and use a new name`,
      );
    },
  });

  const running = new Map<string, Promise<unknown>>();

  /**
   * Runs `handle` unless the ID is a duplicate, and resolves with whether it ran. The ID is recorded only after `handle`
   * has succeeded. If it fails, this rejects, and a redelivery runs again.
   *
   * A concurrent delivery to this instance waits for that outcome. One to another instance runs too.
   *
   * It rejects with `filter-full` if the filter is too full to tell whether an ID is a duplicate.
   */
  async function once(id: string, handle: () => unknown): Promise<boolean> {
    if (typeof handle !== 'function') {
      throw new TypeError(`the handler must be a function, such as () => save(event), got ${inspect(handle)}`);
    }

    while (running.has(id)) await Promise.allSettled([running.get(id)]);

    // A duplicate renews its ID. Unlike `add`, `addIfNew` throws if too many new IDs look like duplicates.
    if (current(filter).has(id)) return filter.addIfNew(id);

    const outcome = Promise.resolve().then(handle);
    running.set(id, outcome);
    try {
      await outcome;
    } finally {
      running.delete(id);
    }

    current(filter).add(id);
    return true;
  }

  return { ...syncing, once };
}
