import { below } from '@dsys/core';
import { describe, expect, test } from 'vitest';
import {
  system as pingCounter,
  options as pingOptions,
  show,
  variants,
} from '../../../examples/advanced/ping-counter/system.ts';
import {
  faultKinds,
  hasKind,
  JUDGED,
  type Judge,
  MINIMUM_ACTIVITY,
  type Monitor,
  NO_FAULTS,
  profileAlone,
  profileNamed,
  type Run,
  readSystemModule,
  replay,
  replayService,
  reportOf,
  type SeedReport,
  type SimulationResult,
  Summary,
  type System,
  simulate,
  simulateSeeds,
  simulateServiceSeeds,
  summaryLines,
  systemNamed,
  toTestSource,
  traceOf,
  variantOfRun,
} from '../src/index.ts';
import { randomPings } from './pings.ts';
import { counterSystem } from './services.ts';
import { OPTIONS } from './systems/all.ts';
import { lock, lockByClock } from './systems/lock.ts';
import { type Plain, type PlainWords, systemOf } from './systems/plain.ts';

const FINE: SimulationResult = {
  ...simulate(randomPings, { seed: 1, operations: 5, profile: NO_FAULTS, maxUs: 2_000_000, recoveryUs: 100_000 }),
  acknowledged: 1_000,
  faults: { crash: 1, partition: 2, pause: 3 },
  sometimes: { 'a node is elected': 2 },
};

describe('a seed', () => {
  test('counts with a thousand operations and three kinds of fault, and not with less', () => {
    expect(MINIMUM_ACTIVITY).toEqual({ acknowledged: 1_000, faultKinds: 3 });
    expect(reportOf(FINE).discounted).toBeNull();
    expect(reportOf({ ...FINE, acknowledged: 999 }).discounted).toBe('fewer than 1,000 operations were acknowledged');
    expect(reportOf({ ...FINE, faults: { crash: 9, pause: 9, partition: 0 } }).discounted).toBe(
      'fewer than 3 kinds of fault happened',
    );
    expect(reportOf({ ...FINE, end: 'events' }).discounted).toMatch(/reached the event limit/);
  });

  test('always counts if it finds a violation', () => {
    const violation = { invariant: 'x', detail: 'y' };
    expect(reportOf({ ...FINE, acknowledged: 0, faults: {}, violation, end: 'violation' })).toMatchObject({
      violation,
      discounted: null,
    });
  });

  test('has its history checked: illegal is a violation, and unknown does not count', () => {
    const seen: unknown[] = [];
    expect(reportOf(FINE, (history) => ({ verdict: seen.push(history) > 0 ? 'ok' : 'illegal' })).violation).toBeNull();
    expect(seen).toEqual([FINE.history]);
    expect(reportOf(FINE, () => ({ verdict: 'illegal', detail: 'stale' })).violation).toEqual({
      invariant: JUDGED,
      detail: 'stale',
    });
    expect(reportOf(FINE, () => ({ verdict: 'illegal', witness: { key: 'k' } })).violation?.detail).toBe('{"key":"k"}');
    expect(reportOf(FINE, () => ({ verdict: 'unknown' }))).toMatchObject({
      violation: null,
      discounted: 'checking the history took too long',
    });
  });
});

