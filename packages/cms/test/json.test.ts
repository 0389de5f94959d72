import { expect, test } from 'vitest';
import { DataSketchesCountMin } from '../src/datasketches/index.js';
import { ConservativeCountMin, CountMinSketch, TopK } from '../src/index.js';
import { RedisBloomCountMin } from '../src/redisbloom/index.js';

interface Sketch {
  add(key: string): unknown;
  toJSON(): object;
}

test.each<[{ fromJSON(json: never): Sketch }, Sketch]>([
  [CountMinSketch, CountMinSketch.create({ width: 50, depth: 2 })],
  [ConservativeCountMin, ConservativeCountMin.create({ width: 50, depth: 2 })],
  [TopK, TopK.spaceSaving({ capacity: 1000 })],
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
