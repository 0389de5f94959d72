import { expect, test } from 'vitest';
import { DataSketchesHyperLogLog } from '../src/compat/datasketches/index.ts';
import { PostgresHyperLogLog } from '../src/compat/postgres/index.ts';
import { RedisHyperLogLog } from '../src/compat/redis/index.ts';
import { HyperLogLog, UltraLogLog } from '../src/index.ts';
import * as lean from '../src/lean.ts';

interface Sketch {
  add(key: string): unknown;
  toJSON(): object;
}

test.each<[{ fromJSON(json: never): Sketch }, Sketch]>([
  [HyperLogLog, HyperLogLog.create()],
  [UltraLogLog, UltraLogLog.create()],
  [RedisHyperLogLog, RedisHyperLogLog.create()],
  [PostgresHyperLogLog, PostgresHyperLogLog.create()],
  [DataSketchesHyperLogLog, DataSketchesHyperLogLog.create({ precision: 6, strings: 'utf16' })],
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

function leanSketch(count: number): lean.HyperLogLog {
  const sketch = lean.HyperLogLog.create({ precision: 10 });
  for (let i = 0; i < count; i++) sketch.add(i);
  return sketch;
}

test.each([
  ['empty', leanSketch(0)],
  ['exact', leanSketch(10)],
  ['sparse', leanSketch(60)],
  ['dense', leanSketch(2000)],
  ['merged', leanSketch(2000).merge(leanSketch(3000))],
])('the full class restores the JSON of a lean sketch that is %s', (_, sketch) => {
  const restored = HyperLogLog.fromJSON(parsed(sketch));
  expect(restored.representation).toBe(sketch.representation);
  expect(restored.estimate()).toBe(sketch.estimate());
  for (const each of [sketch, restored]) for (let i = 0; i < 500; i++) each.add(`b${i}`);
  expect(restored.estimate()).toBe(sketch.estimate());
});

test.each([
  [10, { version: 2 }],
  [10, { precision: 40 }],
  [10, { hash: 'md5' }],
  [10, { hashes: [1] }],
  [10, { hashes: [1, 2, 1, 2] }],
  [60, { tokens: [63] }],
  [60, { tokens: ['1'] }],
  [2000, { registers: [1] }],
  [2000, { registers: new Array(1024).fill(63) }],
  [2000, { martingale: -1 }],
  [2000, { martingale: '1' }],
])('the JSON of a lean sketch is rejected if a field is invalid (%#)', (count, change) => {
  expect(() => HyperLogLog.fromJSON({ ...parsed(leanSketch(count)), ...change })).toThrow(/must be|expected/);
});

// Users have stored these formats, so the samples must never change.
test.each([
  '{"kind":"dsys-hll","version":1,"bytes":"5HN5c2hsbAAAAAABHQAAAAEAAAAAAAAAAAEOAAKbn/MaoSpFeFtujKnxxE7S3ILi2XBmCZs="}',
  '{"kind":"dsys-lean-hll","version":1,"precision":14,"hash":"xxh64","hashes":[2844552795,3528377585,452173723,2017798817]}',
])('the frozen sample of JSON version 1 is restored (%#)', (text) => {
  const sketch = HyperLogLog.fromJSON(JSON.parse(text));
  expect(['a', 'b', 'c'].map((key) => sketch.addIfNew(key))).toEqual([false, false, true]);
});
