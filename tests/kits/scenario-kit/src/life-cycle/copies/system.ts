/** Assembles the scenarios in which an operator restores volume snapshots. */
import { chance } from '@dsys/core';
import type { ServiceNode, ServiceProtocol } from '@dsys/core/service';
import type { ServiceInvariant, ServiceRun, ServiceSystem, SystemModule } from '@dsys/sim';
import { lifeCycleSystem } from '../system.ts';
import type { Application } from '../types.ts';
import { type Db, GuestList } from './guest-list.ts';
import {
  MEMBER_RESTORED,
  OUTCOME,
  type RecoveryTools,
  recoverNewestCopy,
  type Site,
  startAllCopies,
  startOneCopy,
  WITH_ELECTION,
  WITHOUT_ELECTION,
} from './restores.ts';

type Op = { readonly f: 'add'; readonly value: string } | { readonly f: 'read' };

/** Counts the outcomes in the summary's coverage. It declares none, because no outcome has to occur. */
const outcomes: ServiceInvariant<unknown> = {
  name: 'outcomes',
  init: null,
  only: ['noted'],
  observe(state, event, report) {
    if (event.type === 'noted' && event.what === OUTCOME) report.sometimes(event.value as string);
    return state;
  },
};

/** Returns a protocol's three scenarios, whose names start with `prefix`. */
export function copiesSystems(
  prefix: string,
  protocol: ServiceProtocol<ServiceNode>,
  tools: RecoveryTools,
): Record<'newestCopy' | 'oneCopy' | 'allCopies', SystemModule> {
  const scenario = (name: string, restore: (site: Site) => Promise<void>, cases: readonly string[]) => {
    const application = applicationOf(protocol, (site) => restore({ ...site, tools }), cases);
    // The simulator's disk faults would not reach the volumes.
    const module = lifeCycleSystem(name, application, { tolerated: { fullDisk: false, ioError: false } });
    const base = module.system as ServiceSystem<unknown>;
    const system = { ...base, invariants: [...base.invariants!, outcomes] };
    return { ...module, system, options: { ...module.options, thinkUs: 300_000 } };
  };

  return {
    newestCopy: scenario(`${prefix}-copies`, recoverNewestCopy, [WITH_ELECTION, WITHOUT_ELECTION]),
    oneCopy: scenario(`${prefix}-one-copy`, startOneCopy, [MEMBER_RESTORED]),
    allCopies: scenario(`${prefix}-all-copies`, startAllCopies, [WITH_ELECTION, WITHOUT_ELECTION]),
  };
}

function applicationOf(
  protocol: ServiceProtocol<ServiceNode>,
  restore: (site: Omit<Site, 'tools'>) => Promise<void>,
  cases: readonly string[],
): Application<Db, never, Op> {
  /** The list of each run, by the run and by each of its members. */
  const lists = new WeakMap<ServiceRun | Db, GuestList>();
  return {
    async open(env, deployment, run) {
      const list = lists.get(run) ?? new GuestList();
      lists.set(run, list);
      const db = await list.open(protocol, env, deployment);
      lists.set(db, list);
      return db;
    },
    // A `SafetyViolation` shares this code with assertions. The operator distinguishes them by the safety mark.
    refusals: ['invariant-violation'],
    operations: {
      next: (random, client, count) =>
        chance(random, 0.8) ? { f: 'add', value: `${client}.${count}` } : { f: 'read' },
      describe: (op) => op,
      run: (db, op) => (op.f === 'add' ? lists.get(db)!.write(db, op.value) : lists.get(db)!.read(db)),
    },
    workloads: [],
    episodes: [{ cases, run: (operator) => restore({ operator, list: lists.get(operator.cluster.run)! }) }],
  };
}
