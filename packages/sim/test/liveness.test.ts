import { describe, expect, test } from 'vitest';
import {
  disruptsSlowElections,
  type LastingFault,
  type LivenessOptions,
  type LivenessPlan,
  NO_FAULTS,
  replay,
  replayService,
  runOf,
  type ServiceSystem,
  STALLED,
  shrink,
  shrinkService,
  simulate,
  simulateSeeds,
  simulateService,
  toTestSource,
} from '../src/index.ts';
import { simMatchers } from '../src/vitest/index.ts';
import { NODES, replicatedWrites } from './replicated-writes.ts';
import { register } from './systems/register.ts';
import { twoPhase } from './systems/two-phase.ts';

const SECOND = 1_000_000;
const RUN = { seed: 1, scaleUs: 100_000, maxUs: SECOND, clients: 2, thinkUs: SECOND, clientTimeoutUs: 6 * SECOND };
const CORE_RUN = { ...RUN, tolerated: { fullDisk: false } };
const SHORT = { maxGapUs: 20 * SECOND, durationUs: 3 * SECOND };

const planWith = (changes: Partial<LivenessPlan> = {}): LivenessPlan => ({
  core: ['n3', 'n4', 'n5'],
  outside: ['n1', 'n2'],
  faults: [],
  flushUs: {},
  idleUs: null,
  ...changes,
});
const DEAD: LastingFault = { kind: 'dead', node: 'n1', afterUs: 0 };

const run = (system: ServiceSystem<unknown, string>, liveness: LivenessOptions, more = {}) =>
  simulateService(system, { ...RUN, liveness: { ...SHORT, ...liveness }, ...more });

async function stallingSeeds(system: ServiceSystem<unknown, string>, liveness: LivenessOptions | false) {
  const seeds = [];
  for (let seed = 1; seed <= 8; seed++) {
    const result = await simulateService(system, { ...RUN, seed, liveness: liveness && { ...SHORT, ...liveness } });
    if (result.violation !== null) seeds.push(seed);
  }
  return seeds;
}

describe('generated plans', () => {
  test.each([
    ['always uses the same quorum', { hasFixedQuorum: true }],
    ['gives up before a slow disk has flushed', { timeoutMs: 200 }],
  ])('a service that %s passes the ordinary mode, and stalls in the liveness mode', async (_, weaknesses) => {
    expect(await stallingSeeds(replicatedWrites(weaknesses), false)).toEqual([]);
    expect(await stallingSeeds(replicatedWrites(weaknesses), {})).not.toEqual([]);
  });

  test('a service that needs only a majority never stalls', async () => {
    expect(await stallingSeeds(replicatedWrites(), {})).toEqual([]);
  });

  test('two-phase commit stalls, because it needs every participant', () => {
    const plan = planWith({ core: ['coordinator', 'p1'], outside: ['p2'], faults: [{ ...DEAD, node: 'p2' }] });
    const { violation } = simulate(twoPhase, { ...CORE_RUN, liveness: { ...SHORT, plan } });
    expect(violation?.invariant).toBe(STALLED);
  });

  test('a quorum register never stalls', () => {
    for (let seed = 1; seed <= 10; seed++) {
      const result = simulate(register, { ...CORE_RUN, seed, liveness: { flushUs: [1_000, 50_000], ...SHORT } });
      expect([seed, result.end, result.violation]).toEqual([seed, 'peace', null]);
    }
  });

  const plans = (options: object, system = register) =>
    Array.from({ length: 200 }, (_, seed) => {
      const result = simulate(system, { seed, maxEvents: 1, liveness: true, ...options });
      return result.liveness!.plan;
    });
  const kindsIn = (all: LivenessPlan[]) => new Set(all.flatMap(({ faults }) => faults.map(({ kind }) => kind)));

  test('the core is a majority, all twelve kinds of fault occur outside it, and flush times span their range', () => {
    const all = plans({});
    expect(all.every(({ core, outside }) => core.length === 2 && !core.includes(outside[0]!))).toBe(true);
    expect(all.every(({ faults, outside }) => faults.every(({ node }) => outside.includes(node)))).toBe(true);
    expect(all.some(({ faults }) => faults.length === 0)).toBe(true);
    expect(kindsIn(all).size).toBe(12);

    const flushes = all.flatMap(({ flushUs }) => Object.values(flushUs)).sort((a, b) => a - b);
    expect(flushes[0]).toSatisfy((us) => us >= 1_000 && us < 2_000);
    expect(flushes.at(-1)).toSatisfy((us) => us > 1_400_000 && us <= 1_500_000);
  });

  test('faults that are not tolerated or not listed never occur', () => {
    const kinds = kindsIn(plans({ tolerated: { crash: false, fullDisk: false, clocks: false } }));
    expect(['dead', 'crash-loop', 'full-disk', 'clock-drift'].filter((kind) => kinds.has(kind as never))).toEqual([]);
    expect([...kindsIn(plans({ liveness: { faults: ['pauses'] } }))]).toEqual(['pauses']);
  });

  test('a system can choose its core, and exclude plans', () => {
    const all = plans(
      {},
      {
        ...register,
        chooseCore: () => ({ core: ['n2'], outside: ['n3'] }),
        excludesPlan: ({ faults }) => faults.length === 0,
      },
    );
    expect(all.every(({ core, faults }) => `${core}` === 'n2' && faults[0]?.node === 'n3')).toBe(true);
  });

  test('`liveness: false` gives the same run as no option', () => {
    expect(simulate(register, { ...CORE_RUN, liveness: false })).toEqual(simulate(register, CORE_RUN));
  });
});

