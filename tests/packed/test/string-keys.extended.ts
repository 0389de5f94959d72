/** Each runtime reads strings in its own way. Hashes, owners and stored sketches must be those of Node.js. */
import { CHROMIUM, testWith } from '@dsys/machine-kit';
import { beforeAll, expect, test } from 'vitest';
import { bundleProgram, ENGINES } from './engines.ts';

const PROGRAM = `
import { BloomFilter } from '@dsys/bloom';
import { CountMinSketch } from '@dsys/cms';
import { murmur3_x64_128, murmur64a, xxh32, xxh64 } from '@dsys/hash';
import { hashKernel } from '@dsys/hash/batch';
import { Ring } from '@dsys/hashring';
import { HyperLogLog } from '@dsys/hll';

// workerd compiles WebAssembly only in global scope.
const kernel = hashKernel();
const ring = Ring.of(['a', 'b', 'c']);
murmur64a('');

let state = 1;
const below = (limit) => Math.floor(((state = (Math.imul(state, 1664525) + 1013904223) >>> 0) / 2 ** 32) * limit);

/** A key is ASCII, except for a share of code units from one range: Latin-1, two bytes, three bytes or surrogates. */
function keyOf(length) {
  const [first, count] = [[0x80, 0x80], [0x80, 0x780], [0x800, 0xd000], [0xd800, 0x800]][below(4)];
  const percent = [0, 5, 30, 100][below(4)];
  return String.fromCharCode(...Array.from({ length }, () => (below(100) < percent ? first + below(count) : below(0x80))));
}

export function main() {
  // There are enough keys for the engines to optimize each loop. Some are concatenations, and some are slices.
  const keys = Array.from({ length: 30_000 }, (_, i) => keyOf(i % 73)).map((key, i) => [key, 'a' + key, key.slice(1)][i % 3]);
  const results = [xxh32, xxh64, murmur64a, murmur3_x64_128, (key) => ring.owner(key)].map((of) => keys.map((key) => of(key)).join());

  const filter = BloomFilter.forItems({ expected: keys.length, falsePositiveRate: 0.01 });
  for (const sketch of [filter, CountMinSketch.forError({ epsilon: 0.01, delta: 0.01 }), HyperLogLog.create()]) {
    for (const key of keys.slice(0, 10_000)) sketch.add(key);
    sketch.addMany(keys.slice(10_000, 20_000));
    results.push(JSON.stringify(sketch.constructor.fromJSON(JSON.parse(JSON.stringify(sketch)))));
  }
  results.push(keys.map((key) => filter.has(key)).join());

  const checksumOf = (text) => [...text].reduce((sum, letter) => (Math.imul(sum, 31) + letter.charCodeAt(0)) | 0, 0);
  return { kernel, checksums: results.map(checksumOf) };
}`;

let bundle: string;
let checksums: number[];

beforeAll(async () => {
  bundle = await bundleProgram(PROGRAM, import.meta.dirname);
  ({ checksums } = (await ENGINES['Node.js'](bundle)) as { checksums: number[] });
  expect(new Set(checksums).size).toBe(9);
});

test.each([
  ['Node.js without WebAssembly', 'typescript'],
  ['Bun', 'wasm'],
  ['Deno', 'wasm'],
  ['workerd', 'wasm'],
  ['workerd without WebAssembly', 'typescript'],
] as const)('%s computes the results of Node.js, with the %s kernel', async (name, kernel) => {
  expect(await ENGINES[name](bundle)).toEqual({ kernel, checksums });
});

testWith([CHROMIUM], 'Chromium computes the results of Node.js, with the wasm kernel', async () => {
  expect(await ENGINES.Chromium(bundle)).toEqual({ kernel: 'wasm', checksums });
});
