/**
 * Computes the size of a filter. For n items in m bits, the false positive rate is:
 *
 *     classic        (1 − e^(−kn/m))^k                                    k bits per key
 *     split-block    Σ Poisson(λ; j) · (1 − (31/32)^j)^8                  λ = 256 n / m, the mean items per block
 *                    j≥0
 *
 * The sum runs over the number of items in a block (Putze, Sanders, Singler, 2007). Parquet's formula assumes equally
 * full blocks, and gives 1.46 % when 1 % is requested. Bits per item:
 *
 *     rate           10 %     1 %      0.1 %    0.01 %
 *     classic        4.8      9.6      14.4     19.2
 *     split-block    6.0      10.5     16.9     26.3
 */
import {
  mustBe,
  type OptionNames,
  outOfRange,
  requireOptions,
  resolveStructureOptions,
  type UnknownOptionPolicy,
} from '@dsys/codec';
import { BLOCK_WORDS } from '../layouts/split-block.ts';

/** The layout of a key's bits: all in one block of 256 bits, as in Parquet, or anywhere in the filter. */
export type BloomLayout = 'split-block' | 'classic';

/** Options of `BloomFilter.forItems`. */
export interface ItemOptions {
  /** Expected number of distinct items, at least 1. Adding more raises the false positive rate. */
  readonly expected: number;
  /** Target false positive rate when the filter has `expected` items: above 0, below 1. */
  readonly falsePositiveRate: number;
  /**
   * Bit layout. `'auto'` selects the faster split-block layout, except for rates below 0.001, where the classic layout
   * is much smaller.
   *
   * @defaultValue `'auto'`
   */
  readonly layout?: BloomLayout | 'auto';
}

/** The parameters of a filter. */
export interface BloomParameters {
  /** How a key's bits are distributed. */
  readonly layout: BloomLayout;
  /** Size in bits: a multiple of 32 (classic) or 256 (split-block), at most 2^32. */
  readonly bitCount: number;
  /** Number of bits set per key: 1 to 64, and always 8 in the split-block layout. */
  readonly hashCount: number;
}

/** The result of `planBloomFilter`. */
export interface BloomPlan extends BloomParameters {
  /** `bitCount` divided by the expected number of items. */
  readonly bitsPerItem: number;
  /** The rate with ideal hashing, which is at most the requested rate. Tiny and huge classic filters exceed it. */
  readonly falsePositiveRate: number;
}

export const MAX_BITS: number = 2 ** 32;
export const MAX_HASHES = 64;
const BLOCK_BITS = 32 * BLOCK_WORDS;
/** The false positive rate below which `auto` selects the classic layout. */
const CLASSIC_BELOW = 0.001;

/**
 * Returns the parameters that `BloomFilter.forItems` would choose, without allocating a filter.
 *
 * @throws RangeError if an option is invalid or the filter would exceed 2^32 bits.
 * @example
 * ```ts
 * import { planBloomFilter } from '@dsys/bloom';
 *
 * const { bitCount } = planBloomFilter({ expected: 1_000_000, falsePositiveRate: 0.01 });
 * console.log(`${bitCount / 8} bytes`); // → 1316160 bytes
 * ```
 */
export function planBloomFilter(options: ItemOptions): BloomPlan {
  return computePlan(options, 'planBloomFilter');
}

/**
 * Adds the `n` of a bigint, without which the message seems to refuse a positive integer. `mustBe` cannot add it, because
 * its text reaches the results of replicated commands. Those must not size a filter by its items.
 */
function invalidExpected(expected: unknown): RangeError {
  const suffix = typeof expected === 'bigint' ? 'n' : '';
  const message = `${mustBe('expected', 'a positive integer', expected)}${suffix}`;
  return Object.assign(new RangeError(message), { code: 'bad-option', option: 'expected' });
}

/** {@link planBloomFilter} for the factories. `caller` names the factory in errors. */
export function computePlan(options: ItemOptions, caller: string): BloomPlan {
  const {
    expected,
    falsePositiveRate,
    layout = 'auto',
  } = resolveStructureOptions(caller, options, ITEM_OPTIONS, SIZING_POLICY);
  if (!(Number.isSafeInteger(expected) && expected >= 1)) throw invalidExpected(expected);
  if (!(falsePositiveRate > 0 && falsePositiveRate < 1)) {
    throw outOfRange('falsePositiveRate', 'above 0 and below 1', falsePositiveRate);
  }

  const chosen = layout !== 'auto' ? layout : falsePositiveRate < CLASSIC_BELOW ? 'classic' : 'split-block';
  if (chosen !== 'classic' && chosen !== 'split-block') {
    throw outOfRange('layout', "'auto', 'split-block' or 'classic'", layout);
  }

  const isSplit = chosen === 'split-block';
  const [bitCount, hashCount] = (isSplit ? planSplitBlock : planClassic)(expected, falsePositiveRate);
  const bitsPerItem = bitCount / expected;
  const rate = isSplit ? splitBlockRate(BLOCK_BITS / bitsPerItem) : classicRate(bitsPerItem, hashCount);

  // The split-block search stops at 2^32 bits even if the target rate has not been reached.
  if (!(bitCount <= MAX_BITS && rate <= falsePositiveRate * (1 + 1e-9))) {
    throw outOfRange('expected', 'small enough to reach this falsePositiveRate with 2^32 bits', expected);
  }
  return { layout: chosen, bitCount, hashCount, bitsPerItem, falsePositiveRate: rate };
}