describe('each lasting fault', () => {
  /** Every node greets the others and flushes ten times per second. Returns what was seen in the run's last 2 s. */
  async function observe(faults: LastingFault[], flushUs = {}) {
    const seen: { what: string; value: number; atUs: number }[] = [];
    const system: ServiceSystem<object, string> = {
      name: 'probes',
      nodes: ['n1', 'n2', 'n3'],
      prepare: (run) => run,
      async start({ id, transport, storage, clock, shared }) {
        const { nowUs } = shared as { nowUs(): number };
        const see = (what: string, value = 0) => void seen.push({ what, value, atUs: nowUs() });
        for await (const _ of storage.load());
        see(`${id} starts`);
        transport.receive((from, frame) => see(`${from}>${id}`, nowUs() - Number(new TextDecoder().decode(frame))));

        const repeat = async (task: () => unknown) => {
          for (;;) await Promise.all([task(), clock.sleep(100)]);
        };
        void repeat(() => {
          see(`${id} ticks`);
          for (const to of system.nodes) transport.send(to, new TextEncoder().encode(`${nowUs()}`));
        });
        void repeat((sinceUs = nowUs()) =>
          storage.append([Uint8Array.of(1)]).then(
            () => see(`${id} flushes`, nowUs() - sinceUs),
            () => see(`${id} is full`),
          ),
        );
        return {};
      },
      workload: { next: () => 'read', describe: (f) => ({ f }), ask: () => ({ type: 'ok' }) },
    };

    const plan = planWith({ core: ['n2', 'n3'], outside: ['n1'], faults, flushUs });
    const { virtualUs } = await run(system, { plan }, { profile: NO_FAULTS, maxUs: 0, thinkUs: 100_000 });
    return (what: string) =>
      seen.filter((each) => each.what === what && each.atUs > virtualUs - 2 * SECOND).map(({ value }) => value);
  }

  const CYCLE = { downUs: 500_000, upUs: 500_000 };
  // A healthy node does everything 20 times in 2 s.
  test.each([
    [{ kind: 'dead' }, { 'n1 ticks': 0, 'n1 starts': 0 }],
    [
      { kind: 'crash-loop', ...CYCLE },
      { 'n1 ticks': 10, 'n1 starts': 2 },
    ],
    [
      { kind: 'pauses', ...CYCLE },
      { 'n1 ticks': 10, 'n1 starts': 0 },
    ],
    [{ kind: 'hung-disk' }, { 'n1 ticks': 20, 'n1 flushes': 0, 'n1 is full': 0 }],
    [{ kind: 'full-disk' }, { 'n1 flushes': 0, 'n1 is full': 20 }],
    [{ kind: 'slow-disk', flushUs: 400_000 }, { 'n1 flushes': 5 }],
    [{ kind: 'send-only' }, { 'n1>n2': 20, 'n2>n1': 0, 'n3>n1': 0 }],
    [{ kind: 'receive-only' }, { 'n2>n1': 20, 'n1>n2': 0, 'n1>n3': 0 }],
    [
      { kind: 'partial-links', peers: ['n2'] },
      { 'n1>n2': 0, 'n2>n1': 0, 'n1>n3': 20, 'n3>n1': 20 },
    ],
    [
      { kind: 'flapping', peers: ['n2'], ...CYCLE },
      { 'n1>n2': 10, 'n2>n1': 10, 'n1>n3': 20 },
    ],
    [{ kind: 'clock-drift', ppm: 500_000 }, { 'n1 ticks': 30 }],
  ])('%j lasts, and spares the core', async (fault, expected) => {
    const seen = await observe([{ node: 'n1', afterUs: 0, ...fault } as LastingFault]);
    for (const [what, count] of Object.entries({ ...expected, 'n2>n3': 20, 'n2 flushes': 20, 'n3 ticks': 20 })) {
      expect(Math.abs(seen(what).length - count), what).toBeLessThanOrEqual(count < 5 ? 0 : 1);
    }
  });

  test('a node that is far behind receives every frame late', async () => {
    const seen = await observe([{ kind: 'far-behind', node: 'n1', afterUs: 0, downUs: 200_000, lagUs: 500_000 }]);
    expect(Math.min(...seen('n2>n1'))).toSatisfy((us) => us > 500_000 && us < 510_000);
    expect(Math.max(...seen('n1>n2'))).toSatisfy((us) => us > 0 && us < 10_000);
  });

  test('each node keeps its own flush time', async () => {
    const seen = await observe([], { n2: 700_000, n3: 30_000 });
    expect([new Set(seen('n2 flushes')), new Set(seen('n3 flushes'))]).toEqual([new Set([700_000]), new Set([30_000])]);
  });
});

