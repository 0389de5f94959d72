/** Sketches of two days' visitors, and their estimates compared with the exact counts. */
import { HyperLogLog, joint } from '@dsys/hll';
import { countedKeys } from '../kit/counted-keys.ts';
import { PARTS, type Part, type State } from './state.ts';
import { hashBits } from './visitors.ts';

/** The set of keys of a part, for `countedKeys`. */
export const setOf = (seed: number, part: Part): number => 4 * seed + PARTS.indexOf(part);

/** One day's sketch: that day's visitors, the visitors of both days and, for day A, the typed words. */
export function sketchOf({ precision, counts, words, seed }: State, day: 'a' | 'b'): HyperLogLog {
  const name = JSON.stringify([precision, counts[day], counts.both, seed, day, day === 'a' ? words : []]);
  let sketch = known.get(name);
  if (sketch === undefined) {
    sketch = HyperLogLog.create({ precision });
    for (const part of [day, 'both'] as const) sketch.addMany(countedKeys(setOf(seed, part), 0, counts[part]));
    if (day === 'a') sketch.addMany(words);
    known.set(name, sketch);
    // The oldest go first; a step back is a look into the map.
    if (known.size > 40) known.delete(known.keys().next().value!);
  }
  return sketch;
}

const known = new Map<string, HyperLogLog>();

/** Where a word lands: its hash as 64 binary digits, its register and rank. */
export interface Landing {
  readonly bits: string;
  readonly index: number;
  readonly rank: number;
}

export function landingOf(word: string, precision: number): Landing {
  const alone = HyperLogLog.create({ precision });
  alone.add(word);
  const registers = alone.registers();
  const index = registers.findIndex((rank) => rank > 0);
  return { bits: hashBits(word), index, rank: registers[index]! };
}

/** The exact number of visitors in a part. Typed names came on day A only. */
export const visitorsIn = ({ counts, words }: State, part: Part): number =>
  counts[part] + (part === 'a' ? new Set(words).size : 0);

/** An estimate and the exact count. */
export interface Row {
  readonly name: string;
  readonly title: string;
  readonly truth: number;
  readonly estimate: number;
  /** Bounds at two standard errors. */
  readonly lower: number;
  readonly upper: number;
  readonly by: string;
}

/** The questions that two sketches can answer. */
export function rowsOf(state: State): Row[] {
  const [onlyA, onlyB, both] = [visitorsIn(state, 'a'), visitorsIn(state, 'b'), visitorsIn(state, 'both')];
  const [a, b] = [sketchOf(state, 'a'), sketchOf(state, 'b')];
  const union = unionOf(a, b);
  const common = joint(a, b).both;
  return [
    { name: 'a', title: 'A, the first day', truth: onlyA + both, ...a.bounds(2), by: methodOf(a) },
    { name: 'b', title: 'B, the second', truth: onlyB + both, ...b.bounds(2), by: methodOf(b) },
    { name: 'union', title: 'A ∪ B, either day', truth: onlyA + onlyB + both, ...union },
    {
      name: 'both',
      title: 'A ∩ B, both days',
      truth: both,
      estimate: common.estimate,
      lower: Math.max(0, common.estimate - 2 * common.error),
      upper: common.estimate + 2 * common.error,
      by: 'maximum likelihood',
    },
    {
      name: 'naive',
      title: '|A| + |B| − |A ∪ B|',
      truth: both,
      ...inclusionExclusion(a.bounds(2), b.bounds(2), union),
      by: 'inclusion and exclusion',
    },
  ];
}

/**
 * The union's estimate and bounds. Merged registers have no martingale estimator, so their estimate is less accurate
 * and can be lower than one day's. A union is at least as large as its larger part.
 */
function unionOf(a: HyperLogLog, b: HyperLogLog): Omit<Row, 'name' | 'title' | 'truth'> {
  const merged = a.clone().merge(b).bounds(2);
  const larger = a.estimate() >= b.estimate() ? a.bounds(2) : b.bounds(2);
  const estimate = Math.max(merged.estimate, larger.estimate);
  return {
    estimate,
    lower: Math.max(merged.lower, larger.lower),
    upper: Math.max(merged.upper, estimate),
    by: estimate === merged.estimate ? 'merge' : 'its larger part',
  };
}

type Bounds = Pick<Row, 'estimate' | 'lower' | 'upper'>;

/** |A| + |B| − |A ∪ B|, from the rounded estimates that the table shows, so that a reader gets the same result. */
function inclusionExclusion(a: Bounds, b: Bounds, union: Bounds): Bounds {
  const estimate = Math.round(a.estimate) + Math.round(b.estimate) - Math.round(union.estimate);
  // Assumes that the three errors are independent. They are correlated, by an unknown amount.
  const margin = Math.hypot(...[a, b, union].map(({ lower, upper }) => (upper - lower) / 2));
  return { estimate, lower: estimate - margin, upper: estimate + margin };
}

const methodOf = (sketch: HyperLogLog): string =>
  sketch.representation === 'dense' ? (sketch.hasMartingale ? 'martingale' : 'improved') : sketch.representation;

/** Registers that are higher than they were. */
export function countRaised(before: Uint8Array, after: Uint8Array): number {
  if (before.length !== after.length) return 0;
  return after.reduce((sum, rank, i) => sum + (rank > before[i]! ? 1 : 0), 0);
}
