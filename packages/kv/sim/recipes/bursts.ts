/** A holder starts a burst of writes under a lock, and releases the lock without waiting for them. */
import { between, chance } from '@dsys/core';
import { NotApplied } from '@dsys/core/service';
import type { Kv } from '../../src/api/kv.ts';
import type { Instance, RecipeWorkload } from './workload.ts';

const REFUSED = 'a call is refused for overload';
const ORDERED = 'a lock is released during a burst';
/** More than the window of updates and the simulated `maxQueuedBytes` hold together. Updates are the cheapest calls. */
const OVERLOAD = 1_100;

export const bursts: RecipeWorkload = {
  invariant: 'a refused call has no effect, and a release follows the writes before it',
  cases: [REFUSED, ORDERED],
  share: 0.25,
  create({ violated, covered }, situation) {
    /** Resolves with whether the call was refused for overload. */
    const isRefused = (call: Promise<unknown>): Promise<boolean> =>
      call.then(
        () => false,
        (error: unknown) => {
          if (!situation.isExpected(error)) throw error;
          return error instanceof NotApplied && error.code === 'overloaded';
        },
      );

    /** An upper bound on the counter. */
    let admitted = 0;

    async function increment(kv: Kv): Promise<void> {
      admitted++;
      const check = (sum: number): void => {
        if (sum > admitted) violated(`The counter is ${sum}, but only ${admitted} increments were admitted.`);
      };
      if (!(await isRefused(kv.increment('burst').then(check)))) return;
      admitted--;
      covered(REFUSED);
    }

    async function hold(kv: Kv, { env: { clock, random } }: Instance): Promise<void> {
      const startMs = clock.now();
      const { guard, release } = await kv.lock(`bursts/${between(random, 0, 2 ** 30)}`, { ttlSeconds: 4 });
      const write = async (): Promise<void> => {
        const { succeeded } = await kv.txn({ if: [guard], do: [{ put: 'burst-guarded', value: '' }] });
        // The lease cannot have expired yet, so only the release can have ended the lock.
        if (succeeded) covered(ORDERED);
        else if (clock.now() - startMs < 3_000 && !situation.mayLoseWrites) violated('A release overtook a write.');
      };
      const calls: Promise<unknown>[] = Array.from({ length: between(random, 1, 10) }, () => isRefused(write()));
      const isOverload = chance(random, 0.1) && !situation.isProbing;
      if (isOverload) calls.push(...Array.from({ length: OVERLOAD }, () => increment(kv)));
      await Promise.all([...calls, release()]);
    }

    return { onMember: (kv, instance) => instance.repeat(() => hold(kv, instance), 3_000) };
  },
};