function planSplitBlock(expected: number, wanted: number): [bitCount: number, hashCount: number] {
  // Binary search for the fewest blocks that meet the target rate. The rate decreases as blocks are added.
  let tooFew = 0;
  let blocks = MAX_BITS / BLOCK_BITS;
  while (blocks - tooFew > 1) {
    const middle = (tooFew + blocks) >>> 1;
    if (splitBlockRate(expected / middle) > wanted) {
      tooFew = middle;
    } else {
      blocks = middle;
    }
  }
  return [blocks * BLOCK_BITS, BLOCK_WORDS];
}

function planClassic(expected: number, wanted: number): [bitCount: number, hashCount: number] {
  let bits = Number.POSITIVE_INFINITY;
  let hashCount = 1;
  for (let k = 1; k <= MAX_HASHES; k++) {
    // The false positive rate formula, solved for the number of bits.
    const needed = (-k * expected) / Math.log1p(-(wanted ** (1 / k)));
    if (needed >= bits) continue;
    bits = needed;
    hashCount = k;
  }

  // The formula gives zero bits for a rate very close to 1, but a filter needs at least one word.
  return [32 * Math.max(1, Math.ceil(bits / 32)), hashCount];
}

/**
 * Returns the false positive rate of a split-block filter with the given mean number of items per 256-bit block. It
 * takes about `itemsPerBlock` + 40 steps.
 *
 * @example
 * ```ts
 * import { splitBlockRate } from '@dsys/bloom';
 *
 * console.log(splitBlockRate(256 / 10.5).toFixed(3)); // → 0.010
 * ```
 */
export function splitBlockRate(itemsPerBlock: number): number {
  if (!(typeof itemsPerBlock === 'number' && itemsPerBlock >= 0)) {
    throw outOfRange('itemsPerBlock', 'a non-negative number', itemsPerBlock);
  }

  // For λ above 700, e^−λ approaches the underflow limit of a float64. In a block with that many items, only one bit in
  // 10^9 is unset.
  if (itemsPerBlock > 700) return 1;

  let poisson = Math.exp(-itemsPerBlock);
  let unset = 1;
  let rate = 0;
  for (let j = 1; j <= itemsPerBlock || poisson > rate * 1e-17; j++) {
    poisson *= itemsPerBlock / j;
    unset *= 31 / 32;
    rate += poisson * (1 - unset) ** 8;
  }

  return rate;
}

/**
 * Returns the false positive rate of a classic filter with the given bits per item and hashes per key.
 *
 * @example
 * ```ts
 * import { classicRate } from '@dsys/bloom';
 *
 * console.log(classicRate(9.6, 7).toFixed(3)); // → 0.010
 * ```
 */
export function classicRate(bitsPerItem: number, hashCount: number): number {
  for (const [name, value] of Object.entries({ bitsPerItem, hashCount })) {
    if (!(typeof value === 'number' && value >= 0)) throw outOfRange(name, 'a non-negative number', value);
  }
  return (-Math.expm1(-hashCount / bitsPerItem)) ** hashCount;
}

/** Validates filter parameters and returns them. `hashCount` defaults to 8 for the split-block layout. */
export function checkParameters(options: BloomParameters | LooseParameters): BloomParameters {
  const { layout, bitCount, hashCount } = requireOptions(options);
  const isSplit = layout === 'split-block';
  if (!isSplit && layout !== 'classic') throw outOfRange('layout', "'split-block' or 'classic'", layout);

  const unit = isSplit ? BLOCK_BITS : 32;
  if (!(bitCount >= unit && bitCount <= MAX_BITS && bitCount % unit === 0)) {
    throw outOfRange('bitCount', `a multiple of ${unit}, at most 2^32`, bitCount);
  }

  const [least, most] = isSplit ? [BLOCK_WORDS, BLOCK_WORDS] : [1, MAX_HASHES];
  const hashes = hashCount ?? (isSplit ? BLOCK_WORDS : 0);
  if (!(Number.isInteger(hashes) && hashes >= least && hashes <= most)) {
    throw outOfRange('hashCount', `an integer in ${least}..${most}`, hashCount);
  }
  return { layout, bitCount, hashCount: hashes };
}

/** Parameters for `BloomFilter.create`. `hashCount` is optional for the split-block layout. */
export type LooseParameters =
  | { readonly layout: 'split-block'; readonly bitCount: number; readonly hashCount?: 8 }
  | { readonly layout: 'classic'; readonly bitCount: number; readonly hashCount: number };

/** The result of `planBloomFilter` is a valid argument of `BloomFilter.create`. */
export const PLAN_NAMES: OptionNames<BloomPlan> = {
  layout: true,
  bitCount: true,
  hashCount: true,
  bitsPerItem: true,
  falsePositiveRate: true,
};

const ITEM_OPTIONS: OptionNames<ItemOptions> = { expected: true, falsePositiveRate: true, layout: true };

/** Suggestions for the option names that other Bloom filter libraries use. */
export const SIZING_POLICY: UnknownOptionPolicy = {
  suggestions: { errorRate: 'falsePositiveRate', fpp: 'falsePositiveRate', capacity: 'expected' },
};
