/** The members overwrite keys with a TTL, which leaves emptied leases for the store to remove. */
import { pick } from '@dsys/core';
import type { Process, Workload } from '@dsys/scenario-kit/life-cycle';
import type { KvMember } from '../src/driver/kv-member.ts';
import { DRIFT_MARGIN } from './drift.ts';

const EXPIRED = 'a key with a TTL expires';
const REMOVED = 'an emptied lease ends early';
const PREFIX = 'expiring/';

export const expiringKeys: Workload<KvMember> = {
  invariant: 'a key outlives its TTL',
  cases: [EXPIRED, REMOVED],
  share: 0.3,
  create({ violated, covered }, cluster) {
    /** A key's value is the true time until which it must exist. */
    async function overwrite(kv: KvMember, { env: { random } }: Process): Promise<void> {
      const key = PREFIX + pick(random, ['a', 'b']);
      const ttlSeconds = pick(random, [1, 1, 3]);
      const value = String(cluster.nowMs() + ttlSeconds * 1_000 * (1 - DRIFT_MARGIN));
      const [{ previous }] = await Promise.all([
        kv.put(key, value, { ttlSeconds, previous: true }),
        kv.put(key, value, { ttlSeconds }),
        kv.update(key, () => value, { ttlSeconds }),
      ]);
      const leases = await kv.backend.listLeases();
      if (previous !== null && !leases.includes(previous.lease) && cluster.nowMs() < previous.json<number>())
        covered(REMOVED);
    }

    async function watchExpiries(kv: KvMember): Promise<void> {
      for await (const { type, key, previous } of kv.watch({ prefix: PREFIX, previous: true })) {
        if (type !== 'delete' || previous === null) continue;
        covered(EXPIRED);
        const earlyMs = previous.json<number>() - cluster.nowMs();
        if (earlyMs > 0) violated(`${key} was deleted ${earlyMs} ms before the end of its TTL.`);
      }
    }

    return {
      onMember(kv, process) {
        process.repeat(() => watchExpiries(kv), 10);
        process.repeat(() => overwrite(kv, process), 3_000);
      },
    };
  },
};
