/** Every class of ours that can be registered in `types`, with random calls of all methods that can change it. */
import {
  BinaryFuseFilter,
  BloomFilter,
  CountingBloomFilter,
  RotatingBloomFilter,
  ScalableBloomFilter,
} from '@dsys/bloom';
import { GuavaBloomFilter } from '@dsys/bloom/guava';
import * as cms from '@dsys/cms';
import { below, pick, type Random } from '@dsys/core';
import * as hll from '@dsys/hll';
import { PostgresHyperLogLog } from '@dsys/hll/postgres';
import { RedisHyperLogLog } from '@dsys/hll/redis';

/** `other` is a sketch that can be merged into the first, or the first itself. */
export type Call = (sketch, random: Random, other) => unknown;

export interface Kind {
  readonly type: { readonly name: string; fromBytes(bytes: Uint8Array): object };
  /** Returns an empty sketch. Sketches of the same `variant`, from 0 to 3, can be merged. */
  create(variant: number, random: Random): object;
  /** The first call adds one key, or changes the sketch in another simple way. */
  readonly writes: readonly Call[];
  readonly reads: readonly Call[];
}

/** Most keys repeat, which causes ties and successful removals. */
const number = (random: Random): number => below(random, pick(random, [8, 60, 60_000]));
const key = (random: Random): string => `key ${number(random)}`;
/** The longest batches make a savepoint switch from its log to a copy. */
const batchSize = (random: Random): number => (below(random, 25) === 0 ? 4500 : pick(random, [0, 3, 20, 70]));
const times = <T>(count: number, make: () => T): T[] => Array.from({ length: count }, make);
const keys = (random: Random): string[] => times(batchSize(random), () => key(random));

function packedKeys(random: Random) {
  const count = batchSize(random);
  const bytes = Uint8Array.from({ length: count }, () => number(random));
  return { bytes, offsets: Uint32Array.from({ length: count + 1 }, (_, i) => i) };
}

const flip = (array, random: Random): number => (array[below(random, array.length)] ^= 1);

function transfer({ message, transfer }): unknown {
  return structuredClone(message, { transfer }).kind;
}

const add: Call = (sketch, random) => sketch.add(key(random));
const addCount: Call = (sketch, random) => sketch.add(key(random), pick(random, [0, 1, 2, 7, 2 ** 31]));
const addEach: Call = (sketch, random) => keys(random).map((each) => sketch.add(each));
const addIfNew: Call = (sketch, random) => sketch.addIfNew(key(random));
const addMany: Call = (sketch, random) => sketch.addMany(keys(random));
const addPacked: Call = (sketch, random) => sketch.addMany(packedKeys(random));
const addUntilInvalid: Call = (sketch, random) => sketch.addMany([...keys(random), null]);
const remove: Call = (sketch, random) => sketch.remove(key(random));
const merge: Call = (sketch, _, other) => void sketch.merge(other);
const clear: Call = (sketch) => sketch.clear();
const decay: Call = (sketch, random) => sketch.decay(pick(random, [0.5, 0.9, 2]));
const addCounts: Call = (sketch, random) => {
  const batch = keys(random);
  return sketch.addMany(
    batch,
    batch.map(() => below(random, 3)),
  );
};
const transferCounters: Call = (sketch) => transfer(cms.toTransferable(sketch));
const transferRegisters: Call = (sketch) => transfer(hll.toTransferable(sketch));
const advanceTo: Call = (sketch, random) => sketch.advanceTo((sketch.newest ?? 0) + below(random, 5));
const followClock: Call = (sketch, random) => sketch.followClock(below(random, 8));

const ADDS = [add, add, addEach, addMany, addPacked, addUntilInvalid];

const has: Call = (sketch, random) => sketch.has(key(random));
const count: Call = (sketch, random) => sketch.count(key(random));
const bounds: Call = (sketch) => [sketch.bounds(), sketch.representation, sketch.precision];
const top: Call = (sketch) => sketch.top();

const layoutOf = (variant: number) => (variant % 2 === 0 ? 'classic' : 'split-block');
const shapeOf = (variant: number) => ({ width: 16, depth: 3, counterBits: variant % 2 === 0 ? 32 : 53 }) as const;

