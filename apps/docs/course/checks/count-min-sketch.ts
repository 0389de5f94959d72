/** Compares the reader's estimates with the true counts, in small sketches with many collisions. */
import { xxh32 } from '@dsys/hash';
import { counted, number } from '../../demos/kit/format.ts';
import type { Picture } from '../model.ts';
import { type Check, isIntegerIn, reject, type Solution } from '../worker/solution.ts';
import { range } from './range.ts';

const WIDTH = 8;
const SKETCHES = 30;
/** The true count of each key. A few keys are popular, as in real traffic. */
const COUNTS = [400, 150, 60, 25, 12, 8, 5, 3, 2, 2, 1, 0];
/** Exposes a search for the minimum that starts from an arbitrary large number. It is too wide to draw. */
const HUGE_COUNT = 2_000_000_000;

interface Query {
  readonly key: string;
  readonly count: number;
  readonly estimate: number;
  /** The key's counter in each row. */
  readonly counters: readonly number[];
  readonly picture: Picture;
}

function queriesOf(solution: Solution, seed: number, counts = COUNTS): Query[] {
  const rows = range(3 + (seed % 3)).map(() => new Array<number>(WIDTH).fill(0));

  function columnOf(key: string, row: number): number {
    if (!isIntegerIn(Number(row), 0, rows.length - 1)) {
      throw new RangeError(`columnOf(key, row) needs a row number from 0 to ${rows.length - 1}.`);
    }
    return xxh32(`${row} ${key}`, seed) % WIDTH;
  }

  const pages = counts.map((count, i) => ({ key: `/page/${i + 1}`, count }));
  for (const { key, count } of pages) {
    for (const [i, row] of rows.entries()) row[columnOf(key, i)]! += count;
  }

  return pages.map(({ key, count }) => ({
    key,
    count,
    estimate: solution.result<number>(
      'estimate',
      [structuredClone(rows), key, columnOf],
      'a finite number',
      Number.isFinite,
    ),
    counters: rows.map((row, i) => row[columnOf(key, i)]!),
    picture: {
      type: 'cells',
      columns: WIDTH,
      rows: rows.map((row, i) => ({
        cells: row.map((text, column) => ({ text, isMarked: column === columnOf(key, i) })),
      })),
      caption: `The sketch. The counters of ${key} are outlined.`,
    },
  }));
}

/** Returns the query with the largest error, if that is positive. */
function worstQuery(solution: Solution, errorOf: (query: Query) => number): Query | undefined {
  return range(SKETCHES)
    .flatMap((seed) => queriesOf(solution, seed))
    .filter((query) => errorOf(query) > 0)
    .sort((a, b) => errorOf(b) - errorOf(a))[0];
}

const describe = ({ key, count, estimate, counters }: Query): string =>
  `${key} was viewed ${counted(count, 'time')}, and you estimated ${number(estimate)}. Its counters are ${counters.join(', ')}.`;

function checkNeverTooLow(solution: Solution): string {
  const worst = worstQuery(solution, ({ count, estimate }) => count - estimate);
  if (worst) {
    reject({
      text: `An underestimate: ${describe(worst)} Each of them includes all views of this page.`,
      picture: worst.picture,
    });
  }

  const huge = queriesOf(solution, 0, [HUGE_COUNT])[0]!;
  if (huge.estimate < huge.count) reject({ text: `An underestimate: ${describe(huge)} A count has no upper limit.` });
  return `No estimate is below the true count, for ${COUNTS.length} keys in each of ${SKETCHES} sketches with three to five rows.`;
}

function checkTight(solution: Solution): string {
  const worst = worstQuery(solution, ({ counters, estimate }) => estimate - Math.min(...counters));
  if (worst) {
    reject({
      text: `Too high: ${describe(worst)} Other pages can only add to a counter, so which one is closest to the truth?`,
      picture: worst.picture,
    });
  }
  return `All ${COUNTS.length * SKETCHES} estimates are as low as the key’s counters allow.`;
}

export const countMinSketch: Check = { Guarantee: checkNeverTooLow, Accuracy: checkTight };
