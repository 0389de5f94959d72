/** Compares the filter with npm `bloomfilter` on UUIDs, URLs and other keys. Both hold a million keys at 1 %. */
import { Bench, compareOnRealKeys } from '@dsys/bench-kit';
import { BloomFilter } from '@dsys/bloom';
// @ts-expect-error It has no types.
import { BloomFilter as Peer } from 'bloomfilter';

const bench = new Bench('bloom-keys', { peers: ['bloomfilter'], from: import.meta.url });
const ITEMS = bench.isQuick ? 10_000 : 1_000_000;
const RATE = 0.01;

const ours = BloomFilter.forItems({ expected: ITEMS, falsePositiveRate: RATE });
const peer = new Peer(Math.ceil((-ITEMS * Math.log(RATE)) / Math.LN2 ** 2), 7);

function addToBoth(keys: readonly string[]): void {
  ours.addMany(keys);
  for (const key of keys) peer.add(key);
}

// The peer stops at the first unset bit, so an empty filter would reject absent keys unrealistically fast.
addToBoth(Array.from({ length: ITEMS }, (_, i) => `${i}`));

const lookups = { BloomFilter: (key: string) => ours.has(key), 'npm bloomfilter': (key: string) => peer.test(key) };
await compareOnRealKeys(bench, {
  'has, absent': () => lookups,
  'has, present'(keys) {
    addToBoth(keys);
    return lookups;
  },
  add: () => ({ BloomFilter: (key) => ours.add(key), 'npm bloomfilter': (key) => peer.add(key) }),
});
bench.end();
