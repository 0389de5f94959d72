/**
 * The healing rules against deployments, outages and broken instances, in virtual time. Three instances share 12 items.
 * The runs are deterministic, and each bounds these results closely, so that a rule for one fault cannot worsen another:
 *
 * - *gap*: the longest time without a worker, for an item that a healthy instance could run.
 * - *starts*: successful starts of the work. Each loads the item's state again.
 * - *unready*: the time for which a healthy instance is not ready.
 * - *brokenReady*: the time for which a broken instance is ready.
 * - *hidden*: the time for which a broken instance lists nothing in `failing`.
 *
 * Times are in seconds.
 */
import { expect, test } from 'vitest';
import { Deferred } from '../../src/api/scope.ts';
import type { Assignment, DistributeOptions } from '../../src/distribute/index.ts';
import { virtualGroup } from './harness.ts';

const IDS = ['a', 'b', 'c'];
const ITEMS = Array.from({ length: 12 }, (_, i) => `tenant-${i}`);
const SAMPLE_MS = 250;

/** The instance with this ID fails all work while `faults.isBroken` is set. */
const BROKEN_ID = 'broken';

interface Scenario {
  readonly options?: Partial<DistributeOptions>;
  /** The time for which the work fails after an instance has started. */
  readonly warmUpMs?: number;
  /** The time after which healthy work returns by itself. */
  readonly lifetimeMs?: number;
  /** A fault of the first item, whose gaps then do not count. */
  readonly firstItem?: 'fails' | 'stops slowly';
  /** Returns the time that an attempt takes to fail. */
  failureMs?(id: string, item: string): number;
  run(world: World): Promise<unknown>;
  /** A result without a bound must be 0. */
  readonly bounds: Partial<World['results']>;
}

type World = Awaited<ReturnType<typeof start>>;

async function start({ options, warmUpMs = 0, lifetimeMs, firstItem, failureMs }: Scenario) {
  const { join, elapse, finish, sleep, clock } = await virtualGroup();
  const instances = new Map<string, Awaited<ReturnType<typeof join>>>();
  const faults = { isDown: false, isBroken: false };
  const results = { gap: 0, starts: 0, unready: 0, brokenReady: 0, hidden: 0 };
  /** Each item that has a worker, with a function that fails the work if a fault has begun. */
  const working = new Map<string, () => void>();
  const gaps = new Map(ITEMS.slice(firstItem ? 1 : 0).map((item) => [item, 0]));
  const isBroken = (id: string) => faults.isBroken && id === BROKEN_ID;

  async function add(id: string): Promise<void> {
    const warmMs = clock.now() + warmUpMs;
    async function work({ item, stopped }: Assignment): Promise<void> {
      const defect = item === ITEMS[0] ? firstItem : undefined;
      const fails = () => faults.isDown || isBroken(id) || clock.now() < warmMs || defect === 'fails';
      if (fails()) {
        if (failureMs) await Promise.race([stopped, sleep(failureMs(id, item))]);
        throw new Error('cannot connect');
      }

      const disconnected = new Deferred();
      results.starts++;
      working.set(item, () => fails() && disconnected.resolve());
      await Promise.race([stopped, disconnected.promise, ...(lifetimeMs ? [sleep(lifetimeMs)] : [])]);
      working.delete(item);
      if (fails()) throw new Error('connection lost');
      if (defect === 'stops slowly') await sleep(25_000);
    }
    instances.set(id, await join(id, { items: ITEMS, ttlSeconds: 10, ...options, work }));
  }

  async function remove(id: string, how: 'close' | 'crash' = 'close'): Promise<void> {
    const { group, crash } = instances.get(id)!;
    instances.delete(id);
    await (how === 'close' ? finish(group.close()) : crash());
  }

  function sample(): void {
    const seconds = SAMPLE_MS / 1000;
    for (const noticeFault of working.values()) noticeFault();
    for (const [item, gap] of gaps) gaps.set(item, working.has(item) || faults.isDown ? 0 : gap + seconds);
    results.gap = Math.max(results.gap, ...gaps.values());

    for (const [id, { status }] of instances) {
      const { ready, failing } = status();
      if (!isBroken(id) && !ready) results.unready += seconds;
      if (isBroken(id) && ready) results.brokenReady += seconds;
      if (isBroken(id) && failing.length === 0) results.hidden += seconds;
    }
    clock.wakeAfter(SAMPLE_MS, sample);
  }

  async function wait(seconds: number): Promise<void> {
    for (let i = 0; i < seconds; i++) await elapse(1_000);
  }

  for (const id of IDS) await add(id);
  await wait(35);
  results.starts = 0;
  sample();
  return { instances, faults, gaps, results, add, remove, wait };
}

