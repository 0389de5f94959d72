/** A filter that is sized for the reader's list. */
import { BloomFilter } from '@dsys/bloom';
import { type ComparisonSteps, inBatches } from '../kit/comparison.ts';
import { abridged, bytes, counted, number, percent } from '../kit/format.ts';
import type { KeySet } from '../kit/keys.ts';
import type { Requirements } from './state.ts';

const ABSENT_KEYS = 100_000;

/** The number of false positives is binomial, and the range has two standard deviations to each side. */
function rangeOf(filter: BloomFilter, keyCount: number): string {
  const { hashCount, bitCount } = filter;
  const rate = filter.estimateFalsePositiveRate();
  // The estimate assumes independent bits. In a tiny filter, a key's bits may coincide, and so may the hashes of two keys.
  const rateError = (rate * hashCount ** 2) / bitCount + (3 * keyCount) / bitCount ** 2;

  const mean = ABSENT_KEYS * rate;
  const margin = 2 * Math.sqrt(mean * (1 - rate)) + ABSENT_KEYS * rateError;
  return `${number(Math.max(0, Math.floor(mean - margin)))} to ${number(Math.ceil(mean + margin))}`;
}

export function* compareFilter({ keys }: KeySet, { falsePositiveRate, layout }: Requirements): ComparisonSteps {
  const filter = BloomFilter.forItems({ expected: keys.length, falsePositiveRate, layout });
  const exact = new Set<string>();
  yield* inBatches(keys, (batch) => {
    filter.addMany(batch);
    for (const key of batch) exact.add(key);
  });

  const countFound = (batch: string[]): number => filter.hasMany(batch).reduce((sum, has) => sum + has, 0);
  let found = 0;
  yield* inBatches(keys, (batch) => (found += countFound(batch)));

  // No key of a list has a line break.
  const absent = Array.from({ length: ABSENT_KEYS }, (_, i) => `\n${i}`);
  let falsePositives = 0;
  yield* inBatches(absent, (batch) => (falsePositives += countFound(batch)));

  const rate = percent(falsePositiveRate);
  const answer = (isPresent: boolean): string => (isPresent ? 'present' : 'absent');
  yield {
    sketch: `A ${filter.layout} filter for ${counted(keys.length, 'key')} at ${rate}, the rate chosen above, takes ${bytes(filter.bitCount / 8)}.`,
    rows: [
      { question: 'Your keys found', estimate: number(found), exact: number(keys.length), statedError: 'none' },
      {
        question: `Found among ${number(ABSENT_KEYS)} other keys`,
        estimate: number(falsePositives),
        exact: '0',
        statedError: `${rangeOf(filter, keys.length)}, about 95 % of the time`,
      },
    ],
    lookUp: (key) => ({
      question: abridged(key),
      estimate: answer(filter.has(key)),
      exact: answer(exact.has(key)),
      statedError: filter.has(key) ? `${rate} of absent keys are found` : 'none',
    }),
  };
}
