/** Calls that users of other count-min packages try first, in JavaScript, where no compiler corrects them. */
import { deepStrictEqual } from 'node:assert';
import { inspect } from 'node:util';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';

const ERROR = { epsilon: 0.01, delta: 0.01 };
const SHAPE = { width: 272, depth: 5 };

let cms: Record<string, unknown>;
let warnings: string[];

// A warning is printed once per process, so each test loads its own copy of the modules.
beforeEach(async () => {
  vi.resetModules();
  cms = {
    ...(await import('../src/index.js')),
    ...(await import('../src/compat/redisbloom/index.js')),
    ...(await import('../src/compat/datasketches/index.js')),
    Lean: (await import('../src/lean.js')).CountMinSketch,
  };
  warnings = [];
  vi.spyOn(console, 'warn').mockImplementation((message) => warnings.push(message));
});
afterEach(() => vi.restoreAllMocks());

const SKETCHES = {
  CountMinSketch: (error) => cms.CountMinSketch.forError(error),
  'the lean CountMinSketch': (error) => cms.Lean.forError(error),
  ConservativeCountMin: (error) => cms.ConservativeCountMin.forError(error),
  WindowedCountMin: (error) => cms.WindowedCountMin.forError({ ...error, panes: 3 }),
  DyadicCountMin: (error) => cms.DyadicCountMin.forError({ ...error, bits: 8 }),
  CountMinTopK: (error) => cms.CountMinTopK.forError({ ...error, k: 1 }),
  DataSketchesCountMin: (error) => cms.DataSketchesCountMin.forError({ ...error, rows: 'java' }),
  RedisBloomCountMin: ({ epsilon, delta }) => cms.RedisBloomCountMin.byProb({ error: epsilon, probability: delta }),
};

describe.each(Object.entries({ ...SKETCHES, SpaceSaving: () => cms.TopK.spaceSaving({ capacity: 2 }) }))(
  '%s',
  (name, create) => {
    const [hot, rare, absent] = name === 'DyadicCountMin' ? [1, 2, 3] : ['hot', 'rare', 'absent'];
    function filled() {
      const sketch = create(ERROR);
      sketch.add(hot, 500);
      sketch.add(rare, 7);
      return sketch;
    }

    test('estimate returns the estimate of count as a number', () => {
      const sketch = filled();
      expect([sketch.estimate(hot), sketch.estimate(rare)]).toEqual([500, 7]);
      expect(sketch.estimate(absent)).toBe(sketch.count(absent).estimate);
    });

    test('the result of count compares as its estimate', () => {
      const sketch = filled();
      expect([sketch.count(hot) > 100, sketch.count(rare) > 100, sketch.count(hot) + 1]).toEqual([true, false, 501]);
    });

    test('the result of count equals a plain object, and serializes like one', () => {
      const count = filled().count(hot);
      const plain = { estimate: 500, lower: count.lower, upper: 500 };
      expect(count).toStrictEqual(plain);
      deepStrictEqual(count, plain);
      deepStrictEqual(structuredClone(count), plain);
      expect([JSON.stringify(count), inspect(count)]).toEqual([JSON.stringify(plain), inspect(plain)]);
    });
  },
);

test('the results of range and rank compare as their estimates', () => {
  const sketch = SKETCHES.DyadicCountMin(ERROR);
  sketch.addMany([1, 5, 9]);
  expect([+sketch.range(2, 9), +sketch.rank(1)]).toEqual([2, 1]);
});

test('a window estimates only the last panes if asked to', () => {
  const window = SKETCHES.WindowedCountMin(ERROR);
  window.add('a', 5);
  window.followClock(1);
  window.add('a', 2);
  expect([window.estimate('a'), window.estimate('a', { last: 1 })]).toEqual([7, 2]);
});

test.each(Object.entries(SKETCHES))('%s warns once if delta is above 0.5, and keeps its one row', (name, create) => {
  create({ epsilon: 0.01, delta: 0.5 });
  expect(warnings).toEqual([]);

  const deltas = [0.999, 0.99].map((delta) => create({ epsilon: 0.01, delta }).delta);
  expect(deltas).toEqual(Array(2).fill(create({ epsilon: 0.01, delta: 0.5 }).delta));
  const option = name === 'RedisBloomCountMin' ? 'probability' : 'delta';
  expect(warnings).toEqual([expect.stringContaining(`For a confidence of 0.999, pass ${option}: 0.001.`)]);
});

test('errorAt warns if delta is above 0.5', () => {
  SKETCHES.CountMinSketch(ERROR).errorAt({ delta: 0.95 });
  expect(warnings).toEqual([expect.stringContaining('pass delta: 0.05.')]);
});

test.each([
  ['CountMinSketch', {}],
  ['ConservativeCountMin', {}],
  ['WindowedCountMin', { panes: 2 }],
  ['CountMinTopK', { k: 2 }],
])('%s takes either kind of sizing options, but not both', (name, more) => {
  const expected = cms[name].create({ ...SHAPE, ...more }).toBytes();
  expect(cms[name].create({ ...ERROR, ...more }).toBytes()).toEqual(expected);
  expect(cms[name].forError({ ...SHAPE, ...more }).toBytes()).toEqual(expected);
  expect(() => cms[name].create({ ...ERROR, width: 9, ...more })).toThrow('unknown option "width"');
});