describe('gaps', () => {
  const fixedQuorum = replicatedWrites({ hasFixedQuorum: true });
  const plan = planWith({ faults: [DEAD] });

  test('writes that fail are a stall although reads succeed, and the report has the plan and a replay call', async () => {
    const result = await run(fixedQuorum, { plan: { ...plan, flushUs: { n3: 2_500 } } });
    expect([result.end, result.violation?.invariant]).toEqual(['violation', STALLED]);
    expect(result.acknowledgedAfterRecovery).toBeGreaterThan(3);

    const [summary, core, outside, flushes, call] = result.violation!.detail.split('\n  ');
    expect(summary).toMatch(/^No "write" succeeded for 20 s, until 2\d(\.\d)? s\.$/);
    expect([core, flushes]).toEqual(['Core: n3, n4, n5', 'Flush times: n3 3 ms']);
    expect(outside).toMatch(/^Outside: n1 is dead \(from .*\); n2 is healthy$/);

    const options = JSON.parse(/^Replay: await simulateService\(system, (.*)\)$/.exec(call!)![1]!);
    expect((await simulateService(fixedQuorum, options)).violation).toEqual(result.violation);
  });

  test('a kind of operation that `mustSucceed` leaves out may fail', async () => {
    expect((await run(fixedQuorum, { plan, mustSucceed: ['read'] })).end).toBe('peace');
  });

  test('a run ends although the workload has stopped calling one kind of operation', async () => {
    const next = (_random, _client, _count, isPeaceful) => (isPeaceful ? 'read' : 'write');
    const system = { ...fixedQuorum, workload: { ...fixedQuorum.workload!, next } };
    expect((await run(system, { plan })).end).toBe('peace');
  });

  test('a core that never starts is a stall', async () => {
    const { violation } = await run({ ...fixedQuorum, start: () => new Promise(() => undefined) }, { plan });
    expect(violation?.detail).toMatch(/^No operation succeeded for 20 s.*\n {2}No member finished its start/);
  });

  test('an idle period is no gap, and the run outlasts it', async () => {
    const idleUs = [SECOND, 50 * SECOND] as const;
    const { end, history, liveness } = await run(replicatedWrites(), { plan: { ...plan, idleUs } }, { maxUs: 0 });
    const calls = history.filter(({ type }) => type === 'invoke').map(({ time }) => time!);
    expect([end, liveness!.longestGapUs < SECOND]).toEqual(['peace', true]);
    expect(calls.filter((us) => us > idleUs[0] && us < idleUs[1])).toEqual([]);
    expect(calls.at(-1)).toBeGreaterThanOrEqual(idleUs[1]);
  });

  test('a gap does not grow during an idle period', async () => {
    const idle = { ...plan, idleUs: [SECOND, 50 * SECOND] as const };
    const { virtualUs } = await run(fixedQuorum, { plan: idle, mustSucceed: ['write'] }, { maxUs: 0 });
    expect(virtualUs).toBe(49 * SECOND + SHORT.maxGapUs);
  });

  test('`finish` does not hide a stall, and `checkAfterRecovery` does not run', async () => {
    const finishing = (system: typeof fixedQuorum): typeof fixedQuorum => ({
      ...system,
      prepare: (run) => run.finish(),
      checkAfterRecovery: () => 'n1 is down',
    });
    const liveness = { plan, durationUs: 1_000 * SECOND, mustSucceed: ['write'] };
    expect((await run(finishing(fixedQuorum), liveness)).violation?.invariant).toBe(STALLED);

    const { end, virtualUs } = await run(finishing(replicatedWrites()), liveness);
    expect([end, virtualUs < 5 * SECOND]).toEqual(['peace', true]);
  });

  test.each([
    [false, ['n3', 'n4', 'n5']],
    [true, NODES],
  ])('with callsOutside: %s, clients call %j', async (callsOutside, expected) => {
    const more = { maxUs: 0, thinkUs: 100_000, record: true };
    const { actions } = await run(replicatedWrites(), { plan: planWith(), callsOutside }, more);
    const called = actions.flatMap(({ action }) => (action.type === 'ask' ? [action.node] : []));
    expect([...new Set(called)].sort()).toEqual(expected);
  });

  test('a recording replays without skipping an action', async () => {
    const drift: LastingFault = { kind: 'clock-drift', node: 'n2', afterUs: 0, ppm: -200_000 };
    const result = await run(replicatedWrites(), { plan: planWith({ faults: [DEAD, drift] }) }, { record: true });
    const { world } = await replayService(replicatedWrites(), runOf(fixedQuorum, result), { strict: true });
    expect(world.history()).toEqual(result.history);

    const ofCore = simulate(register, { ...CORE_RUN, liveness: SHORT, record: true });
    expect(replay(register, runOf(register, ofCore), { strict: true }).world.history()).toEqual(ofCore.history);
  });
});

