/**
 * Clients of one healthy member share items, in three phases:
 *
 * 1. They join, leave, crash, pause, get cut off and disagree about the items. Some are broken, hung or in a crash loop,
 *    and an item may fail everywhere.
 * 2. Only those lasting faults and the differing lists remain. Every item that a healthy instance lists and that can
 *    run must get a worker outside the crash loop.
 * 3. All faults end. The shares must become even, no item may stay adopted, and closing must leave no claim behind.
 */
import { between, chance, pick } from '@dsys/core';
import { reporter } from '@dsys/scenario-kit/life-cycle';
import { NO_FAULTS, type ServiceEnv, type ServiceRun, type ServiceSystem, type SystemModule } from '@dsys/sim';
import { distribute, type Group, type GroupStatus } from '../../src/distribute/index.ts';
import { openKvIn } from '../../src/testing/index.ts';
import { DRIFT_MARGIN } from '../drift.ts';
import { Checker, INVARIANTS } from './checker.ts';
import { ClientProcess } from './process.ts';

const LIVENESS = 'after the faults, every item has a worker, and closing releases all claims';
const HEALING = 'during lasting faults, every item that a healthy instance lists gets a worker';
const ADOPTED = 'an instance runs an adopted item';
const BROKEN = 'a broken instance is a member';
const CRASH_LOOP = 'an instance in a crash loop dies with claims';
const POISONED = 'an item fails everywhere';

const ITEMS = Array.from({ length: 8 }, (_, i) => `item-${i}`);
const IDS = ['a', 'b', 'c', 'd'];
const FAULTY_MS = 5_000;
/** Covers a pause, work that ignores its signal, and the expiry of a lease or reservation. */
const RECOVERY_MS = 12_000;
/** Also covers the longest restart delay, and the holds that can build up in one run. */
const HEALING_MS = 90_000;
const LOOPING_ID = 'looping';

interface Instance {
  readonly id: string;
  readonly process: ClientProcess;
  readonly group: Promise<Group>;
  items: readonly string[];
  isClosing: boolean;
}

