/** Compares the filter with npm `bloomfilter` on a service's keys, and at a cold start. Both have a rate of 1 %. */
import { randomFillSync } from 'node:crypto';
import { Bench, compareColdStart, compareOnRealKeys } from '@dsys/bench-kit';
import type * as bloom from '@dsys/bloom';
// @ts-expect-error It has no types.
import { BloomFilter as Peer } from 'bloomfilter';

const bench = new Bench('bloom-keys', { peers: ['bloomfilter'], from: import.meta.url });
const falsePositiveRate = 0.01;
/** A filter for this many keys fits the processor's cache. `lookups.ts` also measures one that does not. */
const HOT_KEYS = 100_000;
const COLD_START_KEYS = 1_000_000;
const peerBits = (expected: number): number => Math.ceil((-expected * Math.log(falsePositiveRate)) / Math.LN2 ** 2);

const create = ({ BloomFilter }: typeof bloom) => BloomFilter.forItems({ expected: HOT_KEYS, falsePositiveRate });
const createPeer = () => new Peer(peerBits(HOT_KEYS), 7);

/** Sets half of the bits, as in a full filter. The peer stops at the first unset bit, so it is faster when empty. */
function filled<F>(filter: F, wordsOf: (filter: F) => Uint32Array): F {
  randomFillSync(wordsOf(filter));
  return filter;
}

await compareOnRealKeys<typeof bloom>(bench, 'bloom', {
  has: {
    create: (library) => filled(create(library), ({ words }) => words),
    before: 'it.add(key)',
    call: 'it.has(key)',
    peers: {
      bloomfilter: {
        create: () => filled(createPeer(), ({ buckets }) => buckets),
        before: 'it.add(key)',
        call: 'it.test(key)',
      },
    },
  },
  add: { create, call: 'it.add(key)', peers: { bloomfilter: { create: createPeer, call: 'it.add(key)' } } },
});

const size = { expected: COLD_START_KEYS, falsePositiveRate };
compareColdStart(bench, 'bloom', {
  calls: `const it = library.BloomFilter.forItems(${JSON.stringify(size)}); it.add('user:42'); it.has('user:42')`,
  peers: [
    {
      name: 'bloomfilter',
      calls: `const it = new library.BloomFilter(${peerBits(COLD_START_KEYS)}, 7); it.add('user:42'); it.test('user:42')`,
    },
  ],
  from: import.meta.url,
});
bench.end();