describe('a cluster whose first start needs all its members', () => {
  /** Only `client` starts at once. The members finish their start after 2 s, if n1 is running then. */
  const needingAll = (system: ServiceSystem<unknown, string>): typeof system => ({
    ...system,
    nodes: [...NODES, 'client'],
    prepare: (run) => run.nodes.get('n1'),
    async start(env) {
      if (env.id === 'client') return {};
      do await env.clock.sleep(2_000);
      while (!(env.shared as { isUp: boolean }).isUp);
      return system.start(env);
    },
    workload: { ...system.workload!, acceptsClients: (id) => id !== 'client' },
  });
  const plan = planWith({ faults: [{ ...DEAD, afterUs: SECOND }] });
  const more = { maxUs: 0, profile: NO_FAULTS };

  test('does not stall, and still gets its lasting fault', async () => {
    const { end, faults } = await run(needingAll(replicatedWrites()), { plan, durationUs: 25 * SECOND }, more);
    expect([end, faults['lasting dead']]).toEqual(['peace', 1]);
  });

  test('stalls if it has a bug, and the fault’s delay counts from the start', async () => {
    const { violation } = await run(needingAll(replicatedWrites({ hasFixedQuorum: true })), { plan }, more);
    expect(violation?.detail).toContain('n1 is dead (from 3 s)');
  });
});

test.each([
  ['crash-loop', { n3: 300_000 }, ['n1', 'n2'], true],
  ['flapping', { n3: 300_000 }, ['n1', 'n2'], true],
  ['crash-loop', { n3: 299_999, n2: SECOND }, ['n1', 'n2'], false],
  ['dead', { n3: SECOND }, ['n1', 'n2'], false],
  ['crash-loop', { n3: SECOND }, ['n1'], false],
])('disruptsSlowElections with %s, the flush times %j and %j outside is %s', (kind, flushUs, outside, expected) => {
  const core = NODES.filter((id) => !outside.includes(id));
  expect(disruptsSlowElections(planWith({ core, outside, flushUs, faults: [{ ...DEAD, kind } as never] }))).toBe(
    expected,
  );
});

test.each([
  [{ n3: SECOND }, 2 * SECOND - 1, true],
  [{ n3: SECOND, n2: 10 * SECOND }, 2 * SECOND, false],
  [{ n3: 299_999 }, 1, false],
])('disruptsSlowElections with the flush times %j and %i µs between pauses is %s', (flushUs, upUs, expected) => {
  const outside = ['n1', 'n2'];
  const core = NODES.filter((id) => !outside.includes(id));
  const faults = [{ ...DEAD, kind: 'pauses', downUs: SECOND, upUs } as const];
  expect(disruptsSlowElections(planWith({ core, outside, flushUs, faults }))).toBe(expected);
});

