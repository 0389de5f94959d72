import { quorumStore, raftStore } from '@dsys/examples/testing/classify/stores.js';
import { classify, runStoreScenario } from '@dsys/theorems';
import { expect, test } from 'vitest';
import { codeFor } from '../demos/pacelc/code.ts';
import { pacelcDemo, rules } from '../demos/pacelc/demo.ts';
import { labelOf, ORDER, requestMs, type State, statisticsOf } from '../demos/pacelc/state.ts';

const { step, narrate, goals, start, defaults } = pacelcDemo;

test('Play measures every setting, and waiting for more replicas gives fewer stale reads', () => {
  let state: State = start(defaults);
  for (let action = rules.next(state); action !== null; action = rules.next(state)) state = step(state, action);
  const { points } = state;
  expect(ORDER.map((setting) => points[setting]!.letters)).toEqual([
    ...['PA/EL', 'P–/EL', 'P–/EL', 'P–/EL', 'P–/EL', 'PC/EC', 'PC/EC'],
  ]);
  expect(points['1-1']).toMatchObject({ readMs: 0, old: 1 });
  expect(points['1-2']!.old).toBeGreaterThan(0);
  for (const setting of ['1-3', '2-2', 'linearizable', 'raft'] as const) expect(points[setting]!.old, setting).toBe(0);
  const labels = ORDER.map((setting) => Object.values(labelOf(points[setting]!, state)).join(' ').trim());
  expect(labels).toEqual([
    'PA/EL',
    'P–/EL reads only',
    'P–/EL reads only',
    'P–/EL writes only',
    'P–/EL but slow',
    'PC/EC',
    'PC/EC',
  ]);
  // The points of a row don't hide each other.
  const times = ORDER.map((setting) => requestMs(points[setting]!));
  expect(times).toEqual([...times].sort((a, b) => a - b));
  expect(Math.max(...times)).toBeLessThan(8 * defaults.delayMs);
});

test('a read counts as old when it misses the write right before it', () => {
  const request = (f: 'read' | 'write', value: number, tookMs: number) =>
    ({ f, value, tookMs, node: 'n1', outcome: 'answered', fromMs: 0 }) as const;
  const requests = [request('write', 1, 10), request('read', 1, 2), request('write', 2, 30), request('read', 1, 4)];
  expect(statisticsOf(requests)).toEqual({ readMs: 3, writeMs: 20, old: 0.5 });
});

test('each solution reaches its goal on its last step and reports the measurements', () => {
  const said = goals.map(({ id, solution, reachedBy }) => {
    const { options, actions } = solution!();
    let state = start(pacelcDemo.readOptions(options));
    let sentence = '';
    const reached = actions.map((action) => {
      const before = state;
      state = step(state, action);
      sentence = narrate(before, action, state);
      return reachedBy(before, action, state);
    });
    expect(reached.indexOf(true), id).toBe(actions.length - 1);
    return sentence;
  });
  expect(said[0]).toMatch(/^R = 1, W = 3: reads take 0 ms, writes \d+ ms\. No read is stale\.$/);
  expect(said[1]).toContain('reads come 500 ms after writes. The fastest setting without stale reads: R = 1, W = 1.');
});

test('the code that is shown runs, and finds what the table has', () => {
  const state = ['1-1', '1-2', 'raft'].reduce(
    (before, setting) => step(before, pacelcDemo.readAction({ type: 'measure', setting })),
    start(defaults),
  );
  const printed: string[] = [];
  const program = codeFor(state).replace(/^import.*$/gm, '');
  const console = { log: (...words: unknown[]) => printed.push(words.join(' ')) };
  const names = ['classify', 'runStoreScenario', 'quorumStore', 'raftStore', 'console'];
  new Function(...names, program)(classify, runStoreScenario, quorumStore, raftStore, console);
  const { points } = state;
  expect(printed).toEqual(
    [points['1-1']!, points['1-2']!, points.raft!].map(
      ({ letters, old }) => `${letters} ${Math.round(60 * old)} of 60 reads are stale`,
    ),
  );
});

test('a link that holds anything else is refused', () => {
  for (const action of [
    null,
    { type: 'measure', setting: '4-4' },
    { type: 'network', delayMs: 0, afterMs: 0 },
    { type: 'x' },
  ])
    expect(() => pacelcDemo.readAction(action)).toThrow(RangeError);
});
