/**
 * Assembles a life-cycle simulation. A run starts three members under random faults, lets the operator carry out one or
 * two episodes, and ends as soon as a last liveness check and the recovery probes have passed.
 */
import { chance, shuffle } from '@dsys/core';
import { OutcomeUnknown } from '@dsys/core/service';
import type {
  Judge,
  Profile,
  ServiceInvariant,
  ServiceOutcome,
  ServiceSystem,
  SystemModule,
  Tolerated,
} from '@dsys/sim';
import { CLIENT, Cluster, INITIAL_MEMBERS, SPARE } from './cluster.ts';
import { Operator } from './operator.ts';
import type { Process } from './process.ts';
import type { Application, Member } from './types.ts';

/** Options of the members' nodes. Small limits make snapshots and their transfer common. */
export const NODE_OPTIONS = {
  electionTimeoutMs: { min: 350, max: 700 },
  heartbeatMs: 150,
  snapshotAfterBytes: 2_000,
  keepBytes: 0,
};

const FAST: Partial<Profile> = { latencyUs: [500, 10_000], flushUs: [200, 5_000], bandwidth: null };
const LONG_OUTAGES = { everyUs: [1_000_000, 3_000_000], forUs: [800_000, 3_000_000] } as const;
/** The cluster must make progress between outages, and some outages must outlast a lease. */
const MIXES: readonly Partial<Profile>[] = [
  { latencyUs: [1_000, 100_000], flushUs: [1_000, 60_000], bandwidth: null },
  FAST,
  { ...FAST, partition: LONG_OUTAGES },
  { ...FAST, pause: LONG_OUTAGES },
  { ...FAST, crash: LONG_OUTAGES },
  { ...FAST, stalledLink: { ...LONG_OUTAGES, ofNode: true } },
];

const TWO_EPISODES_SHARE = 0.2;
const REMOTE_CALL = 'an operation of the remote client succeeds';

/** The `env.shared` of a run. */
interface Shared<M extends Member, C> {
  readonly operator: Operator<M, C>;
  /** The operator's failure, null if it has finished, or undefined while it works. */
  problem?: string | null;
}

async function operate<M extends Member, C>(operator: Operator<M, C>): Promise<void> {
  const { cluster, random } = operator;
  const episodes = new Set(shuffle(random, [...cluster.application.episodes]));
  for (const episode of [...episodes].slice(0, chance(random, TWO_EPISODES_SHARE) ? 2 : 1)) {
    await operator.untilReady();
    await operator.sleep(100, 800);
    await episode.run(operator);
  }
  await operator.expectAvailable('at the end of the run');
  if (cluster.application.probeCalls !== undefined) await operator.expectNormal();
}

async function perform<M extends Member, C>(process: Process<M | C>, op: unknown): Promise<ServiceOutcome> {
  const { env, handle } = process;
  const { cluster } = (env.shared as Shared<M, C>).operator;
  if (handle === null) return { type: 'fail' };

  try {
    const value = await cluster.application.operations.run(handle, op, cluster.covered);
    if (env.id === CLIENT) cluster.covered(REMOTE_CALL);
    return cluster.mayLoseWrites ? { type: 'info' } : { type: 'ok', value };
  } catch (error) {
    // The simulator would record a rejection as an unknown outcome, whereas an unhandled one fails the run.
    if (!cluster.isExpected(error)) void Promise.reject(error);
    return { type: error instanceof OutcomeUnknown ? 'info' : 'fail' };
  }
}

/** Returns an invariant that passes the findings of a workload or an episode to the simulator. */
export const reporter = ({
  invariant = 'coverage',
  cases = [],
}: {
  readonly invariant?: string;
  readonly cases?: readonly string[];
}): ServiceInvariant<unknown> => ({
  name: invariant,
  init: null,
  sometimes: cases,
  only: ['noted'],
  observe(state, event, report) {
    if (event.type !== 'noted') return state;
    const text = event.value as string;
    if (event.what === invariant) {
      report.broken(text);
    } else if (event.what === 'covered' && cases.includes(text)) {
      report.sometimes(text);
    }
    return state;
  },
});

/** Returns a scenario for `npm run sim`. */
export function lifeCycleSystem<M extends Member, C, Op>(
  name: string,
  application: Application<M, C, Op>,
  { judge, tolerated }: { readonly judge?: Judge; readonly tolerated?: Tolerated },
): SystemModule {
  const { operations, workloads, episodes } = application;
  const client = { cases: application.connect === undefined ? [] : [REMOTE_CALL] };

  /** A run is identified by its map of nodes. */
  const runs = new WeakMap<object, Shared<M, C>>();
  const system: ServiceSystem<Process<M | C>, Op> = {
    name,
    nodes: [...INITIAL_MEMBERS, SPARE, CLIENT],
    prepare(run) {
      const shared: Shared<M, C> = { operator: new Operator(new Cluster<M, C>(run, application)) };

      const finish = (problem: string | null): void => {
        shared.problem = problem;
        run.finish();
      };

      runs.set(run.nodes, shared);
      operate(shared.operator).then(
        () => finish(null),
        (error: Error) => finish(error.message),
      );
      return shared;
    },
    start(env) {
      const { operator } = env.shared as Shared<M, C>;
      if (env.id === CLIENT) operator.useClock(env.clock);
      return operator.cluster.boot(env);
    },
    invariants: [operations, client, ...workloads, ...new Set(episodes)].map(reporter),
    workload: { next: operations.next, describe: operations.describe, ask: perform },
    checkAfterRecovery(world) {
      const { operator, problem = `The operator is still waiting for ${operator.step}.` } = runs.get(world.nodes)!;
      return problem;
    },
  };

  return {
    system,
    ...(judge && { judge }),
    minimumActivity: { acknowledged: 5, faultKinds: 0 },
    options: {
      scaleUs: 500_000,
      maxUs: 6_000_000,
      recoveryUs: 90_000_000,
      clients: 3,
      thinkUs: 700_000,
      tolerated: { spacing: [200, 400, 800], mixes: MIXES, ...tolerated },
    },
  };
}
