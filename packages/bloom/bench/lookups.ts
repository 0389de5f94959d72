/**
 * Compares `has` with npm `bloomfilter`, in a filter that fits the processor's cache and in one that does not. Both are
 * full, at a rate of 1 %, and contain half of the keys. Run it with `npm run bench -- bloom-lookups`.
 */
import { randomFillSync, randomUUID } from 'node:crypto';
import { Bench, type Contender, compileFunction } from '@dsys/bench-kit';
import { BloomFilter } from '@dsys/bloom';
// @ts-expect-error It has no types.
import { BloomFilter as Peer } from 'bloomfilter';

const bench = new Bench('bloom-lookups', { peers: ['bloomfilter'], from: import.meta.url });
const RATE = 0.01;
const PEER = 'npm bloomfilter';

/** In the large filter, the blocks that these keys touch must also exceed the cache. */
const SIZES = [
  { name: 'in the cache', expected: 100_000, keyCount: 200_000 },
  { name: 'out of the cache', expected: 100_000_000, keyCount: bench.isQuick ? 10_000 : 2_000_000 },
];
const KINDS: Record<string, (i: number) => string> = {
  'short keys': (i) => `key:${String(i * 7919).padStart(12, '0')}`,
  UUIDs: () => randomUUID(),
};

/** Returns a flat string, like the output of a parser. */
const flat = (text: string): string => Buffer.from(text).toString('latin1');

function lookups(name: string, filter: unknown, method: string, keys: readonly string[]): Contender {
  const loop = compileFunction<(filter: unknown, keys: readonly string[]) => number>(
    ['filter', 'keys'],
    `let found = 0; for (let i = 0; i < keys.length; i++) found += filter.${method}(keys[i]); return found;`,
  );
  return { name, run: () => loop(filter, keys) };
}

for (const { name, expected, keyCount } of SIZES) {
  for (const [kind, keyOf] of Object.entries(KINDS)) {
    const ours = BloomFilter.forItems({ expected, falsePositiveRate: RATE });
    const title = `has, ${name} (${(ours.bitCount / 8e6).toPrecision(3)} MB), ${kind}`;
    if (bench.skips(title)) continue;

    // The peer stops at the first unset bit, so it is faster when empty. Random bits stand in for the other keys.
    const peer = new Peer(Math.ceil((-expected * Math.log(RATE)) / Math.LN2 ** 2), 7);
    if (keyCount < expected) {
      randomFillSync(ours.words);
      randomFillSync(peer.buckets);
    }

    // The choice is random, so that the processor cannot predict which keys are present.
    const keys = Array.from({ length: keyCount }, (_, i) => flat(keyOf(i)));
    for (const key of keys.filter(() => Math.random() < 0.5)) {
      ours.add(key);
      peer.add(key);
    }

    await bench.compare({
      title,
      clock: 'cpu',
      unit: 'keys',
      operations: keyCount,
      rounds: 9,
      minRoundSeconds: 0.1,
      contenders: [lookups('BloomFilter', ours, 'has', keys), lookups(PEER, peer, 'test', keys)],
      baseline: PEER,
    });
  }
}
bench.end();
