/**
 * Detects a filter that is far beyond its capacity. A filter does not store its capacity, and replicas must agree, so the
 * verdict depends only on the bits. Setting a bit never reverses it.
 */
import { popcount } from '../arithmetic/popcount.js';
import { BloomError } from '../errors.js';
import type { BloomParameters } from './sizing.js';

/** The highest false positive rate that is tolerated. It leaves a filter that was sized for 10 % a margin. */
const MAX_RATE = 0.125;
/** A full classic filter with two hashes has this share of its bits set, even if it was sized for a higher rate. */
const MAX_FILL_AT_CAPACITY = 0.62;
/** The fill is judged from this many words, so that the cost does not depend on the size. */
const SAMPLE_WORDS = 2048;
/** The count stops once it is this many bits behind the limit, which takes a few words within the capacity. */
const MAX_DEFICIT_BITS = 48;

/** The tolerated number of set bits per word, by hash count. */
const bitsPerWord: number[] = [];

/** Throws `BloomError` (`filter-full`) if the filter takes more than about an eighth of new keys for duplicates. */
export function checkNotOverfull(words: Uint32Array, hashCount: number): void {
  bitsPerWord[hashCount] ??= bitsPerWordAt(MAX_RATE, hashCount, MAX_FILL_AT_CAPACITY);
  if (fillIfAbove(words, bitsPerWord[hashCount]) > 0) throw overfull();
}

/**
 * Like {@link checkNotOverfull}, for generations with equal parameters. A key is looked up in all of them, so their rates
 * add up. A generation that stays within its share of the tolerated rate is not counted.
 */
export function checkGenerationsNotOverfull(
  generations: readonly { words: Uint32Array }[],
  { layout, hashCount }: BloomParameters,
): void {
  const minFill = layout === 'classic' ? MAX_FILL_AT_CAPACITY : 0;
  const limit = bitsPerWordAt(MAX_RATE / generations.length, hashCount, minFill);
  let passRate = 1;
  for (const { words } of generations) {
    const fill = fillIfAbove(words, limit);
    if (fill === 0) continue;

    // Unlike `**`, multiplication gives the same result in every runtime.
    let rate = 1;
    for (let i = 0; i < hashCount; i++) rate *= fill;
    passRate *= 1 - rate;
  }
  if (1 - passRate > MAX_RATE) throw overfull();
}

/** Returns the number of set bits per word at a rate. Rounding makes it independent of the runtime's `**`. */
function bitsPerWordAt(rate: number, hashCount: number, minFill: number): number {
  return Math.round(256 * Math.max(rate ** (1 / hashCount), minFill)) / 8;
}

/** Returns a lower bound for the share of set bits if that exceeds `limit` bits per word, and otherwise 0. */
function fillIfAbove(words: Uint32Array, limit: number): number {
  const sampled = Math.min(words.length, SAMPLE_WORDS);

  let excess = 0;
  for (let i = 0; i < sampled; i++) {
    excess += popcount(words[i]!) - limit;
    if (excess < -MAX_DEFICIT_BITS) return 0;
  }

  // Allow five standard deviations, which matters in small filters.
  excess -= 2.5 * Math.sqrt(32 * sampled);
  return excess > 0 ? (limit + excess / sampled) / 32 : 0;
}

function overfull(): BloomError {
  return new BloomError(
    'filter-full',
    'this filter is so full that addIfNew would take over 10 % of new keys for duplicates. Raise `expected`, or use a ' +
      'ScalableBloomFilter. To accept that rate, call has() and add().',
  );
}
