/** False positive rates for the guide's widgets: by the number of hashes, and by the load. */
import { BloomFilter, classicRate, type ItemOptions, planBloomFilter, splitBlockRate } from '@dsys/bloom';
import { countedKeys } from '../kit/counted-keys.ts';
import { bitsOf } from './filter.ts';

export const BIT_COUNT = 8_000;
export const LOOKUPS = 20_000;
const BLOCK_BITS = 256;

/** Fills one filter per number of hashes, and measures its rate with keys that were never added. */
export function ratesByHashCount(keyCount: number): { hashCount: number; rate: number; fill: number }[] {
  const [added, absent] = [countedKeys(1, 0, keyCount), countedKeys(2, 0, LOOKUPS)];
  return [1, 2, 3, 5, 8, 12, 16].map((hashCount) => {
    const filter = BloomFilter.create({ layout: 'classic', bitCount: BIT_COUNT, hashCount });
    filter.addMany(added);
    const falsePositives = filter.hasMany(absent).reduce((sum, has) => sum + has, 0);
    return { hashCount, rate: falsePositives / LOOKUPS, fill: bitsOf(filter).length / BIT_COUNT };
  });
}

/** Predicts the rate of a filter that was sized with `options`, and holds `keyCount` keys. */
export function rateWith(options: ItemOptions, keyCount: number): number {
  const { layout, bitCount, hashCount } = planBloomFilter(options);
  if (layout === 'classic') return classicRate(bitCount / keyCount, hashCount);
  return splitBlockRate((keyCount * BLOCK_BITS) / bitCount);
}