describe('a batch', () => {
  const summaryOf = (...reports: SeedReport[]): Summary => {
    const summary = new Summary();
    for (const report of reports) summary.add(report);
    return summary;
  };
  const fine = reportOf(FINE);

  test('has the same totals in any order', () => {
    const other = reportOf({ ...FINE, seed: 2, acknowledged: 5, faults: { crash: 3 } });
    const totals = summaryOf(fine, other).totals();
    expect(totals).toEqual(summaryOf(other, fine).totals());
    expect(totals).toMatchObject({
      outcome: 'held',
      seeds: 2,
      counted: 1,
      acknowledged: 1_005,
      faults: { crash: 4, partition: 2, pause: 3 },
      sometimes: { 'a node is elected': 4 },
      discounted: { 'fewer than 1,000 operations were acknowledged': 1 },
      virtualUs: 2 * FINE.virtualUs,
    });
  });

  test('proves nothing if no seed counts or a coverage assertion is never hit', () => {
    expect(summaryOf().totals().outcome).toBe('nothing-proven');
    expect(summaryOf(reportOf({ ...FINE, acknowledged: 1 })).totals().outcome).toBe('nothing-proven');
    const without = reportOf({ ...FINE, sometimes: { 'a node is elected': 2, 'a vote is split': 0 } });
    const totals = summaryOf(without).totals();
    expect(totals).toMatchObject({ outcome: 'nothing-proven', never: ['a vote is split'] });
    expect(summaryLines(totals).at(-1)).toMatch(/the coverage assertion "a vote is split" was never hit/);
    const once = reportOf({ ...FINE, sometimes: { 'a vote is split': 1 } });
    expect(summaryOf(without, once).totals().outcome).toBe('held');
  });

  test('fails if one seed fails', () => {
    const violation = { invariant: 'x', detail: 'y' };
    const totals = summaryOf(fine, reportOf({ ...FINE, seed: 9, violation })).totals();
    expect(totals).toMatchObject({ outcome: 'broken', violations: [{ seed: 9, invariant: 'x', detail: 'y' }] });
    expect(summaryLines(totals).at(-1)).toBe('violations    1: x (1)');
  });

  test('is summarized as lines for seeds, operations, faults, coverage, virtual time and events', () => {
    const lines = summaryLines(summaryOf({ ...fine, virtualUs: 90_000_000, events: 5_000 }).totals(), 2_000);
    expect(lines).toEqual([
      'seeds         1 (gentle 1), 1 conclusive',
      `operations    1,000 acknowledged of ${FINE.asked}`,
      'faults        crash 1, partition 2, pause 3',
      'coverage      a node is elected 2',
      'virtual time  90.0 s',
      'events        5,000, 2,500 per second',
      'violations    none',
    ]);
  });
});

