/**
 * Detects a filter that is far beyond its capacity. A filter does not store its capacity, and replicas must agree, so the
 * verdict depends only on the bits. Setting a bit never reverses it.
 */
import { popcount } from '../arithmetic/popcount.js';
import { BloomError } from '../errors.js';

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
  // Rounding makes the limit independent of the runtime's `**`.
  bitsPerWord[hashCount] ??= Math.round(256 * Math.max(MAX_RATE ** (1 / hashCount), MAX_FILL_AT_CAPACITY)) / 8;
  const limit = bitsPerWord[hashCount];
  const sampled = Math.min(words.length, SAMPLE_WORDS);

  let excess = 0;
  for (let i = 0; i < sampled; i++) {
    excess += popcount(words[i]!) - limit;
    if (excess < -MAX_DEFICIT_BITS) return;
  }

  // Allow five standard deviations, which matters in small filters.
  if (excess <= 2.5 * Math.sqrt(32 * sampled)) return;
  throw new BloomError(
    'filter-full',
    'this filter is so full that addIfNew would take over 10 % of new keys for duplicates. Raise `expected`, or use a ' +
      'ScalableBloomFilter. To accept that rate, call has() and add().',
  );
}
