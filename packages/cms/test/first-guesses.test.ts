/** Calls that users of other count-min packages try first, in JavaScript, where no compiler corrects them. */
import { deepStrictEqual } from 'node:assert';
import { inspect } from 'node:util';
import { describe, expect, test } from 'vitest';
import * as dataSketches from '../src/compat/datasketches/index.ts';
import * as redisBloom from '../src/compat/redisbloom/index.ts';
import * as main from '../src/index.ts';
import { CountMinSketch as Lean } from '../src/lean.ts';

const ERROR = { epsilon: 0.01, delta: 0.01 };
const SHAPE = { width: 272, depth: 5 };

const cms = { ...main, ...redisBloom, ...dataSketches, Lean };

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

test.each(Object.entries(SKETCHES))('%s refuses a confidence as delta', (name, create) => {
  const option = name === 'RedisBloomCountMin' ? 'probability' : 'delta';
  expect(create({ epsilon: 0.01, delta: 0.5 }).delta).toBeLessThanOrEqual(0.5);
  expect(() => create({ epsilon: 0.01, delta: 0.999 })).toThrow(
    expect.objectContaining({ option, message: expect.stringContaining('for a confidence of 0.999, pass 0.001') }),
  );
});

test('errorAt refuses a confidence as delta', () => {
  expect(() => SKETCHES.CountMinSketch(ERROR).errorAt({ delta: 0.95 })).toThrow('pass 0.05');
});

describe('merging a window whose clock is ahead', () => {
  function windowAt(pane, count) {
    const window = cms.WindowedCountMin.create({ ...SHAPE, panes: 5 });
    window.followClock(pane);
    if (count > 0) window.add('a', count);
    return window;
  }

  test('keeps the counts that are still in the window', () => {
    expect(windowAt(100, 50).merge(windowAt(104, 1)).estimate('a')).toBe(51);
  });

  test('throws and changes nothing if it would discard all counts', () => {
    const window = windowAt(100, 50);
    expect(() => window.merge(windowAt(105, 1))).toThrow(expect.objectContaining({ code: 'outside-window' }));
    expect(window.toBytes()).toEqual(windowAt(100, 50).toBytes());
  });

  test('advances an empty window', () => {
    expect(windowAt(100, 0).merge(windowAt(160, 1)).estimate('a')).toBe(1);
  });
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
