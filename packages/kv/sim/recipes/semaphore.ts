/**
 * The instances compete for a semaphore. It has at most `LIMIT` holders with unaborted signals if all slots are
 * below the limit, and each holder's signal aborts before its slot is reused. A paused process cannot abort a signal,
 * so only the fencing tokens apply to it.
 */
import { between, chance } from '@dsys/core';
import { isFull } from '../../src/api/context.ts';
import type { Kv } from '../../src/api/kv.ts';
import type { Permit } from '../../src/recipes/semaphore.ts';
import { DRIFT_MARGIN } from '../drift.ts';
import type { Instance, RecipeWorkload } from './workload.ts';

const FULL = 'tryAcquire finds a semaphore full';
const LOST = 'a holder loses its permit';
const FREE = 'a healthy instance acquires a permit in a liveness check';
const LIMIT = 2;
const TIMING = { ttlSeconds: 1, maxClockDrift: DRIFT_MARGIN };
const STEP_MS = 100;

export const semaphore: RecipeWorkload = {
  invariant: 'a semaphore never has too many running holders with unaborted signals',
  cases: [FULL, LOST, FREE],
  create({ violated, covered }, cluster) {
    const newestBySlot = new Array<number>(LIMIT).fill(0);

    async function hold({ slot, token, signal }: Permit, { env: { clock, random } }: Instance): Promise<void> {
      if (slot >= LIMIT) violated(`Slot ${slot} exceeds the limit.`);
      if (token <= newestBySlot[slot]!) violated(`In slot ${slot}, token ${token} follows ${newestBySlot[slot]}.`);
      newestBySlot[slot] = token;
      let dueAt = clock.now();
      let wasPaused = false;
      function checkSlot(): void {
        wasPaused ||= clock.now() > dueAt + 1;
        if (!wasPaused && newestBySlot[slot] !== token)
          violated(`Slot ${slot} was reused before the signal of ${token}.`);
      }
      signal.addEventListener('abort', checkSlot);
      for (let steps = between(random, 1, 25); steps > 0 && !cluster.isProbing && !signal.aborted; steps--) {
        checkSlot();
        dueAt = clock.now() + STEP_MS;
        await clock.sleep(STEP_MS);
      }
      if (signal.reason?.code === 'not-renewed') covered(LOST);
    }

    async function work(kv: Kv, process: Instance): Promise<void> {
      const permits = kv.semaphore('permits', LIMIT);
      if (chance(process.env.random, 0.8)) return permits.withPermit((permit) => hold(permit, process), TIMING);
      const permit = await permits.tryAcquire(TIMING);
      if (permit === null) covered(FULL);
      else await hold(permit, process).then(permit.release);
    }

    return {
      onMember: (kv, process) => process.repeat(() => work(kv, process)),
      async probe(kv, options, process) {
        try {
          await kv.semaphore('permits', LIMIT).withPermit((permit) => hold(permit, process), { ...TIMING, ...options });
          covered(FREE);
        } catch (error) {
          // One member has a quota that the workloads can fill.
          if (!isFull(error)) throw error;
        }
      },
    };
  },
};