async function replaceAll({ add, remove, wait }: World): Promise<void> {
  for (const id of IDS) {
    await add(`new-${id}`);
    await wait(10);
    await remove(id);
  }
}

const restartAll =
  (how: 'close' | 'crash') =>
  async ({ add, remove, wait }: World) => {
    for (const id of IDS) {
      await remove(id, how);
      await wait(3);
      await add(id);
      await wait(15);
    }
  };

const outage =
  (seconds: number) =>
  async ({ faults, wait }: World) => {
    faults.isDown = true;
    await wait(seconds);
    faults.isDown = false;
  };

async function addBroken({ faults, add, wait }: World): Promise<void> {
  faults.isBroken = true;
  await add(BROKEN_ID);
  await wait(120);
}

const SCENARIOS: Record<string, Scenario> = {
  'new instances replace the old ones': { run: replaceAll, bounds: { gap: 0.25, starts: 24 } },
  'new instances need 1.5 s to warm up': {
    options: { ttlSeconds: 30 },
    warmUpMs: 1_500,
    run: replaceAll,
    bounds: { gap: 2, starts: 24 },
  },
  'one item takes 25 s to stop during a deployment': {
    firstItem: 'stops slowly',
    run: replaceAll,
    bounds: { gap: 0.25, starts: 24 },
  },
  'the instances restart in turn': { run: restartAll('close'), bounds: { gap: 0.25, starts: 27 } },
  'the instances restart within their grace period': {
    options: { graceSeconds: 15 },
    run: restartAll('close'),
    bounds: { gap: 3.25, starts: 12 },
  },
  'the instances crash in turn': { run: restartAll('crash'), bounds: { gap: 10, starts: 12 } },
  'an outage lasts 1 s, and the TTL is a minute': {
    options: { ttlSeconds: 60 },
    run: outage(1),
    bounds: { gap: 1.25, starts: 12 },
  },
  'an outage lasts 5 s': { run: outage(5), bounds: { gap: 3.25, starts: 12 } },
  'an outage lasts a minute': { run: outage(60), bounds: { gap: 6, starts: 24 } },
  'attempts time out after 5 s during an outage': {
    failureMs: () => 5_000,
    run: outage(20),
    bounds: { gap: 7.5, starts: 24 },
  },
  'some attempts fail at once during an outage, and others after 10 s': {
    failureMs: (id, item) => ((IDS.indexOf(id) + ITEMS.indexOf(item)) % 2) * 10_000,
    run: outage(60),
    bounds: { gap: 11, starts: 24 },
  },
  'a second outage starts before the adopted items have returned': {
    async run(world) {
      await outage(10)(world);
      await world.wait(32);
      await outage(20)(world);
    },
    bounds: { gap: 8.5, starts: 36 },
  },
  'the work returns every 20 s': { lifetimeMs: 20_000, run: ({ wait }) => wait(60), bounds: { gap: 10.5, starts: 72 } },
  'the work returns after 200 ms': { lifetimeMs: 200, run: ({ wait }) => wait(30), bounds: { gap: 27, starts: 168 } },
  'one item fails everywhere': { firstItem: 'fails', run: ({ wait }) => wait(60), bounds: {} },
  'the instances drop an item 30 s apart': {
    async run({ instances, gaps, wait }) {
      gaps.delete(ITEMS[0]!);
      for (const { group } of instances.values()) {
        group.setItems(ITEMS.slice(1));
        await wait(30);
      }
    },
    bounds: { gap: 10.5, starts: 3 },
  },
  'a new instance fails at once': { run: addBroken, bounds: { gap: 18, starts: 15, brokenReady: 49, hidden: 0.25 } },
  'a new instance fails after 10 s': {
    failureMs: () => 10_000,
    run: addBroken,
    bounds: { gap: 41, starts: 15, brokenReady: 154, hidden: 10.5 },
  },
  'a new instance fails after 30 s, too slowly for a release': {
    failureMs: () => 30_000,
    run: addBroken,
    bounds: { gap: 181, starts: 3, brokenReady: 181, hidden: 60 },
  },
  'a broken instance is repaired without a restart': {
    async run(world) {
      await addBroken(world);
      world.faults.isBroken = false;
      await world.wait(60);
    },
    bounds: { gap: 18, starts: 18, unready: 114, brokenReady: 49, hidden: 0.25 },
  },
};

test.each(Object.entries(SCENARIOS))('if %s, the results stay in bounds', async (_, scenario) => {
  const world = await start(scenario);
  await scenario.run(world);
  await world.wait(60);
  for (const [name, value] of Object.entries(world.results)) {
    expect.soft(value, name).toBeLessThanOrEqual(scenario.bounds[name] ?? 0);
  }
});
