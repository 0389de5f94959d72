/**
 * Warns about sizes at which a filter misses its false positive rate. The formulas of `sizing.ts` assume independent,
 * uniform bit positions. Sizes must not change, because new filters have to merge with stored ones.
 */
import { type BloomParameters, type ItemOptions, MAX_BITS, splitBlockRate } from './sizing.ts';

/** The factor by which a rate may exceed the requested one without a warning. */
const TOLERANCE = 1.25;

/** Estimates the real rate with `items` keys. `bench/rates.ts` compares it with measurements. */
export function realRate({ layout, bitCount, hashCount }: BloomParameters, items: number): number {
  if (layout === 'split-block') {
    // Within a block, only 32 bits of the hash distinguish two keys.
    const itemsPerBlock = (256 * items) / bitCount;
    return splitBlockRate(itemsPerBlock) + itemsPerBlock / 2 ** 32;
  }

  // Positions come from 32-bit values. Each bit has `fewer` of them or one more, which is uneven in a huge filter.
  const fewer = Math.floor(2 ** 32 / bitCount);
  const bitsWithMore = 2 ** 32 % bitCount;
  const hitRate = (bits: number, values: number): number =>
    ((bits * values) / 2 ** 32) * -Math.expm1((-hashCount * items * values) / 2 ** 32);
  const fill = hitRate(bitCount - bitsWithMore, fewer) + hitRate(bitsWithMore, fewer + 1);

  // With double hashing, two keys with a similar start and step share most bits. The factor is fitted to measurements.
  const similarKeys = (400 / (hashCount ** 3 + 200)) * (items / bitCount ** 2);
  return fill ** hashCount + similarKeys + items / 2 ** 64;
}

let hasWarned = false;

/**
 * Warns once per process if a filter will miss the requested rate.
 *
 * @param remedy - Describes how to meet the rate, given the parameters of a classic filter that does.
 */
export function checkRate(
  filter: BloomParameters,
  { expected, falsePositiveRate }: ItemOptions,
  remedy: (bitCount: number, hashCount: number) => string,
): void {
  if (hasWarned) return;

  const factor = realRate(filter, expected) / falsePositiveRate;
  if (factor <= TOLERANCE) return;

  hasWarned = true;
  const hashCount = Math.min(Math.ceil(-Math.log2(falsePositiveRate)), 64);
  let bitCount = 32;
  while (bitCount <= MAX_BITS && realRate({ layout: 'classic', bitCount, hashCount }, expected) > falsePositiveRate) {
    bitCount *= 2;
  }

  // biome-ignore lint/suspicious/noConsole: The caller has no other way to learn of it.
  console.warn(
    `A Bloom filter of ${filter.bitCount} bits for ${expected} items has about ${Number(factor.toPrecision(2))} times the ` +
      `requested false positive rate. To meet the rate, ${bitCount > MAX_BITS ? 'verify positives against the data' : remedy(bitCount, hashCount)}.`,
  );
}

/** The remedy for a class without explicit parameters, whose size follows from `option`. */
export const resizeRemedy = ({ bitCount }: BloomParameters, option: string): string =>
  bitCount > MAX_BITS / 8 ? 'spread the keys over several filters' : `raise ${option}`;
