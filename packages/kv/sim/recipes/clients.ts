/**
 * Three clients run the recipes on one healthy member, each over a faulty link. Without replication, a seed is much
 * cheaper than in the life-cycle simulation, and has many more unknown outcomes and failed watches.
 */
import { between, chance } from '@dsys/core';
import { NotApplied, OutcomeUnknown } from '@dsys/core/service';
import { Admission } from '@dsys/core/service/internal';
import { reporter } from '@dsys/scenario-kit/life-cycle';
import { NO_FAULTS, type ServiceEnv, type ServiceRun, type ServiceSystem, type SystemModule } from '@dsys/sim';
import { defaultSettings, Kv } from '../../src/api/kv.ts';
import { KvError } from '../../src/errors.ts';
import { openKvIn } from '../../src/testing/index.ts';
import { bursts } from './bursts.ts';
import { faultyLink } from './faulty-link.ts';
import { increments } from './increments.ts';
import { mirrors } from './mirrors.ts';
import { retriedJobs } from './retried-jobs.ts';
import { semaphore } from './semaphore.ts';
import type { Instance, RecipeWorkload, Situation } from './workload.ts';

export const recipeWorkloads: readonly RecipeWorkload[] = [semaphore, increments, mirrors, retriedJobs];

const workloads = [...recipeWorkloads, bursts];

const FAULTY_MS = 2_500;
const LIVENESS_MS = 15_000;

const isExpected = (error: unknown): boolean =>
  [NotApplied, OutcomeUnknown, KvError].some((type) => error instanceof type);

function instanceIn(env: ServiceEnv, situation: Situation): Instance {
  const sleepUpTo = (maxMs: number): Promise<void> => env.clock.sleep(between(env.random, 1, maxMs));
  async function repeat(task: () => Promise<unknown>, maxPauseMs = 1_000): Promise<void> {
    while (!situation.isProbing) {
      await task().catch((error: unknown) => {
        if (!isExpected(error)) throw error;
      });
      await sleepUpTo(maxPauseMs);
    }
  }
  return { env, sleepUpTo, repeat: (...args) => void repeat(...args) };
}

/** Resolves once the liveness check after the faults has passed. */
async function run(env: ServiceEnv): Promise<true> {
  const { backend } = await openKvIn(env, { members: [env.id] });
  const situation = { isProbing: false, mayLoseWrites: false, restores: 0, isExpected };
  const instance = instanceIn(env, situation);
  const covered = (name: string): void => env.note('covered', name);
  const activities = workloads
    .filter(({ share = 1 }) => chance(env.random, share))
    .map(({ create, invariant }) => create({ violated: (detail) => env.note(invariant, detail), covered }, situation));
  const isFaulty = (): boolean => !situation.isProbing;
  const clients = Array.from({ length: 3 }, () => {
    const settings = { ...defaultSettings(), admission: new Admission(env.clock, 65_536) };
    return new Kv(faultyLink(env, backend, isFaulty), env.clock, settings);
  });
  for (const kv of clients) for (const { onMember } of activities) onMember(kv, instance);
  await env.clock.sleep(FAULTY_MS);
  situation.isProbing = true;
  await Promise.all(activities.map(({ probe }) => probe?.(clients[0]!, { timeoutMs: LIVENESS_MS }, instance)));
  (env.shared as ServiceRun).finish();
  return true;
}

const system: ServiceSystem<true> = {
  name: 'kv-clients',
  nodes: ['n1'],
  prepare: (simulation) => simulation,
  start: run,
  invariants: workloads.map(reporter),
  checkAfterRecovery: ({ nodes }) => (nodes.get('n1')?.service ? null : 'The liveness check has not finished.'),
};

export const clients: SystemModule = {
  system,
  minimumActivity: { acknowledged: 0, faultKinds: 0 },
  options: { profile: NO_FAULTS, maxUs: 30_000_000, recoveryUs: 30_000_000 },
};