test('a system without a minority is refused, unless maxOutside is set', async () => {
  const runWith = (size, liveness) =>
    run({ ...replicatedWrites(), nodes: NODES.slice(0, size) }, liveness, { maxEvents: 1 });
  await expect(runWith(2, {})).rejects.toThrow('no node can be outside the core');
  expect((await runWith(2, { maxOutside: 0 })).liveness.plan.outside).toEqual([]);
  expect((await runWith(3, {})).liveness.plan.outside).toHaveLength(1);
});

describe('shrinking a stall', () => {
  const faults: LastingFault[] = [DEAD, { kind: 'pauses', node: 'n2', afterUs: 0, downUs: 1_000, upUs: SECOND }];
  const plan = planWith({ faults, flushUs: { n3: 900_000, n4: 800_000, n5: 700_000 }, idleUs: [0, SECOND] });

  test('keeps only the fault that the stall needs', async () => {
    const system = replicatedWrites({ hasFixedQuorum: true });
    const { violation } = await shrinkService(system, await run(system, { plan }));
    expect(violation!.detail).toContain(
      'Outside: n1 is dead (from 0 ms); n2 is healthy\n  Flush times: all fast\n  Replay',
    );
  });

  test('does not arrive at a plan that the system excludes', async () => {
    const system = { ...replicatedWrites({ hasFixedQuorum: true }), excludesPlan: ({ flushUs }) => !flushUs.n4 };
    const { violation } = await shrinkService(system, await run(system, { plan }));
    expect(violation!.detail).toContain('Flush times: n4 800 ms\n');
  });

  test('keeps the slow disks if the stall needs them', async () => {
    const system = replicatedWrites({ timeoutMs: 200 });
    const { violation } = await shrinkService(system, await run(system, { plan }));
    expect(violation!.detail).toMatch(/n1 is dead .*; n2 is healthy\n {2}Flush times: n3 900 ms, n4 800 ms, n5 700 ms/);
  });

  test('the matcher shows the shrunk plan, and a test that simulates the seed', () => {
    const { seed: _, ...options } = CORE_RUN;
    const batch = simulateSeeds(twoPhase, { ...options, liveness: SHORT });
    const message = simMatchers.toPassSimulation(batch).message();
    expect(message).toMatch(/Shrunk to the faults that the stall needs:\n.*\n {2}Core: /);
    expect(message).toContain('const result = simulate(system, {');

    expect(() => toTestSource(batch.failure!.run, { from: './system.js' })).toThrow(/simulation must be the options/);
    expect(() => shrink(twoPhase, batch.failure!.run as never)).toThrow(/pass the result of the simulation/);
  });
});

test.each([
  ['yes', /liveness must be a boolean or an object/],
  [{ maxGap: 1 }, /maxGapUs/],
  [{ maxGapUs: 0 }, /liveness\.maxGapUs must be/],
  [{ flushUs: [5, 1] }, /liveness\.flushUs\[1\] must be/],
  [{ faults: ['slow'] }, /liveness\.faults must be among dead, /],
  [{ maxOutside: 3 }, /liveness\.maxOutside must be less than the number of nodes/],
  [{ plan: planWith() }, /liveness\.plan\.core must be among n1, n2, n3, got "n4"/],
  [{ plan: planWith({ core: ['n1'], outside: ['n2'], faults: [DEAD] }) }, /faults\[0\]\.node must be among n2/],
  [{ plan: planWith({ core: ['n3'], faults: [{ ...DEAD, kind: 'pauses' } as never] }) }, /faults\[0\]\.downUs must be/],
])('the option liveness: %j is refused', (liveness, message) => {
  expect(() => simulate(register, { seed: 1, liveness: liveness as never })).toThrow(message);
});

test('the liveness mode refuses a run without clients, and a system that excludes every plan', () => {
  expect(() => simulate(register, { seed: 1, liveness: true, clients: 0 })).toThrow(/without a workload and clients/);
  expect(() => simulate({ ...register, excludesPlan: () => true }, { seed: 1, liveness: true })).toThrow(
    /excludesPlan/,
  );
});
