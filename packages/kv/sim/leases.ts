/** The members renew leases irregularly, so that renewals race with expiries and checkpoints. */
import { chance, pick } from '@dsys/core';
import type { Process, Workload } from '@dsys/scenario-kit/life-cycle';
import type { EmbeddedBackend } from '../src/driver/embedded-backend.ts';
import type { KvMember } from '../src/driver/kv-member.ts';
import { DRIFT_MARGIN } from './drift.ts';

const EXPIRED = 'a lease expires';
const CLEARED = 'a lease with a checkpoint is renewed';
const PREFIX = 'leased/';

/** Returns the time without renewal that a new leader would deduct, according to this member's store. */
function checkpointMs(kv: KvMember, id: bigint): number {
  const { leases } = (kv.backend as EmbeddedBackend)['parts'].local.store;
  return leases.get(id)?.idleMsAt(leases.clockMs) ?? 0;
}

/** A leader that renewed while cut off, or expired a lease that its successor had renewed, would break this. */
export const renewals: Workload<KvMember> = {
  invariant: 'a lease outlives every renewal by its time to live',
  cases: [EXPIRED, CLEARED],
  share: 0.5,
  create({ violated, covered }, cluster) {
    /** By key, the true time until which the holder may rely on its lease, and the time when it was first seen to end. */
    const promisedMs = new Map<string, number>();
    const expiredMs = new Map<string, number>();

    function check(key: string): void {
      const earlyMs = (promisedMs.get(key) ?? 0) - (expiredMs.get(key) ?? Number.POSITIVE_INFINITY);
      if (earlyMs > 0) violated(`${key} expired ${earlyMs} ms before the end of a successful renewal.`);
    }

    /** A checkpoint that survives a renewal would end a long lease early. The grace period hides that in a short one. */
    async function checkCleared(kv: KvMember, id: bigint, renewedMs: number): Promise<void> {
      await kv.get(PREFIX); // Brings the store up to date.
      covered(CLEARED);
      const idleMs = cluster.nowMs() - renewedMs;
      if (checkpointMs(kv, id) > Math.ceil(idleMs * (1 + DRIFT_MARGIN)))
        violated(`Lease ${id} has a checkpoint of ${checkpointMs(kv, id)} ms, but was renewed ${idleMs} ms ago.`);
    }

    async function hold(kv: KvMember, process: Process): Promise<void> {
      const { random } = process.env;
      const ttlMs = pick(random, [1_000, 1_000, 3_000]);
      let sentMs = cluster.nowMs();
      const { id } = await kv.backend.grantLease(ttlMs / 1_000, 0n);
      const key = `${PREFIX}${id}`;
      await kv.put(key, '', { lease: id });
      do {
        promisedMs.set(key, sentMs + ttlMs * (1 - DRIFT_MARGIN));
        check(key);
        if (checkpointMs(kv, id) > 0) await checkCleared(kv, id, sentMs);
        await process.sleepUpTo(1.25 * ttlMs);
        sentMs = cluster.nowMs();
      } while (chance(random, 0.9) && (await kv.backend.renewLease(id)) !== null);
    }

    async function watchExpiries(kv: KvMember): Promise<void> {
      for await (const { type, key } of kv.watch({ prefix: PREFIX })) {
        if (type !== 'delete' || expiredMs.has(key)) continue;
        covered(EXPIRED);
        expiredMs.set(key, cluster.nowMs());
        check(key);
      }
    }

    return {
      onMember(kv, process) {
        process.repeat(() => watchExpiries(kv), 10);
        process.repeat(() => hold(kv, process));
      },
    };
  },
};
