/** A batch that examines no answer, or is aborted, does not pass. */
import { describe, expect, test } from 'vitest';
import {
  NO_FAULTS,
  type ServiceSystem,
  type SimulateSeedsOptions,
  simulate,
  simulateSeeds,
  simulateService,
  simulateServiceSeeds,
  summaryLines,
} from '../src/index.ts';
import { simMatchers } from '../src/vitest/index.ts';
import { randomPings } from './pings.ts';

const BRIEF: SimulateSeedsOptions = {
  seeds: 2,
  operations: 5,
  profile: NO_FAULTS,
  maxUs: 2_000_000,
  recoveryUs: 100_000,
  minimumActivity: { acknowledged: 1, faultKinds: 0 },
};

/** It acknowledges every write, and keeps none. */
const forgetful: ServiceSystem<object> = {
  name: 'forgetful',
  nodes: ['n1'],
  start: () => ({}),
  workload: { next: () => null, describe: () => ({ f: 'write' }), ask: () => ({ type: 'ok' }) },
};

const any = { name: 'any', init: 0, observe: () => 0 };
const judge = () => ({ verdict: 'ok' }) as const;
const { seeds: _, minimumActivity: __, ...ONE } = { ...BRIEF, seed: 1 };

describe.each([
  ['a service', forgetful, 'invariants', simulateServiceSeeds, simulateService],
  ['a protocol', { ...randomPings, monitors: [] }, 'monitors', simulateSeeds, simulate],
])('%s', (_kind, system, field, runBatch, runSeed) => {
  const checked = { ...system, [field]: [any] };

  test('proves nothing in a batch without a judge or an invariant', async () => {
    const result = await runBatch(system, BRIEF);
    expect(result.totals).toMatchObject({ outcome: 'nothing-proven', counted: 2, unchecked: 2 });
    expect(summaryLines(result.totals).at(-1)).toMatch(/no answer was checked.*judge/);
    expect(simMatchers.toPassSimulation(result).pass).toBe(false);
  });

  test.each([
    ['a judge', system, { judge }],
    ['an invariant', checked, {}],
    ['no history', system, { recordHistory: false }],
  ])('passes in a batch with %s', async (_what, each, options) => {
    const { totals } = await runBatch(each, { ...BRIEF, ...options });
    expect(totals.outcome).toBe('held');
    expect(summaryLines(totals).at(-1)).toBe('violations    none');
  });

  test('passes as a single result only if it has an invariant or no history', async () => {
    const { pass, message } = simMatchers.toPassSimulation(await runSeed(system, ONE));
    expect([pass, message()]).toEqual([false, expect.stringContaining('no answer was checked')]);
    expect(simMatchers.toPassSimulation(await runSeed(checked, ONE)).pass).toBe(true);
    expect(simMatchers.toPassSimulation(await runSeed(system, { ...ONE, recordHistory: false })).pass).toBe(true);
  });

  test('fails as a single result if none of its few calls succeeded', async () => {
    const result = await runSeed(checked, ONE);
    const history = result.history
      .slice(0, 10)
      .map((event) => (event.type === 'invoke' ? event : { ...event, type: 'info' }));
    const { pass, message } = simMatchers.toPassSimulation({ ...result, history });
    expect([pass, message()]).toEqual([false, expect.stringContaining('no call succeeded')]);
  });

  test.each([
    [1, 'nothing-proven', 'Inconclusive: the batch was aborted after 1 of 2 seeds.'],
    [2, 'held', 'violations    none'],
  ])('with an abort after %i of 2 seeds has the outcome %s', async (count, outcome, lastLine) => {
    const stop = new AbortController();
    const onProgress = ({ seeds }) => seeds === count && stop.abort();
    const result = await runBatch(checked, { ...BRIEF, signal: stop.signal, onProgress });
    expect(result).toMatchObject({ totals: { outcome, seeds: count }, failure: null });
    expect(summaryLines(result.totals).at(-1)).toBe(lastLine);
    expect(simMatchers.toPassSimulation(result).pass).toBe(outcome === 'held');
  });
});
