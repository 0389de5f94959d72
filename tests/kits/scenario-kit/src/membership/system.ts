/**
 * Assembles a membership simulation. It runs a node class on its real driver, on a transport that connects only listed
 * peers. The operator replaces voters under random faults, and then carries out two episodes with long outages.
 */
import { chance, shuffle } from '@dsys/core';
import type { Judge, ServiceSystem, SystemModule } from '@dsys/sim';
import { reporter } from '../life-cycle/system.ts';
import { EPISODES, replaceUnderFaults } from './episodes.ts';
import { Machines, POOL, type Process } from './machines.ts';
import { Operator, REMEDY_FOLLOWED } from './operator.ts';
import type { Protocol } from './types.ts';

/** The machine that gives the operator its clock. */
const CONSOLE = 'console';
const CLIENT_TIMEOUT_MS = 1_500;
const LONG_OUTAGES = { everyUs: [300_000, 1_500_000], forUs: [2_000_000, 5_000_000] } as const;

type Op =
  { readonly f: 'get'; readonly key: string } | { readonly f: 'put'; readonly key: string; readonly value: string };

/** The `env.shared` of a run. */
interface Shared {
  readonly machines: Machines;
  readonly operator: Operator;
  /** The operator's failure, null if it has finished, or undefined while it works. */
  problem?: string | null;
}

async function operate(operator: Operator): Promise<void> {
  await replaceUnderFaults(operator);
  await operator.endFaults();
  await operator.expectRecovery('after the random faults');

  for (const [name, episode] of shuffle(operator.random, Object.entries(EPISODES)).slice(0, 2)) {
    await operator.sleep(200, 800);
    await episode(operator);
    await operator.expectRecovery(`at the end of the episode "${name}"`);
    operator.covered(name);
  }
}

/** Returns a scenario for `npm run sim`. `judge` checks a history of `get` and `put`. */
export function membershipSystem(name: string, protocol: Protocol, judge: Judge): SystemModule {
  /** A run is identified by its map of nodes. */
  const runs = new WeakMap<object, Shared>();
  const system: ServiceSystem<Process, Op> = {
    name,
    nodes: [...POOL, CONSOLE],
    prepare(run) {
      const machines = new Machines(run, protocol);
      const shared: Shared = { machines, operator: new Operator(run, machines) };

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
      const { machines, operator } = env.shared as Shared;
      if (env.id === CONSOLE) {
        operator.useClock(env.clock);
        operator.covered = (what) => env.note('covered', what);
      }
      return machines.boot(env);
    },
    invariants: [...Object.keys(EPISODES), REMEDY_FOLLOWED].map((each) => reporter({ cases: [each] })),
    workload: {
      next: (random, client, count) =>
        chance(random, 0.5) ? { f: 'get', key: 'x' } : { f: 'put', key: 'x', value: `${client}.${count}` },
      describe: (op) => op,
      ask({ env, member }, op) {
        if (member === null) return { type: 'fail' };
        const call = { signal: env.clock.timeout(CLIENT_TIMEOUT_MS) };
        return op.f === 'get' ? member.get(op.key, call) : member.put(op.key, op.value, call);
      },
    },
    checkAfterRecovery(world) {
      const { operator, problem = `The operator is still waiting for ${operator.step}.` } = runs.get(world.nodes)!;
      return problem;
    },
  };

  return {
    system,
    judge,
    minimumActivity: { acknowledged: 3, faultKinds: 0 },
    options: {
      scaleUs: 300_000,
      maxUs: 5_000_000,
      recoveryUs: 150_000_000,
      clients: 2,
      stay: true,
      thinkUs: 500_000,
      tolerated: {
        spacing: [200, 400, 800],
        mixes: [
          { latencyUs: [500, 20_000], flushUs: [200, 10_000] },
          { latencyUs: [500, 5_000], flushUs: [200, 2_000], crash: LONG_OUTAGES },
          { latencyUs: [500, 5_000], flushUs: [200, 2_000], partition: LONG_OUTAGES },
        ],
      },
    },
  };
}
