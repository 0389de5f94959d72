/**
 * Deploys faulty code to two shards of real members: an edited command, and migrations that differ or throw on
 * late data. Some runs first raise the format level. In addition to the simulator's faults, members crash right after a step of a migration or repair. The
 * workload and its checker are those of `shards.system.ts`. A run ends once all members serve one release and one state, and
 * a transaction succeeds.
 */
import { chance, nextUint32 } from '@dsys/core';
import { REPAIR_CASES, reporter } from '@dsys/scenario-kit/life-cycle';
import type { ServiceEnv, ServiceOutcome, ServiceSystem } from '@dsys/sim';
import { CommandFailed, NotApplied, OutcomeUnknown } from '../../core/src/replicated/errors.ts';
import { networkOver } from '../../core/src/service/cluster/network.ts';
import { deadlineIn } from '../../core/src/service/deadline.ts';
import { Coordinator } from '../../core/src/shards/coordinator.ts';
import { CALL_MS, connectionsOf, MemberProcess } from './shard-deployments/member-process.ts';
import { type Instruction, operate, type Script } from './shard-deployments/operator.ts';
import { CALLER, CASES, crashAfter, INVARIANTS, SHARDS, Site, STEPS } from './shard-deployments/site.ts';
import { nextOperation, type Operation, runOperation } from './shards.system.ts';

export { judge } from './shards.system.ts';

const TRANSACTION_MS = 1_000;
const POLL_MS = 50;

interface Shared {
  readonly site: Site;
  readonly script: Script;
  /** Undefined once the script has ended. */
  instruction: Instruction | undefined;
}

/** A run is identified by its map of nodes. */
const runs = new WeakMap<object, Shared>();

function outcomeOf(error: unknown): ServiceOutcome {
  if (error instanceof NotApplied) return { type: 'fail' };
  // An unhandled rejection fails the run.
  if (!(error instanceof OutcomeUnknown)) void Promise.reject(error);
  return { type: 'info' };
}

/** The process of each coordinator. */
const processes = new WeakMap<Coordinator, ServiceEnv>();

function coordinatorIn(env: ServiceEnv, connections: ConstructorParameters<typeof Coordinator>[0]): Coordinator {
  const coordinator = new Coordinator(connections, TRANSACTION_MS);
  processes.set(coordinator, env);
  return coordinator;
}

/** On shards, a command that throws changes nothing at any format level, so the history records it as failed. */
async function ask(coordinator: Coordinator, operation: Operation): Promise<ServiceOutcome> {
  const env = processes.get(coordinator)!;
  const { site } = env.shared as Shared;
  const { hasRisen } = site;
  try {
    return await runOperation(coordinator, operation);
  } catch (error) {
    if (!(error instanceof CommandFailed && operation.mustThrow)) return outcomeOf(error);
    if (hasRisen) env.note('covered', CASES.throwsAfterRise);
    if (site.shards.every((ids) => ids.some((id) => site.held.has(id)))) env.note('covered', CASES.throwsWhileHeld);
    return { type: 'fail' };
  }
}

async function runScript({ clock, note }: ServiceEnv, shared: Shared, coordinator: Coordinator): Promise<void> {
  while (shared.instruction !== undefined) {
    const { instruction } = shared;
    try {
      if (instruction.type === 'call') {
        const { keys, what: name, args } = instruction;
        await coordinator.run(keys, { kind: 'call', name, args }, deadlineIn(clock, CALL_MS));
      } else if (instruction.type === 'cover') note('covered', instruction.what);
      else await clock.sleep(POLL_MS);
    } catch (error) {
      outcomeOf(error);
      await clock.sleep(POLL_MS);
      continue;
    }
    shared.instruction = shared.script.next().value;
    for (const [what, value] of shared.site.notes.splice(0)) note(what, value);
  }
  shared.site.run.finish();
}

export const system: ServiceSystem<Coordinator, Operation> = {
  name: 'shard-deployments',
  nodes: [...SHARDS.flat(), CALLER],
  prepare(run) {
    const site = new Site(run);
    const script = operate(site);
    runs.set(run.nodes, { site, script, instruction: script.next().value });
    return runs.get(run.nodes);
  },
  async start(env) {
    const shared = env.shared as Shared;
    if (shared.site.builds.has(env.id)) return coordinatorIn(env, await new MemberProcess(env, shared.site).start());
    const connections = connectionsOf(env, shared.site, networkOver(env.transport, nextUint32(env.random)));
    const coordinator = coordinatorIn(env, connections);
    if (env.id === CALLER) void runScript(env, shared, coordinator);
    return coordinator;
  },
  workload: {
    // Writes continue after the random faults, because the migration may come later.
    next: (random, client, count) => ({
      ...nextOperation(random, client, count, false),
      mustThrow: chance(random, 0.2),
    }),
    describe: ({ steps }) => ({ f: 'txn', value: steps }),
    ask,
  },
  invariants: [
    reporter({
      cases: [
        ...Object.values(CASES),
        ...Object.values(REPAIR_CASES),
        ...STEPS.flatMap((step) => SHARDS.map((_, shard) => crashAfter(step, shard))),
      ],
    }),
    ...Object.values(INVARIANTS).map((invariant) => reporter({ invariant })),
  ],
  checkAfterRecovery(world) {
    const { instruction } = runs.get(world.nodes)!;
    return instruction === undefined ? null : `The operator is still waiting for ${instruction.what}.`;
  },
};

const FAST = { latencyUs: [500, 5_000], flushUs: [200, 3_000], bandwidth: null } as const;

export const options = {
  scaleUs: 500_000,
  maxUs: 8_000_000,
  recoveryUs: 45_000_000,
  clients: 3,
  thinkUs: 500_000,
  recoveryThinkUs: 500_000,
  clientTimeoutUs: 1_500_000,
  tolerated: {
    fullDisk: false,
    ioError: false,
    spacing: [200, 400, 800],
    // A lost frame costs a timeout, so most runs lose frames only in partitions and crashes.
    mixes: [0, 0, 0, 200].map((lossOneIn) => ({ ...FAST, lossOneIn })),
  },
};

export const minimumActivity = { acknowledged: 2, faultKinds: 0 };
