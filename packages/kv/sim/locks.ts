/**
 * The members compete for a lock, and write to a resource for as long as their signal has not fired. A resource that
 * rejects tokens below the highest one accepts holders in order, if tokens rise in the order of acquisition. With bounded
 * drift, a holder that was not paused never even sends a stale one.
 */
import { between } from '@dsys/core';
import type { Process, Workload } from '@dsys/scenario-kit/life-cycle';
import type { KvMember } from '../src/driver/kv-member.ts';
import { KvError } from '../src/errors.ts';
import type { Lock } from '../src/recipes/lock.ts';
import { DRIFT_MARGIN } from './drift.ts';

const FENCED = 'a paused holder sends a stale token';
const CLOSED = 'a member closes while it holds a lock';
const FREE = 'a healthy member acquires the lock in a liveness check';
const TIMING = { ttlSeconds: 1, maxClockDrift: DRIFT_MARGIN };
const WRITE_INTERVAL_MS = 100;

export const locks = (hasBoundedDrift: boolean): Workload<KvMember> => ({
  invariant: 'fencing tokens rise, and a running holder stops before the next one starts',
  cases: [FENCED, CLOSED, FREE],
  share: 0.5,
  create({ violated, covered }, cluster) {
    let newest = 0;

    function acquired({ token }: Lock): void {
      // After a clock jump on the leader, a delayed response can tell a holder of a lock that has already passed on.
      if (token === newest || (token < newest && hasBoundedDrift)) violated(`Token ${token} follows ${newest}.`);
      newest = Math.max(newest, token);
    }

    async function hold(lock: Lock, { env: { clock, random } }: Process): Promise<void> {
      const { token, signal } = lock;
      acquired(lock);
      for (let writes = between(random, 1, 25); writes > 0 && !cluster.isProbing; writes--) {
        const dueAt = clock.now() + WRITE_INTERVAL_MS;
        await clock.sleep(WRITE_INTERVAL_MS);
        if (signal.reason?.code === 'closed') covered(CLOSED);
        if (signal.aborted) return;
        const wasPaused = clock.now() > dueAt + 1;
        if (token < newest && wasPaused) covered(FENCED);
        else if (token < newest && hasBoundedDrift)
          violated(`The signal of ${token} had not fired when ${newest} began.`);
      }
    }

    return {
      onMember: (kv, process) => process.repeat(() => kv.withLock('lock', (lock) => hold(lock, process), TIMING)),
      probe: (kv, options) =>
        kv.withLock('lock', acquired, { ...TIMING, ...options }).then(
          () => covered(FREE),
          (error: unknown) => {
            // One member has a quota that the other workloads can fill.
            if (!(error instanceof KvError && error.code === 'quota-exceeded')) throw error;
          },
        ),
    };
  },
});
