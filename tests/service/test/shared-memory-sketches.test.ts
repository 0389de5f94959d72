/** Savepoints of sketches in a `SharedArrayBuffer`, against a twin in private memory. */
import {
  BinaryFuseFilter,
  BloomFilter,
  CountingBloomFilter,
  RotatingBloomFilter,
  ScalableBloomFilter,
} from '@dsys/bloom';
import { GuavaBloomFilter } from '@dsys/bloom/guava';
import * as cms from '@dsys/cms';
import * as hll from '@dsys/hll';
import { describe, expect, test } from 'vitest';

const keys = (from: number, count: number): string[] => Array.from({ length: count }, (_, i) => `key ${from + i}`);
const hex = (array): string => Buffer.from(array.buffer, array.byteOffset, array.byteLength).toString('hex');

/** Copies plain data, with each typed array in a new buffer of the given class. `arrays` receives those. */
function copyInto(Memory, value, arrays) {
  if (ArrayBuffer.isView(value)) {
    const copy = new value.constructor(new Memory(value.byteLength));
    copy.set(value);
    arrays.push(copy);
    return copy;
  }
  if (Array.isArray(value)) return value.map((each) => copyInto(Memory, each, arrays));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, copyInto(Memory, each, arrays)]));
}

const fromParts = (sketch, copy) => new sketch.constructor(copy(sketch.toParts?.() ?? structuredClone(sketch)));
const fromView = (sketch, copy) => sketch.constructor.fromBytes(copy(sketch.toBytes()), { view: true });
const fromMessage = (module) => (sketch, copy) => module.fromTransferable(copy(module.toTransferable(sketch).message));

const addFew = (sketch) => keys(1000, 20).map((key) => sketch.add(key));
// So many keys make a savepoint switch from its log to a copy.
const addEach = (sketch) => keys(2000, 5000).map((key) => sketch.add(key));
const addMany = (sketch) => sketch.addMany(keys(2000, 5000));
const merge = (sketch) => sketch.merge(addedTo(sketch.constructor.fromBytes(sketch.toBytes()), keys(9000, 500)));
const clear = (sketch) => sketch.clear();
const decay = (sketch) => sketch.decay(0.5);
const rotate = (filter) => filter.rotate();
const readParts = (filter) => filter.toParts();
const flip = (part: string) => (filter) => ((filter.toParts?.() ?? filter)[part][0] ^= 1);

function addedTo(sketch, batch: string[]) {
  for (const key of batch) sketch.add(key);
  return sketch;
}

const filled = (create) => () => addedTo(create(), keys(0, 500));
const RATE = { expected: 10_000, falsePositiveRate: 0.01 };
const SHAPE = { width: 64, depth: 3 };
const ADDS = [addFew, addEach, addMany];

describe.each([
  ['BloomFilter', filled(() => BloomFilter.forItems(RATE)), fromParts, [...ADDS, merge, clear, flip('words')]],
  ['a view of a BloomFilter', filled(() => BloomFilter.forItems(RATE)), fromView, [addMany, readParts]],
  [
    'CountingBloomFilter',
    filled(() => CountingBloomFilter.forItems(RATE)),
    fromParts,
    [...ADDS, merge, clear, readParts, flip('counters')],
  ],
  ['RotatingBloomFilter', filled(() => RotatingBloomFilter.forItems(RATE)), fromParts, [...ADDS, merge, clear, rotate]],
  [
    'ScalableBloomFilter',
    filled(() => ScalableBloomFilter.create({ falsePositiveRate: 0.01, initialCapacity: 10_000 })),
    fromParts,
    [...ADDS, readParts],
  ],
  ['BinaryFuseFilter', () => BinaryFuseFilter.build(keys(0, 50)), fromParts, [readParts, flip('fingerprints')]],
  [
    'GuavaBloomFilter',
    filled(() => GuavaBloomFilter.create({ expectedInsertions: 10_000 })),
    fromParts,
    [addFew, addEach, merge, flip('words')],
  ],
  ['CountMinSketch', filled(() => cms.CountMinSketch.create(SHAPE)), fromView, [...ADDS, merge, clear, decay]],
  ['ConservativeCountMin', filled(() => cms.ConservativeCountMin.create(SHAPE)), fromView, [...ADDS, clear, decay]],
  ['WindowedCountMin', filled(() => cms.WindowedCountMin.create({ ...SHAPE, panes: 2 })), fromMessage(cms), ADDS],
  ['HyperLogLog', filled(() => hll.HyperLogLog.create({ precision: 10 })), fromMessage(hll), [...ADDS, merge]],
  ['UltraLogLog', filled(() => hll.UltraLogLog.create({ precision: 10 })), fromMessage(hll), [...ADDS, merge]],
])('%s in shared memory', (_, create, restore, calls) => {
  function open(Memory) {
    const arrays = [];
    const sketch = restore(create(), (data) => copyInto(Memory, data, arrays));
    return { sketch, memory: () => arrays.map(hex) };
  }

  test.each(calls.map((call, i) => [i, call]))(
    'keeps its memory through a rollback and a commit of call %i',
    (_, call) => {
      const shared = open(SharedArrayBuffer);
      const twin = open(ArrayBuffer);
      const before = twin.memory();

      // A small write comes first, so that the rollback has both a log and a copy to undo.
      const failed = shared.sketch.beginSavepoint();
      shared.sketch.add?.('uncommitted');
      call(shared.sketch);
      failed.rollBack();
      expect(shared.memory()).toEqual(before);

      const savepoint = shared.sketch.beginSavepoint();
      call(shared.sketch);
      call(twin.sketch);
      expect(hex(shared.sketch.toBytes())).toBe(hex(twin.sketch.toBytes()));
      expect(shared.memory()).toEqual(twin.memory());

      const unshared = open(ArrayBuffer).sketch;
      const unsharedSavepoint = unshared.beginSavepoint();
      call(unshared);
      expect(savepoint.changes()).toEqual(unsharedSavepoint.changes());
      savepoint.commit();

      for (const { sketch } of [shared, twin]) sketch.add?.('later');
      expect(hex(shared.sketch.toBytes())).toBe(hex(twin.sketch.toBytes()));
      expect(shared.memory()).toEqual(twin.memory());
    },
  );
});
