/**
 * Gives a few sketches changing mixtures of keys until their code is hot, and prints a digest of all results.
 * The only argument is the seed.
 */
import { createHash } from 'node:crypto';
import { BloomFilter } from '@dsys/bloom';
import { CountMinSketch, TopK } from '@dsys/cms';
import { pick, seededRandom } from '@dsys/core';
import { Ring } from '@dsys/hashring';
import { HyperLogLog } from '@dsys/hll';

const PHASES = 4;
const KEYS_PER_PHASE = 20_000;

const random = seededRandom(Number(process.argv[2]));

const buffer = Buffer.alloc(16);
function reusedBuffer(i) {
  buffer.writeUInt32BE(i);
  return buffer;
}

/** The kinds of key, by type. The first of each is the usual one. */
const KINDS = [
  [(i) => `user:${i}`, (i) => `https://example.org/articles/${i}/comments`, (i) => `größe→${i}`],
  [reusedBuffer, (i) => Uint8Array.of(i, i >> 8, 7)],
  [(i) => i, (i) => 2 ** 40 + i, (i) => i + 0.5, BigInt],
];

/** Returns a function that adds every other key, singly or as a batch, and passes the others to `read`. */
function addingTo(sketch, read) {
  const add = pick(random, [(key) => sketch.add(key), (key) => sketch.addMany([key].values())]);
  return (key, i) => (i % 2 === 0 ? add(key) : read(sketch, key, i));
}

const error = { epsilon: 0.001, delta: 0.01 };
const estimate = (sketch, key) => sketch.estimate(key);
const ring = Ring.of(['a', 'b', 'c']);
const SUBJECTS = [
  () => addingTo(BloomFilter.forItems({ expected: 50_000, falsePositiveRate: 0.01 }), (filter, key) => filter.has(key)),
  () => addingTo(CountMinSketch.forError(error), estimate),
  () => addingTo(TopK.countMin({ k: 50, ...error }), estimate),
  () => addingTo(TopK.spaceSaving({ capacity: 200 }), estimate),
  () => addingTo(HyperLogLog.create(), (sketch, _, i) => i % 1_001 === 0 && sketch.estimate()),
  () => (key) => ring.owner(key),
];

const subjects = Array.from({ length: 2 }, () => pick(random, SUBJECTS)());
const digest = createHash('sha256');
for (let phase = 0; phase < PHASES; phase++) {
  const pairs = KINDS.map((kinds) => ({
    subject: pick(random, subjects),
    keyOf: pick(random, [kinds[0], pick(random, kinds)]),
  }));
  const results = [];
  for (let i = 0; i < KEYS_PER_PHASE; i++) {
    for (const { subject, keyOf } of pairs) results.push(subject(keyOf(i % 3_001), i));
  }
  digest.update(results.join());
}
console.log(digest.digest('hex'));
