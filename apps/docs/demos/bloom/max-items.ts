import { type ItemOptions, planBloomFilter } from '@dsys/bloom';

/** A filter has at most 2^32 bits, and needs more than one bit per item at every rate that the demo offers. */
const TOO_MANY = 2 ** 32;

/** Returns the largest number of items for which the package plans a filter, by binary search. */
export function maxItems(target: Omit<ItemOptions, 'expected'>): number {
  let fitting = 1;
  let tooMany = TOO_MANY;
  while (tooMany - fitting > 1) {
    const expected = Math.floor((fitting + tooMany) / 2);
    try {
      planBloomFilter({ ...target, expected });
      fitting = expected;
    } catch {
      tooMany = expected;
    }
  }
  return fitting;
}
