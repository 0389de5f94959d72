/** A replay must never pass for its recording unless it is the same run. */
import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import manifest from '../package.json' with { type: 'json' };
import * as sim from '../src/index.ts';
import { forgetfulPings, randomPings } from './pings.ts';
import { QUIET, ScriptedCore, scripted, scriptedSystem } from './scripted.ts';

const sample = (name: string): string => readFileSync(new URL(`vectors/${name}`, import.meta.url), 'utf8');
const recorded = (system, options = QUIET) => sim.runOf(system, sim.simulate(system, { ...options, record: true }));
const mismatches = (trace) => trace.filter(({ type }) => type === 'mismatch');

let warnings: string[];
beforeEach(() => {
  warnings = [];
  vi.spyOn(console, 'warn').mockImplementation((text) => void warnings.push(text));
});
afterEach(() => vi.restoreAllMocks());

/** A system that adds these outputs to those of each request. */
function adding(...extra) {
  class Changed extends ScriptedCore {
    step(input) {
      return input.type === 'do' ? [...super.step(input), ...extra] : [];
    }
  }
  return scriptedSystem([], { protocol: scripted(() => new Changed()) });
}
const greeting = (message: string) => adding({ type: 'send', to: 'n2', message });

describe('a new run', () => {
  test('stores the release, and replays as verified', () => {
    const run = sim.parseRun(JSON.stringify(recorded(randomPings, { seed: 5, operations: 20, recoveryUs: 1_000 })));
    expect(run).toMatchObject({ version: 2, release: manifest.version });
    expect(sim.replay(randomPings, run)).toMatchObject({ mismatch: null, isVerified: true });
    expect([mismatches(sim.traceOf(randomPings, run)), warnings]).toEqual([[], []]);
  });

  test('is verified after shrinking, and reports a violation that no longer occurs', () => {
    const broken = {
      name: 'no answers',
      init: null,
      only: ['answered'],
      observe: (_, _event, report) => report.broken('one'),
    };
    const system = scriptedSystem([], { monitors: [broken] });
    const run = sim.shrink(system, sim.simulate(system, { ...QUIET, record: true }));
    expect(sim.replay(system, run).isVerified).toBe(true);
    expect(sim.replay(scriptedSystem(), run).mismatch?.detail).toBe(
      'the recording violates "no answers", and the replay no invariant',
    );
  });

  test('is verified if it failed only a check that a replay does not run', () => {
    const system = scriptedSystem([], { checkAfterRecovery: () => 'stuck' });
    const run = recorded(system);
    expect(run.violation?.detail).toBe('stuck');
    expect(sim.replay(system, run).isVerified).toBe(true);
  });

  test('is still verified with another invariant that holds', () => {
    const counting = { name: 'counts', init: 0, observe: (count) => count + 1 };
    expect(sim.replay(scriptedSystem([], { monitors: [counting] }), recorded(scriptedSystem())).isVerified).toBe(true);
  });
});

describe('an action that no longer applies', () => {
  const run = recorded(greeting('hello'));
  const index = run.actions.findIndex(([, action]) => action.startsWith('deliver '));
  const [at, action] = run.actions[index];
  const detail = `actions[${index}] no longer applies: ${action}`;

  test('S57: is named in the result of replay, without a warning within one release', () => {
    expect(sim.replay(greeting('hi'), run)).toMatchObject({ mismatch: { index, action, detail }, isVerified: false });
    expect(warnings).toEqual([]);
  });

  test('S59: is an event at its place in the trace, and in full in the transcript', () => {
    const trace = sim.traceOf(greeting('hi'), run);
    const before = sim.traceOf(greeting('hi'), { options: run.options, actions: run.actions.slice(0, index) });
    expect(mismatches(trace)).toEqual([trace[before.length]]);
    expect(trace[before.length]).toMatchObject({ at, text: detail, clock: null });
    expect(sim.transcriptOf(greeting('hi'), run)).toContain(detail);
  });

  test.each([
    [{ release: '0.0.1' }, 'release 0.0.1'],
    [{ version: 1, release: undefined, effectsDigest: undefined }, 'release 0.11 or earlier'],
  ])('also causes a warning in a run with %j', (fields, release) => {
    sim.replay(greeting('hi'), { ...run, ...fields });
    expect(warnings).toEqual([expect.stringContaining(`with ${release}, and replays as another run: ${detail}.`)]);
  });

  test('can be traced to an upgrade in a generated test, which stores the release', () => {
    expect(sim.toTestSource(run, { from: './system.js' })).toContain(`    release: '${manifest.version}',\n`);
  });
});

