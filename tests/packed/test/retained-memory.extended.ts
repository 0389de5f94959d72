/** A structure must not keep alive the large strings and buffers from which its inputs were cut. */
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { BinaryFuseFilter } from '@dsys/bloom';
import { Maglev, Rendezvous, Ring } from '@dsys/hashring';
import { MemoryDisk } from '@dsys/wal';
import { describe, expect, test } from 'vitest';
import { PLACEMENTS, SKETCHES } from './structures.ts';

// A background compilation holds the variables of its closure, for a time that depends on the machine's load.
setFlagsFromString('--no-turbofan --no-maglev');
setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc');

const PAGES = 1_000;
const PAGE_BYTES = 30_000;
/** A tenth of all pages. Deferred hashing may hold 31 of them. */
const MAX_BYTES = 3_000_000;

/** Keys have 8 to 47 characters, because engines represent short and long substrings differently. */
const keyLength = (i: number): number => 8 + (i % 40);
const page = (i: number): Buffer => Buffer.alloc(PAGE_BYTES, `/${i}`);
const substring = (i: number): string => page(i).toString('latin1').slice(0, keyLength(i));
const view = (i: number): Uint8Array => page(i).subarray(0, keyLength(i));
const keysOf = <K>(cut: (i: number) => K): K[] => Array.from({ length: PAGES }, (_, i) => cut(i));

function usedBytes(): number {
  // The second collection waits until the first one's buffers have been freed.
  collectGarbage();
  collectGarbage();
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

/** Holds the measured value during a collection. */
const alive = new Set<unknown>();

/** Measures at once, before any microtask runs, unless `build` is asynchronous. */
async function retainedBy(build: () => unknown): Promise<number> {
  SKETCHES.HyperLogLog().add('flushes the keys that an earlier test deferred');
  await setImmediate();
  const before = usedBytes();
  const value = build();
  alive.add(value instanceof Promise ? await value : value);
  const bytes = usedBytes() - before;
  alive.clear();
  return bytes;
}

/** Passes the keys to a method of a new structure, and returns that structure. */
function fed(create, method: string, cut) {
  const structure = create();
  if (method === 'addMany') {
    structure.addMany(keysOf(cut));
  } else {
    for (let i = 0; i < PAGES; i++) structure[method](cut(i));
  }
  return structure;
}

const calls = (structures: object, methods: string[]) =>
  Object.entries(structures).flatMap(([name, create]) =>
    methods.filter((method) => method in create()).map((method) => [name, method, create]),
  );

describe.each([
  ['substrings', substring],
  ['views', view],
])('with %s as keys', (_, cut) => {
  test('an array exceeds the bound', async () => {
    expect(await retainedBy(() => keysOf(cut))).toBeGreaterThan(5 * MAX_BYTES);
  });

  test.each([
    ...calls(SKETCHES, ['add', 'addMany']).filter(([name]) => name !== 'DyadicCountMin'), // Its keys are integers.
    ...calls(PLACEMENTS, ['owner', 'get', 'acquire']),
  ])('%s.%s stays within the bound', async (_, method, create) => {
    expect(await retainedBy(() => fed(create, method, cut))).toBeLessThan(MAX_BYTES);
  });

  test('BinaryFuseFilter.build stays within the bound', async () => {
    expect(await retainedBy(() => BinaryFuseFilter.build(keysOf(cut)))).toBeLessThan(MAX_BYTES);
  });
});

test('deferred keys are released when a long synchronous run ends, and copied again in the next run', async () => {
  const sketch = SKETCHES.HyperLogLog();
  async function longRun(): Promise<void> {
    for (let i = 0; i < 20_000; i++) sketch.add('key');
    sketch.estimate();
    fed(() => sketch, 'add', substring);
  }
  expect(await retainedBy(longRun)).toBeLessThan(MAX_BYTES);
  expect(await retainedBy(() => fed(() => sketch, 'add', substring))).toBeLessThan(MAX_BYTES);
});

test.each([
  ['Ring', () => Ring.of(keysOf(substring), { pointsPerNode: 4 })],
  ['Rendezvous', () => Rendezvous.of(keysOf(substring))],
  ['Maglev', () => Maglev.of(keysOf(substring))],
])('%s copies node IDs that are substrings', async (_, build) => {
  expect(await retainedBy(build)).toBeLessThan(MAX_BYTES);
});

test('a memory disk copies records that are views', async () => {
  const disk = new MemoryDisk();
  disk.open();
  expect(await retainedBy(() => disk.append(keysOf(view)))).toBeLessThan(MAX_BYTES);
});

test.each(calls(SKETCHES, ['toBytes']))('%s.fromBytes does not keep the buffer of its input', async (_, __, create) => {
  const sketch = create();
  sketch.addMany?.(Array.from({ length: 5_000 }, (_, i) => ('quantile' in sketch ? i % 256 : `${i}`)));
  const bytes = sketch.toBytes();
  const restore = () => sketch.constructor.fromBytes(Buffer.concat([bytes], 2 * MAX_BYTES).subarray(0, bytes.length));
  expect(await retainedBy(restore)).toBeLessThan(MAX_BYTES);
});
