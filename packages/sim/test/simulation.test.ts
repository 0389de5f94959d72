import { readFileSync } from 'node:fs';
import { seededRandom } from '@dsys/core';
import { describe, expect, test } from 'vitest';
import type { PingWords } from '../../../examples/advanced/ping-counter/protocol.ts';
import {
  drawProfile,
  type Monitor,
  NO_FAULTS,
  type Profile,
  type Recurring,
  runOf,
  type SimulateOptions,
  Simulation,
  simulate,
} from '../src/index.ts';
import { replayActions } from '../src/runs/run.ts';
import { hastyPings, randomPings } from './pings.ts';
import { allHold, seeds } from './seeds.ts';
import { hashes, TRACE_SEEDS } from './traces.ts';

const BRIEF: Omit<SimulateOptions, 'seed'> = { operations: 40, maxUs: 6_000_000, recoveryUs: 2_000_000, clients: 4 };

describe('a seed', () => {
  test('determines the run in every engine', { tags: 'extended' }, () => {
    const frozen = JSON.parse(readFileSync(new URL('trace-hashes.json', import.meta.url), 'utf8')) as unknown;
    expect(hashes()).toEqual(frozen);
    expect(new Set(Object.values(hashes())).size).toBe(TRACE_SEEDS.length);
  });

  test('gives the same run when it is recorded, and without a history', { tags: 'extended' }, () => {
    for (const seed of [3, 4]) {
      const { traceHash, finalDigest, events } = simulate(randomPings, { ...BRIEF, seed });
      expect(simulate(randomPings, { ...BRIEF, seed, record: true })).toMatchObject({ traceHash, events });
      const bare = simulate(randomPings, { ...BRIEF, seed, recordHistory: false });
      expect(bare).toMatchObject({ traceHash, events, finalDigest, history: [] });
    }
  });

  test('can be replayed from its recording, with no skipped action and the same final state', {
    tags: 'extended',
  }, () => {
    for (const seed of seeds(11, 14)) {
      const result = simulate(randomPings, { ...BRIEF, seed, record: true });
      const { world, skipped, happened, violation } = replayActions(randomPings, result.options, result.actions);
      expect({ skipped, violation, happened: happened.length }).toEqual({
        skipped: [],
        violation: null,
        happened: result.actions.length,
      });
      expect(world.history()).toEqual(result.history);
      expect(world.sometimes()).toEqual(result.sometimes);
      if (world.now < result.virtualUs) world.advance(result.virtualUs);
      expect(world.digest()).toBe(result.finalDigest);
    }
  });

  test('uses a separate random stream per concern, so adding a fault does not change latencies', () => {
    const latencies = (profile: Profile) => {
      const simulation = new Simulation(randomPings, { ...BRIEF, seed: 1, profile, record: true });
      const { actions } = simulation.run();
      return actions.filter(({ at, action }) => at < 155_000 && action.type !== 'pause' && action.type !== 'resume');
    };
    const pause: Recurring = { everyUs: [1_000, 2_000], forUs: [1, 1] };
    expect(latencies({ ...NO_FAULTS, pause })).toEqual(latencies(NO_FAULTS));
  });
});

describe('the ping counter', () => {
  test('passes every seed, recovers, and hits every coverage assertion', { tags: 'extended' }, () => {
    const results = allHold(randomPings, BRIEF, seeds(1, 12));
    const sums: Record<string, number> = {};
    for (const { sometimes, faults, end, acknowledgedAfterRecovery } of results) {
      for (const [what, count] of Object.entries({ ...sometimes, ...faults })) sums[what] = (sums[what] ?? 0) + count;
      expect({ end, isUp: acknowledgedAfterRecovery > 0 }).toEqual({ end: 'peace', isUp: true });
    }
    if (process.env['DSYS_SEED'] !== undefined) return;
    for (const what of [
      'a node is elected',
      'a ping is counted',
      'crash',
      'partition',
      'frames lost',
      'frames repeated',
    ])
      expect(sums[what], what).toBeGreaterThan(10);
  });

  test('fails within a few seeds if it sends before persisting', { tags: 'extended' }, () => {
    const options = { operations: 100_000, maxUs: 30_000_000, recoveryUs: 0 };
    const results = [18, 19, 20, 21].map((seed) => simulate(hastyPings, { ...options, seed }));
    expect(results.filter(({ violation }) => violation !== null).length).toBeGreaterThan(0);
  });
});

