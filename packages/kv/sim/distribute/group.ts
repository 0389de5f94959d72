/**
 * Clients of one healthy member share items while they join, leave, crash, pause, get cut off and disagree about the
 * items. Afterwards, every item must get a worker, the shares must be even, and closing must leave no claim behind.
 */
import { between, chance, pick } from '@dsys/core';
import { reporter } from '@dsys/scenario-kit/life-cycle';
import { NO_FAULTS, type ServiceEnv, type ServiceRun, type ServiceSystem, type SystemModule } from '@dsys/sim';
import { distribute, type Group } from '../../src/distribute/index.js';
import { openKvIn } from '../../src/testing/index.js';
import { DRIFT_MARGIN } from '../drift.js';
import { Checker, INVARIANTS } from './checker.js';
import { ClientProcess } from './process.js';

const LIVENESS = 'after the faults, every item has a worker, and closing releases all claims';
const ITEMS = Array.from({ length: 8 }, (_, i) => `item-${i}`);
const IDS = ['a', 'b', 'c', 'd'];
const FAULTY_MS = 5_000;
/** Covers a pause, work that ignores its signal, and the expiry of a lease or reservation. */
const RECOVERY_MS = 12_000;

interface Instance {
  readonly id: string;
  readonly process: ClientProcess;
  readonly group: Promise<Group>;
  isClosing: boolean;
}

async function run(env: ServiceEnv): Promise<true> {
  const { clock, random, note } = env;
  const store = await openKvIn(env, { members: [env.id] });
  let hasFaults = true;
  const isFaulty = (): boolean => hasFaults;
  const checker = new Checker(env, store.backend, isFaulty);
  const timing = {
    ttlSeconds: between(random, 1, 2),
    maxClockDrift: DRIFT_MARGIN,
    graceSeconds: between(random, 0, 1),
  };
  const someItems = (): string[] => (chance(random, 0.5) ? ITEMS : ITEMS.filter(() => chance(random, 0.7)));
  const instances: Instance[] = [];
  const members = (): Instance[] => instances.filter((each) => !each.isClosing && each.process.state !== 'killed');

  /** The ID may be in use, by an instance that has crashed, is closing, or keeps running. */
  function join(id: string): void {
    const process = new ClientProcess(env, store.backend, isFaulty);
    const options = { id, items: someItems(), ...timing, onError: () => undefined };
    const start = (): Promise<Group> =>
      // The link sometimes reports a full store, which fails the call.
      distribute(process.kv, 'group', options, (assignment) => checker.work(process, assignment)).catch(start);
    instances.push({ id, process, group: start(), isClosing: false });
  }

  async function close(instance: Instance): Promise<void> {
    instance.isClosing = true;
    const group = await instance.group;
    await instance.process.sleep(0);
    await (chance(random, 0.5) ? group.close() : instance.process.kv.close({ drainTimeoutMs: 1_000 }));
  }

  async function setItems({ group, process }: Instance, items: string[]): Promise<void> {
    const joined = await group;
    await process.sleep(0);
    joined.setItems(items);
  }

  const faults: ((instance: Instance) => unknown)[] = [
    () => join(pick(random, IDS)),
    ({ process }) => process.kill(),
    ({ process }) => process.pause(between(random, 200, 4_000)),
    ({ process }) => process.cutOff(between(random, 200, 4_000)),
    (instance) => setItems(instance, someItems()),
    (instance) => close(instance).then(() => hasFaults && join(instance.id)),
  ];

  async function eventually(holds: () => boolean | Promise<boolean>, problem: string): Promise<void> {
    for (const endMs = clock.now() + RECOVERY_MS; !(await holds()); await clock.sleep(200))
      if (clock.now() > endMs) return note(LIVENESS, problem);
  }

  function isBalanced(): boolean {
    const holders = ITEMS.flatMap((item) => checker.holdersOf(item));
    const capacity = Math.ceil((1.125 * ITEMS.length) / new Set(members().map(({ id }) => id)).size);
    const loads = members().map(({ process }) => holders.filter((each) => each === process).length);
    return loads.reduce((sum, load) => sum + load) === ITEMS.length && Math.max(...loads) <= capacity;
  }

  for (const id of IDS.slice(0, 2)) join(id);
  for (const endMs = clock.now() + FAULTY_MS; clock.now() < endMs; ) {
    await clock.sleep(between(random, 1, 1_000));
    const running = members().filter(({ process }) => process.state === 'running');
    if (running.length < 2) join(pick(random, IDS));
    else void pick(random, faults)(pick(random, running));
  }
  hasFaults = false;
  if (members().length === 0) join('a');
  await Promise.all(members().map((instance) => setItems(instance, ITEMS)));
  await eventually(isBalanced, 'An item has no worker, or an instance has too many.');
  await Promise.all(members().map(close));
  await eventually(async () => (await store.count({ prefix: '.dsys/' })) === 0, 'Keys remain after all have closed.');
  (env.shared as ServiceRun).finish();
  return true;
}

const system: ServiceSystem<true> = {
  name: 'kv-distribute',
  nodes: ['n1'],
  prepare: (simulation) => simulation,
  start: run,
  invariants: [...INVARIANTS, { invariant: LIVENESS }].map(reporter),
  checkAfterRecovery: ({ nodes }) => (nodes.get('n1')?.service ? null : 'The liveness check has not finished.'),
};

export const group: SystemModule = {
  system,
  minimumActivity: { acknowledged: 0, faultKinds: 0 },
  options: { profile: NO_FAULTS, maxUs: 30_000_000, recoveryUs: 30_000_000 },
};