describe('simulateSeeds', () => {
  test('stops at the first failing seed, and returns the shrunk run and the call that reproduces it', () => {
    const { totals, failure } = simulateSeeds(lockByClock, { ...OPTIONS, seeds: 40 });
    expect(totals.outcome).toBe('broken');
    expect(totals.seeds).toBe(failure!.seed);
    expect(failure!.run.actions.length).toBeLessThanOrEqual(20);
    expect(replay(lockByClock, failure!.run, { strict: true }).violation).toEqual(failure!.run.violation);
    const again = new Function('simulate', 'system', `return ${failure!.again}`) as (
      ...args: unknown[]
    ) => SimulationResult;
    expect(again(simulate, lockByClock).violation).toEqual(failure!.violation);
  });

  test('reports progress, and stops between seeds when aborted', () => {
    const control = new AbortController();
    const seen: number[] = [];
    const { totals } = simulateSeeds(lock, {
      ...OPTIONS,
      seeds: 5,
      from: 3,
      signal: control.signal,
      onProgress({ seeds, of }) {
        expect(of).toBe(5);
        seen.push(seeds);
        if (seeds === 2) control.abort();
      },
    });
    expect({ seen, seeds: totals.seeds }).toEqual({ seen: [1, 2], seeds: 2 });
  });

  test('shrinks a failure that the history checker finds', () => {
    const judge: Judge = (history) => {
      const writes = history.filter(({ type }) => type === 'ok').length;
      return writes < 2 ? { verdict: 'ok' } : { verdict: 'illegal', detail: `${writes} writes` };
    };
    const { failure } = simulateSeeds(lock, { ...OPTIONS, seeds: 2, judge });
    expect(failure).toMatchObject({ seed: 1, violation: { invariant: JUDGED }, whole: null });
    expect(failure!.run.violation).toEqual({ invariant: JUDGED, detail: '2 writes' });
    expect(failure!.run.actions.length).toBeLessThan(30);
    expect(judge(replay(lock, failure!.run).world.history()).verdict).toBe('illegal');
  });

  test('rejects a history checker if the history is not recorded', () => {
    const judge: Judge = () => ({ verdict: 'ok' });
    expect(() => simulateSeeds(lock, { ...OPTIONS, judge, recordHistory: false })).toThrow(
      /^recordHistory must be true/,
    );
  });

  test('throws if a failure is not reproducible', () => {
    let starts = 0;
    const system: typeof lock = { ...lock, checkAfterRecovery: () => (starts++ === 0 ? 'only once' : null) };
    expect(() => simulateSeeds(system, { ...OPTIONS, operations: 1 })).toThrow(
      /^seed 1 violated .* is nondeterministic/,
    );
  });

  test('has an asynchronous equivalent for services', async () => {
    const brief = { operations: 40, maxUs: 8_000_000, seeds: 12, minimumActivity: { acknowledged: 5, faultKinds: 0 } };
    expect((await simulateServiceSeeds(counterSystem(), { ...brief, seeds: 2 })).totals.seeds).toBe(2);
    const { failure } = await simulateServiceSeeds(counterSystem(true), brief);
    expect(failure!.whole).toBeNull();
    expect(failure!.again).toMatch(/^await simulateService\(system, /);
    const replayed = await replayService(counterSystem(true), failure!.run, { strict: true });
    expect(replayed.violation).toEqual(failure!.run.violation);
  });

  test.each([
    [{ seeds: 0 }, 'seeds'],
    [{ seeds: 1.5 }, 'seeds'],
    [{ from: -1 }, 'from'],
  ])('rejects %j', (options, name) => {
    expect(() => simulateSeeds(lock, options)).toThrow(new RegExp(`^${name} must be an integer of at least`));
  });
});

describe('selected profiles', () => {
  const draw = { seed: 7, scaleUs: 100_000, tolerated: { wipe: 1, rot: 1 } };

  test("have the requested name, and match the seed's own profile if it qualifies", () => {
    for (let seed = 1; seed <= 30; seed++) {
      const own = simulate(lock, { ...OPTIONS, seed, operations: 1 }).profile;
      const { tolerated } = OPTIONS;
      for (const name of ['harsh', 'mild'] as const) {
        const found = profileNamed({ ...draw, seed, tolerated: tolerated! }, name);
        expect(found.name).toBe(name);
        if (own.name === name) expect(found).toEqual(own);
      }
    }
  });

  test('can contain any single kind of fault, or none', () => {
    expect(faultKinds().length).toBeGreaterThan(8);
    for (const kind of faultKinds()) {
      const found = profileAlone(draw, kind);
      expect(found, kind).not.toBeNull();
      expect(faultKinds().filter((each) => hasKind(found!, each))).toEqual([kind]);
    }
    expect(faultKinds().filter((each) => hasKind(profileAlone(draw, null)!, each))).toEqual([]);
  });

  test('are null for a fault that is not tolerated', () => {
    expect(profileAlone({ ...draw, tolerated: { crash: false } }, 'crash')).toBeNull();
  });
});

describe('a system module', () => {
  const module = { system: pingCounter, variants, options: pingOptions, show };

  test('accepts the exports of an example', () => {
    expect(readSystemModule(module)).toBe(module);
    expect(systemNamed(module, null)).toBe(pingCounter);
    expect(systemNamed(module, 'hasty')).toBe(variants['hasty']);
    expect(variantOfRun(module, 'ping-counter')).toBeNull();
    expect(variantOfRun(module, 'ping-counter-hasty')).toBe('hasty');
    expect(variantOfRun(module, 'another')).toBeUndefined();
  });

  test.each([
    [{}, /^system must be a System/],
    [{ ...module, variants: { broken: {} } }, /^variants.broken must be a System/],
    [{ ...module, variants: { same: pingCounter } }, /^variants.same.name must be unique/],
    [{ ...module, options: 7 }, /^options must be/],
    [{ ...module, judge: 'yes' }, /^judge must be a function/],
    [{ ...module, minimumActivity: 200 }, /^minimumActivity must be/],
    [{ ...module, show: null }, /^show must be/],
  ])('names an invalid export: %#', (exported, message) => {
    expect(() => readSystemModule(exported)).toThrow(message);
  });

  test('rejects an unknown variant', () => {
    expect(() => systemNamed(module, 'toString')).toThrow(/^variant must be one of forgetful, hasty/);
    expect(() => systemNamed({ system: lock }, 'x')).toThrow(/^variant must be omitted/);
  });
});

test('a run with a Byzantine node is reproduced by its trace and its generated test', () => {
  const gossip: Plain<null, number, string> = {
    name: 'gossip',
    nodes: ['a', 'b'],
    begin: () => null,
    deadline: () => null,
    on(state, happening) {
      if (happening.type === 'ask')
        return [
          state,
          [
            { to: 'b', say: 0 },
            { answer: happening.ref, with: null },
          ],
        ];
      return [state, happening.type === 'hear' ? [{ event: 'heard', value: happening.message }] : []];
    },
  };
  const modest: Monitor<PlainWords, null> = {
    name: 'nobody hears a number above 900',
    init: null,
    observe(state, event, report) {
      for (const output of event.type === 'stepped' ? event.outputs : [])
        if (output.type === 'event' && (output.event.value as number) > 900) report.broken(`${output.event.value}`);
      return state;
    },
  };
  const liar: System<PlainWords> = {
    ...(systemOf(gossip, { next: () => 'talk', describe: (f) => ({ f }) }, [modest]) as System<PlainWords>),
    tamper: (_from, said, random) => [{ ...said, bytes: new TextEncoder().encode(`${below(random, 1_000)}`) }],
  };
  const { seed, run } = simulateSeeds(liar, { profile: NO_FAULTS, from: 2 }).failure!;
  expect(traceOf(liar, run).at(-1)!.text).toBe(`${modest.name}: ${run.violation!.detail}`);
  expect(toTestSource(run, { from: './system.js' })).toContain(`    seed: ${seed},\n`);
});

test('a generated test fails with the violation of its run', async () => {
  const text = toTestSource(RUN, { from: './system.js', system: "variants['by-clock']" });
  await expect(text).toMatchFileSnapshot('golden/ready-test.txt');
  const body = text.replaceAll(/^import .*$/gm, '').replaceAll(/ as \[at: number, action: string\]\[\]/g, '');
  const run = new Function('replay', 'expect', 'test', 'variants', body) as (...args: unknown[]) => void;
  const named: string[] = [];
  const just = (name: string, does: () => void) => {
    named.push(name);
    does();
  };
  expect(() => run(replay, expect, just, { 'by-clock': lockByClock })).toThrow(/Token 1 wrote after token 2/);
  run(replay, expect, just, { 'by-clock': lock });
  expect(named[0]).toBe('seed 15: no older holder writes after a newer one');
});

/** Two clients hold the lock in turn, but the first holder writes last. */
const RUN: Run = {
  version: 1,
  system: 'lock-by-clock',
  seed: 15,
  options: { fused: true, clocks: {} },
  actions: [
    [0, 'ask a 30 "30.413"'],
    [0, 'deliver a>lock:72bcee92'],
    [0, 'timeout lock'],
    [0, 'deliver lock>a:d6a89274'],
    [0, 'ask b 16 "16.431"'],
    [0, 'deliver b>lock:bf2c0410'],
    [0, 'deliver lock>b:51a17f92'],
    [0, 'deliver b>store:122cf67d'],
    [0, 'deliver a>store:fdd811a8'],
  ],
  violation: { invariant: 'no older holder writes after a newer one', detail: 'Token 1 wrote after token 2.' },
};