describe('faults', () => {
  const often: Recurring = { everyUs: [50_000, 150_000], forUs: [20_000, 200_000] };
  test.each([
    ['crash', { crash: often }],
    ['crash after a flush', { crashAfterFlush: often }],
    ['partition', { partition: often }],
    ['pause', { pause: often }],
    ['suspension', { suspension: often }],
    ['full disk', { fullDisk: often }],
    ['hung disk', { hungDisk: often }],
    ['I/O error', { ioError: often }],
    ['clock jump', { jump: { ...often, ms: [1, 500] } }],
    ['clocks that differ', { driftPpm: 100_000 }],
    ['frames lost', { lossOneIn: 5 }],
    ['frames repeated', { repeatOneIn: 5 }],
  ] as [string, Partial<Profile>][])(
    '%s occurs alone, is counted, tolerated and reverted',
    { tags: 'extended' },
    (kind, rates) => {
      const profile: Profile = { ...NO_FAULTS, ...rates };
      const options = { ...BRIEF, operations: 1_000, maxUs: 3_000_000, profile, record: true };
      const simulation = new Simulation(randomPings, { ...options, seed: 5 });
      const result = simulation.run();
      expect(Object.keys(result.faults)).toEqual([kind]);
      expect(result).toMatchObject({ violation: null, end: 'peace' });
      expect(result.acknowledgedAfterRecovery).toBeGreaterThan(0);
      expect([...simulation.world.nodes.values()].map(({ state }) => state)).toEqual(['up', 'up', 'up']);
      expect(simulation.world.network.cutLinks()).toEqual([]);
      expect(replayActions(randomPings, result.options, result.actions).skipped).toEqual([]);
    },
  );

  test('that overlap on one node are all reverted, and disabled actions are not recorded', () => {
    const profile: Profile = { ...NO_FAULTS, crash: often, pause: often, partition: often };
    for (const seed of [1, 2]) {
      const { options, actions } = simulate(randomPings, { ...BRIEF, operations: 1_000, seed, profile, record: true });
      expect(replayActions(randomPings, options, actions).skipped).toEqual([]);
    }
  });

  test('that surface in the recovery phase still lead to a restart', () => {
    const ioError: Recurring = { everyUs: [500, 1_000], forUs: [1, 1] };
    const options = { ...BRIEF, operations: 1_000, maxUs: 1_000_000, profile: { ...NO_FAULTS, ioError } };
    for (const seed of [1, 2, 3]) {
      const simulation = new Simulation(randomPings, { ...options, seed });
      expect(simulation.run()).toMatchObject({ violation: null, end: 'peace' });
      expect([...simulation.world.nodes.values()].map(({ state }) => state)).toEqual(['up', 'up', 'up']);
    }
  });

  test('end when the operations are acknowledged, or the time is over', () => {
    const profile = { ...NO_FAULTS, crash: often };
    const enough = simulate(randomPings, {
      ...BRIEF,
      seed: 2,
      profile,
      operations: 20,
      maxUs: 60_000_000,
      record: true,
    });
    const over = simulate(randomPings, {
      ...BRIEF,
      seed: 2,
      profile,
      operations: 100_000,
      maxUs: 3_000_000,
      record: true,
    });
    expect(enough.acknowledged - enough.acknowledgedAfterRecovery).toBe(20);
    expect(over.virtualUs).toBeGreaterThan(4_500_000);
    expect(over.virtualUs).toBeLessThanOrEqual(5_100_000);
    for (const { actions, virtualUs } of [enough, over])
      expect(actions.filter(({ at, action }) => action.type === 'crash' && at > virtualUs - 1_900_000)).toEqual([]);
  });

  test('a failed liveness check is a violation', () => {
    const never = { ...randomPings, checkAfterRecovery: () => 'still no light' };
    expect(simulate(never, { ...BRIEF, seed: 1, profile: NO_FAULTS })).toMatchObject({
      end: 'violation',
      violation: { invariant: 'it comes right again when faults end', detail: 'still no light' },
    });
  });

  test('a run that reaches maxEvents has not completed its recovery phase', () => {
    expect(simulate(randomPings, { ...BRIEF, seed: 1, maxEvents: 100 })).toMatchObject({ end: 'events', events: 100 });
  });
});