describe('a replay in which every action applies', () => {
  const original = scriptedSystem();
  const answering = (value) => ({
    ...original,
    workload: { ...original.workload, outcome: () => ({ type: 'ok', value }) },
  });

  test.each([
    ['a further frame', greeting('hello')],
    ['a further event', adding({ type: 'event', event: { type: 'elected' } })],
    ['another response', answering(7)],
    ['a response that is not JSON', answering(7n)],
  ])('S58: has a mismatch after %s', (_what, changed) => {
    expect(sim.replay(changed, recorded(original))).toMatchObject({
      skipped: [],
      mismatch: { index: null, action: null, detail: expect.stringContaining('differ from the recording') },
      isVerified: false,
    });
  });

  test('has a mismatch after another write', () => {
    const writing = (text) => ({ ...scripted(), encodeRecords: () => [new TextEncoder().encode(text)] });
    const [before, after] = ['a', 'b'].map((text) =>
      scriptedSystem([{ type: 'persist', id: 0, writes: [] }], { protocol: writing(text) }),
    );
    expect(sim.replay(after, recorded(before))).toMatchObject({ skipped: [], mismatch: { index: null } });
  });

  test('has a mismatch if the same frame is sent at another time', async () => {
    const sender = (timer: number) => ({
      name: 'sender',
      nodes: ['n1', 'n2'],
      start({ id, clock, transport }) {
        for (const ms of id === 'n1' ? [1, 2] : []) {
          clock.setTimer(ms, () => ms === timer && transport.send('n2', Uint8Array.of(1)));
        }
        return {};
      },
    });
    const run = sim.runOf(sender(2), await sim.simulateService(sender(2), { ...QUIET, record: true }));
    expect(await sim.replayService(sender(1), run)).toMatchObject({ skipped: [], mismatch: { index: null } });
  });

  test('ends its trace with the mismatch', () => {
    expect(sim.traceOf(answering(7), recorded(original)).at(-1).type).toBe('mismatch');
  });
});

describe('a run of a service', () => {
  const service = ({ answer = 1, delayMs = 5, hasTimer = true } = {}) => ({
    name: 'constant',
    nodes: ['n1'],
    start({ clock }) {
      if (hasTimer) clock.sleep(delayMs).catch(() => undefined);
      return {};
    },
    workload: { next: () => 'get', describe: (f) => ({ f }), ask: () => ({ type: 'ok', value: answer }) },
  });
  const record = async () => sim.runOf(service(), await sim.simulateService(service(), { ...QUIET, record: true }));

  test('is verified if nothing has changed', async () => {
    const run = await record();
    expect(await sim.replayService(service(), run)).toMatchObject({ mismatch: null, isVerified: true });
    expect(mismatches(await sim.traceOfService(service(), run))).toEqual([]);
  });

  test.each([
    [{ hasTimer: false }, 'timeout n1'],
    [{ answer: 2 }, null],
    [{ delayMs: 50 }, null],
  ])('has a mismatch in its result and its trace after the change %j', async (change, action) => {
    const run = await record();
    const { mismatch } = await sim.replayService(service(change), run);
    expect(mismatch).toMatchObject({ action });
    expect(mismatches(await sim.traceOfService(service(change), run))).toMatchObject([{ text: mismatch.detail }]);
  });
});

describe('a frozen run', () => {
  // Release 0.11.10 wrote it, and then added the result of its `traceOf`.
  const version1 = sample('run-v1.json');

  test.each(['run-v1.json', 'run-v2.json'])('%s loads whole', (name) => {
    expect(sim.parseRun(sample(name))).toEqual(JSON.parse(sample(name)));
  });

  test('of version 1 replays to its stored trace, with a warning that this is not verified', () => {
    const run = sim.parseRun(version1);
    expect(sim.replay(randomPings, run)).toMatchObject({ skipped: [], mismatch: null, isVerified: false });
    expect(warnings).toEqual([expect.stringContaining('stored no digest')]);
    expect(sim.traceOf(randomPings, run)).toEqual(JSON.parse(version1).trace);
  });

  test('of version 2 has the digest that this release computes', () => {
    const run = sim.parseRun(sample('run-v2.json'));
    expect(sim.replay(randomPings, run).isVerified).toBe(true);
    expect(sim.replay(forgetfulPings, run).isVerified).toBe(false);
  });
});
