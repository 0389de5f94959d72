import { expect, test } from 'vitest';
import { DataSketchesHyperLogLog } from '../src/datasketches/index.js';
import { HyperLogLog, UltraLogLog } from '../src/index.js';
import * as lean from '../src/lean.js';
import { PostgresHyperLogLog } from '../src/postgres/index.js';
import { RedisHyperLogLog } from '../src/redis/index.js';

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

test('JSON.stringify throws for a lean sketch', () => {
  const sketch = lean.HyperLogLog.create();
  expect(() => JSON.stringify(sketch)).toThrow('cannot be serialized');
});