describe('monitors', () => {
  test('observe invocations, steps, answers and completions in order, and the first violation is kept', () => {
    const told: string[] = [];
    const listener: Monitor<never, number> = {
      name: 'nothing is said twice',
      init: 0,
      sometimes: ['never'],
      observe(count, event, report) {
        if (event.type !== 'stepped') told.push(event.type);
        if (count === 30) report.broken('thirty');
        if (count === 31) report.broken('more');
        return count + 1;
      },
    };
    const result = simulate({ ...randomPings, monitors: [listener] } as never, {
      ...BRIEF,
      seed: 1,
      profile: NO_FAULTS,
    });
    expect(result.violation).toEqual({ invariant: 'nothing is said twice', detail: 'thirty' });
    expect(result.sometimes).toEqual({ never: 0 });
    expect(told.slice(0, 3)).toEqual(['asked', 'answered', 'heard']);
  });

  test('with a filter observe only matching events, inputs and outputs', () => {
    type Told = Parameters<Monitor<PingWords>['observe']>[1];
    const namesIn = (event: Told): string[] =>
      event.type === 'stepped'
        ? [event.type, event.input?.type ?? 'recover', ...event.outputs.map(({ type }) => type)]
        : [event.type];
    const listen = (only?: readonly string[]) => {
      const heard: string[][] = [];
      const observe = (_: null, event: Told): null => {
        heard.push(namesIn(event));
        return null;
      };
      return { heard, monitor: { name: String(only), init: null, observe, ...(only && { only }) } };
    };
    const everything = listen();
    const wishes = [['heard'], ['recover', 'answer'], ['timeout', 'crashed'], ['stepped'], ['nothing of the kind'], []];
    const listeners = wishes.map((only) => ({ only, ...listen(only) }));
    const monitors = [everything, ...listeners].map(({ monitor }) => monitor);
    simulate({ ...randomPings, monitors }, { ...BRIEF, seed: 2 });
    for (const { only, heard } of listeners)
      expect(heard, String(only)).toEqual(
        everything.heard.filter((names) => names.some((name) => only.includes(name))),
      );
    expect(listeners.map(({ heard }) => heard.length > 0)).toEqual([true, true, true, true, false, false]);
  });
});

test('a client that times out continues under a new process ID, and its operation stays open', () => {
  // The timeout is too short for any ping to complete.
  const { history } = simulate(randomPings, { ...BRIEF, seed: 8, profile: NO_FAULTS, clientTimeoutUs: 500 });
  const open = new Set<unknown>();
  const names = new Set<unknown>();
  for (const { process, type } of history) {
    names.add(process);
    if (type === 'invoke') {
      expect(open.has(process), `${process} asks again while it waits`).toBe(false);
      open.add(process);
    } else if (type !== 'info') open.delete(process);
  }
  expect(names.size).toBeGreaterThan(4);
});

describe('profiles', () => {
  test('are harsh in at least half of the seeds, and omit faults that are not tolerated', () => {
    const names = { harsh: 0, mild: 0 };
    for (let seed = 0; seed < 300; seed++) {
      const some = drawProfile(seededRandom(seed), 100_000, {
        crash: false,
        fullDisk: false,
        ioError: false,
        clocks: false,
      });
      names[some.name as keyof typeof names]++;
      const { crash, fullDisk, ioError, jump, driftPpm } = some;
      expect([crash, fullDisk, ioError, jump, driftPpm]).toEqual([null, null, null, null, 0]);
      for (const [min, max] of [some.latencyUs, some.flushUs, some.applyUs]) {
        expect(min).toBeGreaterThan(0);
        expect(max).toBeGreaterThanOrEqual(min);
      }
    }
    expect(names.harsh).toBeGreaterThan(150);
    expect(names.mild).toBeGreaterThan(50);
  });
});

test.each([
  [{ scaleUs: 0 }, 'scaleUs'],
  [{ scaleUs: 0.5 }, 'scaleUs'],
  [{ recoveryThinkUs: 0 }, 'recoveryThinkUs'],
  [{ clients: -1 }, 'clients'],
  [{ operations: Number.NaN }, 'operations'],
  [{ maxEvents: 0 }, 'maxEvents'],
  [{ recoveryUs: Number.POSITIVE_INFINITY }, 'recoveryUs'],
  [{ seed: -1 }, 'seed'],
])('options %j are rejected', (options, name) => {
  expect(() => simulate(randomPings, { seed: 1, ...options })).toThrow(new RegExp(`^${name} must be`));
});

test('recoveryThinkUs has no effect before the recovery phase', () => {
  const quick = simulate(randomPings, { ...BRIEF, seed: 1 });
  const slow = simulate(randomPings, { ...BRIEF, seed: 1, recoveryThinkUs: 1_000_000 });
  const before = ({ acknowledged, acknowledgedAfterRecovery }) => acknowledged - acknowledgedAfterRecovery;
  expect(before(slow)).toBe(before(quick));
  expect(slow.acknowledgedAfterRecovery).toBeGreaterThan(0);
  expect(slow.acknowledgedAfterRecovery).toBeLessThan(quick.acknowledgedAfterRecovery / 2);
});

test('a recorded run is a value', () => {
  const result = simulate(randomPings, { ...BRIEF, seed: 1, operations: 3, record: true });
  const run = runOf(randomPings, result);
  expect(run).toMatchObject({ version: 2, system: 'ping-counter', seed: 1, violation: null });
  expect(run.actions).toHaveLength(result.actions.length);
});
