/** A sketch of the reader's list. */
import { HyperLogLog } from '@dsys/hll';
import { type ComparisonSteps, inBatches } from '../kit/comparison.ts';
import { bytes, number } from '../kit/format.ts';
import type { KeySet } from '../kit/keys.ts';

export function* compareCount({ keys, stream }: KeySet, precision: number): ComparisonSteps {
  const sketch = HyperLogLog.create({ precision });
  yield* inBatches(stream, (batch) => sketch.addMany(batch));

  const { estimate, lower, upper } = sketch.bounds(2);
  const rounded = (value: number): string => number(Math.round(value));
  yield {
    sketch: `A sketch of precision ${precision}, as chosen above, takes ${bytes(sketch.toBytes().length)}.`,
    rows: [
      {
        question: 'Distinct keys',
        estimate: rounded(estimate),
        exact: number(keys.length),
        statedError: `${rounded(lower)} to ${rounded(upper)}, about 95 % of the time`,
      },
    ],
  };
}
