/** The part of the life-cycle simulation's workload interface that the simulation of clients also provides. */
import type { Cluster, Process, Workload } from '@dsys/scenario-kit/life-cycle';
import type { Kv } from '../../src/api/kv.ts';
import type { KvMember } from '../../src/driver/kv-member.ts';

export type Instance = Pick<Process, 'env' | 'repeat' | 'sleepUpTo'>;
export type Situation = Pick<Cluster<KvMember, never>, 'isProbing' | 'mayLoseWrites' | 'restores' | 'isExpected'>;
type Checks = Parameters<Workload<KvMember>['create']>[0];

export interface RecipeWorkload extends Omit<Workload<KvMember>, 'create'> {
  create(
    checks: Checks,
    situation: Situation,
  ): {
    onMember(kv: Kv, instance: Instance): void;
    probe?(kv: Kv, options: { readonly timeoutMs: number }, instance: Instance): Promise<unknown>;
  };
}
