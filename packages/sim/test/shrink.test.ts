import { describe, expect, test } from 'vitest';
import {
  type Monitor,
  NO_FAULTS,
  parseAction,
  replay,
  type SimulationResult,
  type System,
  shrink,
  simulate,
} from '../src/index.ts';
import { replayActions } from '../src/runs/run.ts';
import { randomPings } from './pings.ts';
import { OPTIONS } from './systems/all.ts';
import { paxosWithoutPromise } from './systems/paxos.ts';
import { type Plain, type PlainWords, systemOf } from './systems/plain.ts';
import { twoPhaseForgetful } from './systems/two-phase.ts';

function failing(system: typeof paxosWithoutPromise): SimulationResult {
  for (let seed = 1; ; seed++) {
    const result = simulate(system, { ...OPTIONS, seed, record: true });
    if (result.violation !== null) return result;
  }
}

describe('a shrunk run', () => {
  const results = [paxosWithoutPromise, twoPhaseForgetful].map((system) => {
    const lengths: number[] = [];
    const found = failing(system);
    const run = shrink(system, found, { onProgress: ({ actions }) => lengths.push(actions) });
    return { system, found, run, lengths };
  });

  test('violates the same invariant, and never grows during shrinking', () => {
    for (const { found, run, lengths } of results) {
      expect(run.violation!.invariant).toBe(found.violation!.invariant);
      expect(run.seed).toBe(found.seed);
      expect(lengths).toEqual([...lengths].sort((a, b) => b - a));
      expect(run.actions.length).toBe(lengths.at(-1));
      expect(run.actions.length).toBeLessThan(found.actions.length);
    }
  });

  test('has no single removable action', () => {
    for (const { system, run } of results)
      for (const i of run.actions.keys()) {
        const without = run.actions.filter((_, at) => at !== i);
        expect(replay(system, { ...run, actions: without }).violation?.invariant, run.actions[i]![1]).not.toBe(
          run.violation!.invariant,
        );
      }
  });

  test('is a fixed point, and its last action causes the violation', () => {
    for (const { system, run } of results) {
      const actions = run.actions.map(([at, id]) => ({ at, action: parseAction(id) }));
      expect(shrink(system, { ...run, actions })).toEqual(run);
      expect(replay(system, { ...run, actions: run.actions.slice(0, -1) }).violation).toBeNull();
    }
  });

  test('still fails if the replay limit is low', () => {
    const { system, found } = results[0]!;
    for (const limits of [{ replays: 0 }, { replays: 5 }, { signal: AbortSignal.abort() }]) {
      const run = shrink(system, found, limits);
      expect(run.violation!.invariant).toBe(found.violation!.invariant);
    }
  });
});

test('simplifying a crash can make another action removable', () => {
  const hasty: Plain<number, never, string> = {
    name: 'hasty',
    nodes: ['n1'],
    begin: (_id, stored) => (stored as number | null) ?? 0,
    deadline: () => null,
    on(count, happening) {
      if (happening.type !== 'ask') return [count, []];
      return [
        count + 1,
        [
          { write: count + 1, after: [] },
          { answer: happening.ref, with: count + 1 },
        ],
      ];
    },
  };
  const onlyUp: Monitor<PlainWords, number> = {
    name: 'only up',
    init: 0,
    observe(last, event, report) {
      if (event.type !== 'heard' || event.event.type !== 'ok') return last;
      const count = event.event.value as number;
      if (count <= last) report.broken(`${count} after ${last}`);
      return count;
    },
  };
  const system = systemOf(hasty, { next: () => 'count', describe: (f) => ({ f }) }, [onlyUp]) as System<PlainWords>;
  const ask = 'ask n1 1 "count"';
  const actions = [ask, ask, 'crash n1 1', 'restart n1', ask].map((id) => ({ at: 0, action: parseAction(id) }));
  const run = shrink(system, { seed: null, options: { fused: false, clocks: {} }, actions });
  expect(run.actions.map(([, id]) => id)).toEqual([ask, 'crash n1 0', 'restart n1', ask]);
});

test('keeps the original invariant, even if another has a shorter run', { tags: 'extended' }, () => {
  const found = failing(twoPhaseForgetful);
  const noCrashBefore = (steps: number): System<PlainWords> => ({
    ...twoPhaseForgetful,
    monitors: [...twoPhaseForgetful.monitors!, crashNoSooner(steps)],
  });
  // The original run satisfies this invariant, but most shorter runs violate it.
  let steps = 0;
  while (replayActions(noCrashBefore(steps + 1), found.options, found.actions).violation?.invariant === SAME_END)
    steps++;
  expect(steps).toBeGreaterThan(3);
  const run = shrink(noCrashBefore(steps), found);
  expect(run.violation!.invariant).toBe(SAME_END);
  expect(run.actions.length).toBeLessThan(found.actions.length);
});

const SAME_END = 'a transaction has the same outcome on every node';

const crashNoSooner = (least: number): Monitor<PlainWords, number> => ({
  name: 'nobody crashes at once',
  init: 0,
  observe(steps, event, report) {
    if (event.type === 'crashed' && steps < least) report.broken('so soon');
    return event.type === 'stepped' ? steps + 1 : steps;
  },
});

describe('shrink rejects', () => {
  test('a run without a violation', { tags: 'extended' }, () => {
    const fine = simulate(randomPings, { seed: 1, operations: 5, profile: NO_FAULTS, record: true });
    expect(() => shrink(randomPings, fine)).toThrow(/violates no invariant.* `record: true`/);
  });

  test('a run that failed only the liveness check', () => {
    const never = { ...randomPings, checkAfterRecovery: () => 'dark' };
    const result = simulate(never, { seed: 6, operations: 5, profile: NO_FAULTS, record: true });
    expect(() => shrink(never, result)).toThrow(/failed checkAfterRecovery .* seed 6/);
  });
});
