/**
 * Runs a store with drawn options under random faults. No member may stop except for a disk error, every call and every
 * step of the operator must end, and the final values must agree with the outcomes of the writes.
 */
import { keyValue, linearizable } from '@dsys/check';
import { pick } from '@dsys/core';
import { isDiskError, reporter } from '@dsys/scenario-kit/life-cycle';
import { type OptionDraws, type OptionScenario, optionScenario } from '@dsys/scenario-kit/options';
import type { ServiceEnv, ServiceRun } from '@dsys/sim';
import { SPACING } from '../cluster.ts';
import { PREFIX, REPLICATION } from '../option-tables.ts';
import { FAULTS_US, OPERATOR_CASES, operate, planSteps } from './operator.ts';
import {
  type Cluster,
  INITIAL_MEMBERS,
  JOINING_MEMBER,
  type Member,
  type Process,
  RULES,
  type StartContext,
} from './types.ts';
import { WORKLOAD_CASES, workload } from './workload.ts';

type StartMember = (context: StartContext) => Promise<Member>;

/** A run is identified by its map of nodes. */
const clusters = new WeakMap<object, Cluster>();

function prepare(run: ServiceRun<Process>, draws: OptionDraws): Cluster {
  const prefixes = Object.fromEntries(RULES.map((rule) => [`${rule}/`, { rule, ...draws.draw(rule, PREFIX) }]));
  const cluster: Cluster = {
    run,
    draws,
    replication: { ...draws.draw('cluster', REPLICATION), prefixes },
    addedRule: pick(run.random, RULES),
    steps: planSteps(run.random),
    restarted: new Set(),
    processes: new Map(),
    writes: [],
    obstacle: 'the member has not started',
  };
  clusters.set(run.nodes, cluster);
  return cluster;
}

async function start(env: ServiceEnv, startMember: StartMember): Promise<Process> {
  const { id, clock } = env;
  const { draws, replication, restarted, processes, steps } = env.shared as Cluster;
  // The joining member first starts when it is added, with the options of the restarted members.
  if (id === JOINING_MEMBER) {
    while (!restarted.has(id) && steps[0]?.type !== 'addMember') await clock.sleep(1_000);
    restarted.add(id);
  }

  // A supervisor restarts a member after a disk error, and leaves a removed one down. Any other error fails the run.
  const onFailed = (error: unknown): Promise<never> => {
    if (isDiskError(error)) return new Promise(() => clock.setTimer(100, () => env.exit(String(error))));
    const isRemoved = id === JOINING_MEMBER && (error as { code?: string }).code === 'removed';
    return isRemoved ? new Promise(() => undefined) : Promise.reject(error);
  };
  const context = { env, draws, label: restarted.has(id) ? 'restarted' : 'first', replication, onFailed };
  const member = await draws.mayRefuse(() => startMember(context)).catch(onFailed);

  const process: Process = { ...member, env, pending: new Set() };
  processes.set(id, process);
  env.signal.addEventListener('abort', () => processes.delete(id));
  void operate(process);
  return process;
}

export const storeScenario = (name: string, startMember: StartMember): OptionScenario =>
  optionScenario((drawsOf) => ({
    system: {
      name,
      nodes: [...INITIAL_MEMBERS, JOINING_MEMBER],
      limits: { maxFrameBytes: 8 << 20, maxQueueBytes: 32 << 20, maxQueueFrames: 4_096 },
      prepare: (run) => prepare(run, drawsOf(run)),
      start: (env) => start(env, startMember),
      invariants: [reporter({ cases: [...WORKLOAD_CASES, ...OPERATOR_CASES] })],
      workload,
      checkAfterRecovery(world) {
        const { steps, obstacle } = clusters.get(world.nodes)!;
        return steps.length === 0 ? null : `The step ${steps[0].type} on ${steps[0].id} has not ended: ${obstacle}`;
      },
    },
    options: {
      scaleUs: 300_000,
      maxUs: FAULTS_US,
      recoveryUs: 300_000_000,
      clients: 6,
      thinkUs: 1_000_000,
      recoveryThinkUs: 3_000_000,
      tolerated: { spacing: SPACING },
    },
    judge: (history) =>
      linearizable(
        history.filter(({ f, key }) => f !== 'list' && `${key}`.startsWith('linearizable/')),
        keyValue,
      ),
    minimumActivity: { acknowledged: 10, faultKinds: 0 },
  }));
