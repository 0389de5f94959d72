/** A generated regression test must fail while its bug is present, also after an edit, and pass once the bug is fixed. */
import { afterEach, describe, expect, test, vi } from 'vitest';
import * as sim from '../src/index.ts';
import { simMatchers } from '../src/vitest/index.ts';

const OPTIONS = { profile: sim.NO_FAULTS, clients: 2, operations: 6, scaleUs: 100_000, recoveryUs: 100_000 };
const SERVICE = { from: './system.js', isService: true };

const unique = {
  name: 'tickets are unique',
  init: [],
  observe(seen, event, report) {
    if (event.type !== 'heard' || event.event.type !== 'ok') return seen;
    if (seen.includes(event.event.value)) report.broken('a ticket was issued twice');
    return [...seen, event.event.value];
  },
};

/** The start waits for `timers` timers. One more is an unrelated edit, after which no recorded call finds the node ready. */
const tickets = ({ isFixed = false, timers = 0, invariants = [unique] } = {}) => ({
  name: 'tickets',
  nodes: ['n1'],
  async start({ clock }) {
    for (let i = 0; i < timers; i++) await clock.sleep(1);
    let last = 0;
    return { issue: () => (isFixed ? ++last : 1) };
  },
  invariants,
  workload: {
    next: () => 'issue',
    describe: (f) => ({ f }),
    ask: async (service) => ({ type: 'ok', value: service.issue() }),
  },
});

function judge(history) {
  const issued = history.filter(({ type }) => type === 'ok').map(({ value }) => value);
  return { verdict: new Set(issued).size < issued.length ? 'illegal' : 'ok' };
}

const failingRun = async () => (await sim.reproduceServiceSeed(tickets(), { ...OPTIONS, seed: 3 }))!.run;

/** Runs a generated test. It gets only the names that it imports. */
async function execute(source: string, exported: object): Promise<void> {
  const available = { ...sim, ...exported, expect, test: (_title, body) => body() };
  const names = [...source.matchAll(/^import \{ (.*) \}/gm)].flatMap(([, list]) => list!.split(', '));
  const code = source.replaceAll(/^import .*\n+| as \[at: number, action: string\]\[\]/gm, '');
  await new Function(...names, `return ${code}`)(...names.map((name) => available[name]));
}

const silenceWarnings = () => vi.spyOn(console, 'warn').mockImplementation(() => undefined);
afterEach(() => vi.restoreAllMocks());

describe('a test that is generated with the simulation options', () => {
  test('finds the bug after an unrelated edit, and passes once it is fixed', async () => {
    const source = sim.toTestSource(await failingRun(), { ...SERVICE, simulation: OPTIONS });
    await expect(execute(source, { system: tickets({ timers: 1 }) })).rejects.toThrow('issued twice');
    await execute(source, { system: tickets({ timers: 1, isFixed: true }) });
  });

  test('simulates the failing seed and the next four, with those options', async () => {
    const simulation = { ...OPTIONS, seed: 3, record: true, signal: new AbortController().signal };
    const simulateService = vi.fn(() => ({ violation: null }));
    await execute(sim.toTestSource(await failingRun(), { ...SERVICE, simulation }), { simulateService, system: 0 });
    expect(simulateService.mock.calls).toEqual([3, 4, 5, 6, 7].map((seed) => [0, { ...OPTIONS, seed }]));
  });

  test('is what the matcher prints for a service', async () => {
    const message = simMatchers.toPassSimulation(await sim.simulateServiceSeeds(tickets(), OPTIONS)).message();
    const [source] = /^import .*?^\}, \d+\);$/ms.exec(message)!;
    await expect(execute(source, { system: tickets({ timers: 1 }) })).rejects.toThrow('issued twice');
  });
});

describe('a test that replays', () => {
  test('finds the bug, and passes once it is fixed', async () => {
    const source = sim.toTestSource(await failingRun(), SERVICE);
    await expect(execute(source, { system: tickets() })).rejects.toThrow('issued twice');
    await execute(source, { system: tickets({ isFixed: true }) });
  });

  test('fails if none of its client calls runs', async () => {
    silenceWarnings();
    const source = sim.toTestSource(await failingRun(), SERVICE);
    await expect(execute(source, { system: tickets({ timers: 1 }) })).rejects.toThrow('no longer applies');
  });

  test('passes if it has no client calls', async () => {
    const run = { ...(await failingRun()), actions: [] };
    await execute(sim.toTestSource(run, SERVICE), { system: tickets() });
  });

  test('is generated for a run without a seed, even with the options', async () => {
    const run = { ...(await failingRun()), seed: null };
    expect(sim.toTestSource(run, { ...SERVICE, simulation: OPTIONS })).toBe(sim.toTestSource(run, SERVICE));
  });
});

test.each([
  ['simulates', OPTIONS],
  ['replays', undefined],
])('a test that %s applies the judge that rejected its run', async (_, simulation) => {
  const system = tickets({ invariants: [] });
  const { run } = (await sim.reproduceServiceSeed(system, { ...OPTIONS, seed: 3 }, { judge }))!;
  const source = sim.toTestSource(run, { ...SERVICE, simulation });
  await expect(execute(source, { system, judge })).rejects.toThrow('illegal');
  await execute(source, { system: tickets({ invariants: [], isFixed: true }), judge });
});

describe('replayService', () => {
  test('warns with a remedy if it skips every client call', async () => {
    const warn = silenceWarnings();
    await sim.replayService(tickets({ timers: 1 }), await failingRun());
    expect(warn.mock.calls).toEqual([[expect.stringMatching(/"tickets" no longer applies: 0 of its 2 .*Record it/)]]);
  });

  test('does not warn if a call runs, if there is none, with `strict` or while shrinking', async () => {
    const warn = silenceWarnings();
    const system = tickets({ timers: 1 });
    const { run } = (await sim.reproduceServiceSeed(system, { ...OPTIONS, seed: 3 }))!;
    const early = [0, 'ask n1 0 "issue"'] as const;

    expect((await sim.replayService(system, { ...run, actions: [early, ...run.actions] })).skipped).toHaveLength(1);
    await sim.replayService(system, { ...run, actions: [] });
    await expect(sim.replayService(system, { ...run, actions: [early] }, { strict: true })).rejects.toThrow(RangeError);
    expect(warn).not.toHaveBeenCalled();
  });
});