export const KINDS: readonly Kind[] = [
  {
    type: BloomFilter,
    create: (variant) => BloomFilter.forItems({ expected: 2000, falsePositiveRate: 0.01, layout: layoutOf(variant) }),
    writes: [
      ...ADDS,
      addIfNew,
      merge,
      clear,
      (filter, _, other) => void filter.intersect(other),
      (filter, random) => flip(filter.words, random),
      (filter, random) => flip(filter.toParts().words, random),
    ],
    reads: [has, (filter) => filter.words[0], (filter) => filter.toParts().words[1]],
  },
  {
    type: CountingBloomFilter,
    create: (variant) =>
      CountingBloomFilter.create({ counterCount: 2048, hashCount: 3, counterBits: variant % 2 === 0 ? 4 : 8 }),
    writes: [
      ...ADDS,
      remove,
      merge,
      clear,
      (filter, random) => filter.removeMany(keys(random)),
      (filter, random) => flip(filter.counters, random),
      (filter, random) => flip(filter.toParts().counters, random),
    ],
    reads: [has, (filter) => filter.counters[0], (filter) => filter.toParts().counters[1]],
  },
  {
    type: RotatingBloomFilter,
    create: (variant) =>
      RotatingBloomFilter.forItems({
        expected: 500,
        falsePositiveRate: 0.01,
        generations: 3,
        layout: layoutOf(variant),
      }),
    writes: [
      ...ADDS,
      addIfNew,
      merge,
      clear,
      advanceTo,
      followClock,
      (filter) => filter.rotate(),
      (filter, random) => flip(filter.toParts().generations.at(-1).words, random),
    ],
    reads: [has, (filter) => filter.toParts().generations[0].words[0]],
  },
  {
    type: ScalableBloomFilter,
    create: () => ScalableBloomFilter.create({ falsePositiveRate: 0.01, initialCapacity: 16 }),
    writes: [...ADDS, addIfNew, clear, (filter, random) => flip(filter.toParts().layers.at(-1).filter.words, random)],
    reads: [has, (filter) => [filter.count, filter.toParts().layers[0].filter.words[0]]],
  },
  {
    type: BinaryFuseFilter,
    create: (variant) => BinaryFuseFilter.build(['key 1', 'key 2'], { fingerprintBits: variant % 2 === 0 ? 8 : 16 }),
    writes: [(filter, random) => flip(filter.toParts().fingerprints, random)],
    reads: [has, (filter) => filter.toParts().fingerprints[0]],
  },
  {
    type: GuavaBloomFilter,
    create: () => GuavaBloomFilter.create({ expectedInsertions: 2000 }),
    writes: [add, addEach, merge, (filter, random) => flip(filter.words, random)],
    reads: [has, (filter) => filter.words[0]],
  },
  {
    type: cms.CountMinSketch,
    create: (variant) => cms.CountMinSketch.create(shapeOf(variant)),
    writes: [
      ...ADDS,
      addCount,
      addCounts,
      remove,
      merge,
      decay,
      clear,
      transferCounters,
      (sketch, _, other) => void sketch.merge(other, { weight: -1 }),
    ],
    reads: [count],
  },
  {
    type: cms.ConservativeCountMin,
    create: (variant) => cms.ConservativeCountMin.create(shapeOf(variant)),
    writes: [
      ...ADDS,
      addCount,
      addCounts,
      decay,
      clear,
      transferCounters,
      (sketch, _, other) => void sketch.mergeUpperBounds(other),
    ],
    reads: [count],
  },
  {
    type: cms.WindowedCountMin,
    create: (variant) => cms.WindowedCountMin.create({ ...shapeOf(variant), panes: 3 }),
    writes: [
      ...ADDS,
      addCount,
      merge,
      clear,
      advanceTo,
      followClock,
      transferCounters,
      (sketch, random) => sketch.add(key(random), 1, { pane: sketch.newest - 1 }),
      (sketch, random) => sketch.addMany(keys(random), { pane: sketch.newest - 2 }),
    ],
    reads: [count],
  },
  {
    type: cms.DyadicCountMin,
    create: (variant) => cms.DyadicCountMin.create({ ...shapeOf(variant), bits: 7 }),
    writes: [
      (sketch, random) => sketch.add(number(random) % 128),
      (sketch, random) => sketch.add(number(random), 2 ** 31),
      (sketch, random) => sketch.addMany(times(batchSize(random) % 1000, () => number(random) % 128)),
      (sketch, random) => sketch.remove(number(random)),
      merge,
      clear,
      transferCounters,
    ],
    reads: [(sketch) => sketch.quantile(0.5)],
  },
  {
    type: cms.SpaceSaving,
    create: (variant) => cms.SpaceSaving.create({ capacity: [1, 5, 40, 100][variant] }),
    writes: [...ADDS, addCount, merge, clear],
    reads: [count, top, (list) => list.maxError],
  },
  {
    type: cms.CountMinTopK,
    create: (variant) => cms.CountMinTopK.create({ ...shapeOf(variant), k: [1, 5, 40, 100][variant] }),
    writes: [...ADDS, addCount, merge, clear],
    reads: [count, top],
  },
  ...[hll.HyperLogLog, hll.UltraLogLog].map((type) => ({
    type,
    create: (variant: number, random: Random) =>
      type.create({ precision: pick(random, [4, 5, 8, 11, 11]), hash: variant === 3 ? 'other' : 'xxh64' }),
    writes: [
      ...ADDS,
      addIfNew,
      merge,
      clear,
      transferRegisters,
      (sketch, random) => times(batchSize(random), () => sketch.addHash(number(random), below(random, 2 ** 32))),
    ] satisfies Call[],
    reads: [bounds],
  })),
  {
    type: RedisHyperLogLog,
    create: () => RedisHyperLogLog.create(),
    writes: [...ADDS, merge, clear],
    reads: [bounds],
  },
  {
    type: PostgresHyperLogLog,
    create: (variant) => PostgresHyperLogLog.create({ precision: 8, explicitThreshold: [0, 4, 'auto', 128][variant] }),
    writes: [...ADDS, merge, clear],
    reads: [bounds],
  },
];
