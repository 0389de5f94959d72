/** Every member schedules the same periodic job. */
import type { Workload } from '@dsys/scenario-kit/life-cycle';
import type { KvMember } from '../src/driver/kv-member.ts';

const RAN = 'a periodic job runs';

export const jobs: Workload<KvMember> = {
  invariant: 'each tick runs at most once',
  cases: [RAN],
  share: 0.2,
  create({ violated, covered }) {
    const ticks = new Set<number>();
    function job({ tick }: { readonly tick: number }): void {
      covered(RAN);
      if (ticks.has(tick)) violated(`Tick ${tick} ran twice.`);
      ticks.add(tick);
    }
    return { onMember: (kv) => kv.every('job', 1_500, job, { ttlSeconds: 1, onError: () => undefined }) };
  },
};
