/** A sketch of the reader's list. */
import { ConservativeCountMin, CountMinSketch } from '@dsys/cms';
import { type ComparisonRow, type ComparisonSteps, inBatches } from '../kit/comparison.ts';
import { abridged, bytes, counted, number, percent } from '../kit/format.ts';
import type { KeySet } from '../kit/keys.ts';
import type { State } from './state.ts';

const LISTED_KEYS = 5;

export function* compareCounts(
  { keys, counts, stream }: KeySet,
  { width, depth, update }: Pick<State, 'width' | 'depth' | 'update'>,
): ComparisonSteps {
  const sketch = (update === 'plain' ? CountMinSketch : ConservativeCountMin).create({ width, depth });
  yield* inBatches(stream, (batch) => sketch.addMany(batch));

  const bound = Math.floor(sketch.epsilon * sketch.total);
  const exact = new Map<string, number>();
  let beyondBound = 0;
  yield* inBatches(keys, (batch) => {
    for (const key of batch) {
      const count = counts[exact.size]!;
      exact.set(key, count);
      if (sketch.estimate(key) - count > bound) beyondBound++;
    }
  });

  const lookUp = (key: string): ComparisonRow => ({
    question: abridged(key),
    estimate: number(sketch.estimate(key)),
    exact: number(exact.get(key) ?? 0),
    statedError: `up to ${number(bound)} too high`,
  });
  const mostFrequent = [...counts.keys()].sort((a, b) => counts[b]! - counts[a]!).slice(0, LISTED_KEYS);
  yield {
    sketch:
      `A sketch with ${counted(depth, 'row')} of ${number(width)} counters, as chosen above, takes ${bytes(4 * width * depth)}. ` +
      `${percent(beyondBound / keys.length)} of your keys exceed the stated error, and theory allows ${percent(sketch.delta)}. ` +
      'These are the counts of the most frequent keys.',
    rows: mostFrequent.map((i) => lookUp(keys[i]!)),
    lookUp,
  };
}