async function run(env: ServiceEnv): Promise<true> {
  const { clock, random, note } = env;
  const store = await openKvIn(env, { members: [env.id] });
  let hasFaults = true;
  let hasLastingFaults = true;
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
  function join(id: string): Instance {
    const process = new ClientProcess(env, store.backend, isFaulty);
    if (hasFaults && chance(random, 0.4)) process.defect = pick(random, ['broken', 'hung'] as const);
    const options = { id, items: someItems(), ...timing, onError: () => undefined };
    const start = (): Promise<Group> =>
      // The link sometimes reports a full store, which fails the call.
      distribute(process.kv, 'group', options, (assignment) => checker.work(process, assignment)).catch(start);
    const instance = { id, process, group: start(), items: options.items, isClosing: false };
    instances.push(instance);
    return instance;
  }

  /** A restart can come before or after the previous lease has expired. */
  async function crashLoop(): Promise<void> {
    while (hasLastingFaults) {
      const { process } = join(LOOPING_ID);
      await clock.sleep(between(random, 200, 1_500));
      if (!hasLastingFaults) return;
      if (ITEMS.some((item) => checker.holdersOf(item).includes(process))) note('covered', CRASH_LOOP);
      process.kill();
      await clock.sleep(between(random, 0, 3_000));
    }
  }

  async function close(instance: Instance): Promise<void> {
    instance.isClosing = true;
    const group = await instance.group;
    await instance.process.sleep(0);
    await (chance(random, 0.5) ? group.close() : instance.process.kv.close({ drainTimeoutMs: 1_000 }));
  }

  async function setItems(instance: Instance, items: string[]): Promise<void> {
    const joined = await instance.group;
    await instance.process.sleep(0);
    instance.items = items;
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

  async function eventually(holds: () => boolean | Promise<boolean>, withinMs: number): Promise<boolean> {
    for (const endMs = clock.now() + withinMs; !(await holds()); await clock.sleep(200)) {
      if (clock.now() > endMs) return false;
    }
    return true;
  }

  const steady = (): Instance[] => members().filter(({ id }) => id !== LOOPING_ID);
  const statuses = (): Promise<GroupStatus[]> =>
    Promise.all(
      steady()
        .filter(({ process }) => process.state === 'running')
        .map(async ({ group }) => (await group).status()),
    );

  /** An instance that shares its ID may be superseded, so it does not count as healthy. */
  function isServed(): boolean {
    const all = steady();
    const healthy = all.filter(
      ({ id, process }) => !process.defect && all.filter((each) => each.id === id).length === 1,
    );
    return healthy
      .flatMap(({ items }) => items)
      .filter((item) => !checker.poisoned.has(item))
      .every((item) => all.some(({ process }) => checker.holdersOf(item).includes(process)));
  }

  async function isNormal(): Promise<boolean> {
    const all = await statuses();
    return isBalanced() && all.every(({ adopted, unclaimed }) => adopted.length + unclaimed.length === 0);
  }

  function isBalanced(): boolean {
    const holders = ITEMS.flatMap((item) => checker.holdersOf(item));
    const capacity = Math.ceil((1.125 * ITEMS.length) / new Set(members().map(({ id }) => id)).size);
    const loads = members().map(({ process }) => holders.filter((each) => each === process).length);
    return loads.reduce((sum, load) => sum + load) === ITEMS.length && Math.max(...loads) <= capacity;
  }

  if (chance(random, 0.3)) checker.poisoned.add(pick(random, ITEMS));
  for (const id of IDS.slice(0, 2)) join(id);
  if (chance(random, 0.3)) void clock.sleep(between(random, 0, FAULTY_MS)).then(crashLoop);
  for (const endMs = clock.now() + FAULTY_MS; clock.now() < endMs;) {
    await clock.sleep(between(random, 1, 1_000));
    const running = steady().filter(({ process }) => process.state === 'running');
    if (running.length < 2) join(pick(random, IDS));
    else void pick(random, faults)(pick(random, running));
  }

  hasFaults = false;
  if (steady().length === 0) join('a');
  if (!(await eventually(isServed, HEALING_MS))) note(HEALING, 'An item has no worker.');
  if ((await statuses()).some(({ adopted }) => adopted.length > 0)) note('covered', ADOPTED);
  if (steady().some(({ process }) => process.defect === 'broken')) note('covered', BROKEN);
  if (checker.poisoned.size > 0) note('covered', POISONED);

  hasLastingFaults = false;
  checker.poisoned.clear();
  for (const { process } of instances) process.defect = undefined;
  await Promise.all(members().map((instance) => setItems(instance, ITEMS)));
  if (!(await eventually(isNormal, HEALING_MS))) note(LIVENESS, 'An item has no worker, or is not where it is placed.');

  await Promise.all(members().map(close));
  const isEmpty = async (): Promise<boolean> => (await store.count({ prefix: '.dsys/' })) === 0;
  if (!(await eventually(isEmpty, RECOVERY_MS))) note(LIVENESS, 'Keys remain after all have closed.');
  (env.shared as ServiceRun).finish();
  return true;
}

const system: ServiceSystem<true> = {
  name: 'kv-distribute',
  nodes: ['n1'],
  prepare: (simulation) => simulation,
  start: run,
  invariants: [
    ...INVARIANTS,
    { invariant: HEALING, cases: [ADOPTED, BROKEN, CRASH_LOOP, POISONED] },
    { invariant: LIVENESS },
  ].map(reporter),
  checkAfterRecovery: ({ nodes }) => (nodes.get('n1')?.service ? null : 'The liveness check has not finished.'),
};

export const group: SystemModule = {
  system,
  minimumActivity: { acknowledged: 0, faultKinds: 0 },
  options: { profile: NO_FAULTS, maxUs: 210_000_000, recoveryUs: 30_000_000 },
};
