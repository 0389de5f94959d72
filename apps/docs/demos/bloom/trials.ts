/**
 * Measures the false positive rate. Filters sized for 1,000 items at the chosen rate and layout are filled far beyond
 * capacity, and queried periodically for keys that were never added. Each trial uses different keys.
 */
import { type BloomPlan, classicRate, planBloomFilter, splitBlockRate } from '@dsys/bloom';
import { type Band, bandOf } from '../kit/band.ts';
import { countedKeys } from '../kit/counted-keys.ts';
import { emptyFilter } from './filter.ts';
import type { Requirements } from './state.ts';

export const ITEMS = 1_000;
export const TRIALS = 1_000;
/** Questions a trial asks at each point; none of the keys was added. */
const QUERIES = 400;
/** Trials between two looks. */
const BATCH = 20;

/** How full the filter is, as a share of what it is made for. */
export const FILLS: readonly number[] = [0, 0.2, 0.4, 0.6, 0.8, 1, 1.2, 1.4, 1.6, 1.8, 2];

export interface Measured {
  readonly trials: number;
  readonly band: Band;
  /** At the planned number of items: wrong answers of all questions. */
  readonly rate: number;
  /** Three standard errors of `rate`. */
  readonly margin: number;
}

/** The filter of the trials. */
export const planOf = ({ falsePositiveRate, layout }: Requirements): BloomPlan =>
  planBloomFilter({ expected: ITEMS, falsePositiveRate, layout });

/** The predicted false positive rate for the given number of items. */
export const predictedRate = ({ layout, bitCount, hashCount }: BloomPlan, items: number): number =>
  items === 0
    ? 0
    : layout === 'classic'
      ? classicRate(bitCount / items, hashCount)
      : splitBlockRate((256 * items) / bitCount);

/** Runs the trials, yielding partial results every few trials. */
export function* trials(requirements: Requirements, seed: number): Generator<Measured, void> {
  const plan = planOf(requirements);
  const rows: number[][] = FILLS.map(() => []);
  for (let trial = 0; trial < TRIALS; trial++) {
    const filter = emptyFilter(plan);
    const run = seed * TRIALS + trial;
    FILLS.forEach((fill, i) => {
      const from = Math.round((FILLS[i - 1] ?? 0) * ITEMS);
      filter.addMany(countedKeys(2 * run, from, Math.round(fill * ITEMS) - from));
      const falsePositives = filter
        .hasMany(countedKeys(2 * run + 1, i * QUERIES, QUERIES))
        .reduce((sum, yes) => sum + yes, 0);
      rows[i]!.push(falsePositives / QUERIES);
    });
    if ((trial + 1) % BATCH === 0) yield measured(rows);
  }
}

function measured(rows: readonly (readonly number[])[]): Measured {
  const band = bandOf(rows);
  const full = rows[FILLS.indexOf(1)]!;
  const rate = band.mean[FILLS.indexOf(1)]!;
  const variance = full.reduce((sum, value) => sum + (value - rate) ** 2, 0) / Math.max(1, full.length - 1);
  return { trials: full.length, band, rate, margin: 3 * Math.sqrt(variance / full.length) };
}
