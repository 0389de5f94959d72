/** Finds lost data by comparing the counts of a migration's input and result. */
import { ITEMS, KEYS, type PathPattern, type Step } from './path-patterns.js';
import type { Counts, Pattern } from './value-counts.js';

export interface Loss {
  readonly path: PathPattern;
  readonly kind: 'missing' | 'undefined' | 'NaN or invalid' | 'emptied';
}

export function lostValues(patterns: readonly Pattern[]): Loss[] {
  // Only totals can follow a value that has moved. Keys are left out, because a `Map` may become an array.
  const values = patterns.filter((pattern) => stepOf(pattern) !== KEYS);
  const growthOf = (count: keyof Counts, all = patterns): number =>
    all.reduce((sum, { before, after }) => sum + after[count] - before[count], 0);
  const hasMoreInvalid = growthOf('invalid') > 0;

  // After `{ cents: account.ballance }`, a new field is undefined, and the old one is gone without a replacement.
  const hasMisspeltRename =
    growthOf('undefined') > 0 &&
    growthOf('data', values) < 0 &&
    values.some(({ before, after }) => before.data > 0 && after.data === 0);

  // After `{ lendings: new Map(state.laons) }`, a new collection is empty, and the old one is gone.
  const hasEmptySuccessor = values.some(
    ({ path, before, after }) =>
      before.data === 0 && after.containers > 0 && after.children === 0 && !path.includes(ITEMS),
  );

  const kindOf = (pattern: Pattern): Loss['kind'] | null => {
    const { before, after } = pattern;
    const hasLostData = hasFewerData(pattern);
    if (after.invalid > before.invalid && (hasLostData || hasMoreInvalid)) return 'NaN or invalid';
    if (after.undefined > before.undefined && (hasLostData || (hasMisspeltRename && before.data === 0))) {
      return 'undefined';
    }
    const hasLostRecords = isEmptied(pattern) || (hasEmptySuccessor && isDropped(pattern));
    return hasLostRecords && !hasMoved(pattern) ? 'emptied' : null;
  };

  // The sums are by last step, which a record's fields keep when it moves.
  let hashGrowth: Map<Step | undefined, number> | undefined;
  const hasMoved = (collection: Pattern): boolean => {
    hashGrowth ??= hashGrowthByStep(values);
    return descendantsOf(collection).every((pattern) => !hashGrowth!.get(stepOf(pattern)));
  };

  return patterns.flatMap((pattern) => {
    const kind = kindOf(pattern);
    return kind === null ? [] : [{ path: pattern.path, kind }];
  });
}

const stepOf = ({ path }: Pattern): Step | undefined => path.at(-1);

/** Whether a pattern has lost more data than the removal of whole records explains. */
function hasFewerData(pattern: Pattern): boolean {
  const { before, after, parent } = pattern;
  const isField = typeof stepOf(pattern) === 'string';
  const removedRecords = isField && after.data > 0 ? parent!.before.containers - parent!.after.containers : 0;
  return before.data - after.data > Math.max(0, removedRecords);
}

/** A collection also counts as emptied if it has become null. An object with fields does not, because it is one value. */
function isEmptied({ before, after, next }: Pattern): boolean {
  if (before.children === 0 || after.children > 0) return false;
  return after.containers > 0 || (after.data === 0 && after.null > before.null && next?.has(ITEMS) === true);
}

/** Whether a collection with records is gone, other than as a field of records. */
const isDropped = ({ path, before, after, next }: Pattern): boolean =>
  before.children > 0 && after.data === 0 && next?.has(ITEMS) === true && !path.includes(ITEMS);

const descendantsOf = ({ next }: Pattern): Pattern[] =>
  [...(next?.values() ?? [])].flatMap((child) => [child, ...descendantsOf(child)]);

function hashGrowthByStep(patterns: readonly Pattern[]): Map<Step | undefined, number> {
  const growth = new Map<Step | undefined, number>();
  for (const pattern of patterns) {
    const step = stepOf(pattern);
    growth.set(step, ((growth.get(step) ?? 0) + pattern.after.hashSum - pattern.before.hashSum) | 0);
  }
  return growth;
}
