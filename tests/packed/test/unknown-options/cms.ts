import {
  ConservativeCountMin,
  CountMinSketch,
  CountMinTopK,
  DyadicCountMin,
  SpaceSaving,
  TopK,
  WindowedCountMin,
} from '@dsys/cms';
import { DataSketchesCountMin } from '@dsys/cms/datasketches';
import * as lean from '@dsys/cms/lean';
import { RedisBloomCountMin } from '@dsys/cms/redisbloom';
import type { Rows } from './rows.ts';

const shape = { width: 64, depth: 3 };
const error = { epsilon: 0.1, delta: 0.01 };
const windowed = () => WindowedCountMin.create({ ...shape, panes: 2 });

export const rows: Rows = {
  'ConservativeCountMin.forError': (unknown) => ConservativeCountMin.forError({ ...error, ...unknown }),
  'ConservativeCountMin.create': (unknown) => ConservativeCountMin.create({ ...shape, ...unknown }),
  'CountMinSketch.forError': (unknown) => CountMinSketch.forError({ ...error, ...unknown }),
  'CountMinSketch.create': (unknown) => CountMinSketch.create({ ...shape, ...unknown }),
  'CountMinTopK.forError': (unknown) => CountMinTopK.forError({ ...error, k: 3, ...unknown }),
  'CountMinTopK.create': (unknown) => CountMinTopK.create({ ...shape, k: 3, ...unknown }),
  'DyadicCountMin.forError': (unknown) => DyadicCountMin.forError({ ...error, bits: 8, ...unknown }),
  'DyadicCountMin.create': (unknown) => DyadicCountMin.create({ ...shape, bits: 8, ...unknown }),
  'WindowedCountMin.forError': (unknown) => WindowedCountMin.forError({ ...error, panes: 2, ...unknown }),
  'WindowedCountMin.create': (unknown) => WindowedCountMin.create({ ...shape, panes: 2, ...unknown }),
  'ConservativeCountMin.fromBytes': (unknown) =>
    ConservativeCountMin.fromBytes(ConservativeCountMin.create(shape).toBytes(), unknown),
  'CountMinSketch.fromBytes': (unknown) => CountMinSketch.fromBytes(CountMinSketch.create(shape).toBytes(), unknown),
  'CountMinSketch.merge': (unknown) => CountMinSketch.create(shape).merge(CountMinSketch.create(shape), unknown),
  'PlainCountMin.merge': (unknown) =>
    lean.CountMinSketch.create(shape).merge(lean.CountMinSketch.create(shape), unknown),
  'SpaceSaving.create': (unknown) => SpaceSaving.create({ capacity: 4, ...unknown }),
  'TopK.spaceSaving': (unknown) => TopK.spaceSaving({ capacity: 4, ...unknown }),
  'TopK.countMin': (unknown) => TopK.countMin({ ...error, k: 3, ...unknown }),
  'DyadicCountMin.heavyHitters': (unknown) =>
    DyadicCountMin.create({ ...shape, bits: 8 }).heavyHitters({ above: 1, ...unknown }),
  'WindowedCountMin.add': (unknown) => windowed().add('a', 1, unknown),
  'WindowedCountMin.addMany': (unknown) => windowed().addMany(['a'], unknown),
  'WindowedCountMin.estimate': (unknown) => windowed().estimate('a', unknown),
  'WindowedCountMin.count': (unknown) => windowed().count('a', unknown),
  '/lean CountMinSketch.forError': (unknown) => lean.CountMinSketch.forError({ ...error, ...unknown }),
  '/lean CountMinSketch.create': (unknown) => lean.CountMinSketch.create({ ...shape, ...unknown }),
  '/redisbloom RedisBloomCountMin.byDim': (unknown) => RedisBloomCountMin.byDim({ ...shape, ...unknown }),
  '/redisbloom RedisBloomCountMin.byProb': (unknown) =>
    RedisBloomCountMin.byProb({ error: 0.01, probability: 0.01, ...unknown }),
  '/redisbloom RedisBloomCountMin.merge': (unknown) =>
    RedisBloomCountMin.byDim(shape).merge(RedisBloomCountMin.byDim(shape), unknown),
  '/redisbloom RedisBloomCountMin.toDump': (unknown) => RedisBloomCountMin.byDim(shape).toDump(unknown),
  '/datasketches DataSketchesCountMin.create': (unknown) => DataSketchesCountMin.create({ ...shape, ...unknown }),
  '/datasketches DataSketchesCountMin.forError': (unknown) => DataSketchesCountMin.forError({ ...error, ...unknown }),
  '/datasketches DataSketchesCountMin.fromBytes': (unknown) =>
    DataSketchesCountMin.fromBytes(DataSketchesCountMin.create(shape).toBytes(), unknown),
};
