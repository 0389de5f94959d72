import { expect, test } from 'vitest';
import { DataSketchesCountMin } from '../src/compat/datasketches/index.ts';
import { RedisBloomCountMin } from '../src/compat/redisbloom/index.ts';
import { ConservativeCountMin, CountMinSketch, DyadicCountMin, TopK, WindowedCountMin } from '../src/index.ts';
import { CountMinSketch as LeanCountMin } from '../src/lean.ts';

interface Sketch {
  add(key: string): unknown;
  toJSON(): object;
}

test.each<[{ fromJSON(json: never): Sketch }, Sketch]>([
  [CountMinSketch, CountMinSketch.create({ width: 50, depth: 2 })],
  [ConservativeCountMin, ConservativeCountMin.create({ width: 50, depth: 2 })],
  [TopK, TopK.spaceSaving({ capacity: 1000 })],
  [TopK, TopK.countMin({ k: 10, width: 50, depth: 2 })],
  [WindowedCountMin, WindowedCountMin.create({ width: 50, depth: 2, panes: 3 })],
  [RedisBloomCountMin, RedisBloomCountMin.byDim({ width: 50, depth: 2 })],
  [DataSketchesCountMin, DataSketchesCountMin.create({ width: 50, depth: 2, seed: 7n, rows: [3n, 4n] })],
])('a sketch restored from JSON continues like the original, and invalid JSON is rejected (%#)', (type, sketch) => {
  const empty = JSON.stringify(sketch);
  for (let i = 0; i < 500; i++) sketch.add(`a${i}`);
  expect(JSON.stringify(sketch)).not.toBe(empty);
  const json = JSON.parse(JSON.stringify(sketch));
  const restored = type.fromJSON(json as never);
  for (const each of [sketch, restored]) for (let i = 0; i < 50; i++) each.add(`b${i}`);
  expect(restored.toJSON()).toEqual(sketch.toJSON());
  for (const change of [{ kind: 'x' }, { version: 2 }, { bytes: 7 }, { bytes: '!!!!' }, { bytes: 'AAAA' }])
    expect(() => type.fromJSON({ ...json, ...change } as never)).toThrow(/must be|expected/);
});

const parsed = (value: object) => JSON.parse(JSON.stringify(value));

test('a dyadic sketch is restored from JSON', () => {
  const sketch = DyadicCountMin.create({ bits: 12, width: 50, depth: 2 });
  for (let i = 0; i < 500; i++) sketch.add(7 * i);
  const restored = DyadicCountMin.fromJSON(parsed(sketch));
  expect(restored.total).toBe(500);
  expect(restored.toBytes()).toEqual(sketch.toBytes());
});

test('a window restored from JSON drops a count at the same pane as the original', () => {
  const window = WindowedCountMin.create({ width: 50, depth: 2, panes: 3 });
  window.advanceTo(10);
  window.add('old');
  window.advanceTo(11);
  const restored = WindowedCountMin.fromJSON(parsed(window));
  restored.advanceTo(12);
  expect(restored.count('old').estimate).toBe(1);
  restored.advanceTo(13);
  expect(restored.count('old').estimate).toBe(0);
});

test.each([2 ** 17, 2 ** 17 + 1])('an empty DataSketches sketch with %i counters is restored from JSON', (width) => {
  const restored = DataSketchesCountMin.fromJSON(parsed(DataSketchesCountMin.create({ width, depth: 1 })));
  expect([restored.width, restored.total]).toEqual([width, 0]);
});

test('the JSON of a large empty DataSketches sketch omits its counters, and JSON that has them is restored', () => {
  const sketch = DataSketchesCountMin.create({ width: 2 ** 17 + 1, depth: 1 });
  const json = sketch.toJSON();
  const header = Buffer.from(json.bytes, 'base64');
  expect(header).toHaveLength(16);

  // Releases up to 0.13.0 wrote no flag for an empty sketch, a total of 0, and all counters.
  const stored = Buffer.concat([header.fill(0, 3, 4)], 24 + 8 * sketch.width);
  expect(DataSketchesCountMin.fromJSON({ ...json, bytes: stored.toString('base64') }).toJSON()).toEqual(json);
});

// Users have stored this format, so the sample must never change.
test('the frozen sample of JSON version 1 is restored', () => {
  const text =
    '{"kind":"dsys-cms","version":1,"bytes":"5HN5c2NtcwAAAAABSAAAAAEAAAAAAAAAAAEABAAAAAAEAAAAAgAAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAgAAAAAAAAAAAAAAAQAAAAAAAAABAAAAAAAAAP5yrxyFbh8g"}';
  const sketch = CountMinSketch.fromJSON(JSON.parse(text));
  expect([sketch.total, sketch.count('a').estimate, sketch.count('b').estimate]).toEqual([2, 1, 1]);
});

test('the full class restores the JSON of a lean sketch, and rejects inconsistent fields', () => {
  const [lean, full] = [LeanCountMin, CountMinSketch].map((type) => type.create({ width: 50, depth: 2 }));
  expect(CountMinSketch.fromJSON(parsed(lean)).total).toBe(0);
  for (const sketch of [lean, full]) for (let i = 0; i < 500; i++) sketch.add(`a${i}`);
  const json = parsed(lean);
  expect(CountMinSketch.fromJSON(json).toBytes()).toEqual(full.toBytes());
  const changes = [{ width: 2 ** 30 }, { total: 499 }, { total: '500' }, { rounding: -1 }, { counterBits: 7 }];
  for (const change of changes)
    expect(() => CountMinSketch.fromJSON({ ...json, ...change })).toThrow(/must be|expected/);
});

test('version 1 of the lean format stays readable', () => {
  const shape = { width: 2, depth: 1, counterBits: 32 };
  const json = { kind: 'dsys-lean-cms', version: 1, ...shape, total: 3, rounding: 0, counters: [1, 2] };
  expect(CountMinSketch.fromJSON(json)).toMatchObject({ ...shape, total: 3 });
});
