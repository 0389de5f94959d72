/** Finds lost data by comparing the counts of a migration's input and result. `migration-check.ts` states the rules. */
import { HashMultiset, hashOf } from './hash-multiset.ts';
import { unmovedPatterns, type ValuesByPattern } from './moved-values.ts';
import { ITEMS, type PathPattern } from './path-patterns.ts';
import type { Counts, Pattern, PatternTree } from './pattern-tree.ts';

export interface Loss {
  readonly path: PathPattern;
  readonly kind: 'missing' | 'emptied' | 'reset' | 'undefined' | 'NaN or invalid';
  /** Whether the loss is somewhere below the path, which is a link between records. */
  readonly isInLinkedRecords?: boolean;
  /** On a shard, a key that is affected. */
  readonly key?: string | undefined;
}

/** A pattern that values have left. They are lost unless they reappear elsewhere. */
interface Departure {
  readonly pattern: Pattern;
  readonly kind: Loss['kind'];
}

export function lostValues(tree: PatternTree): Loss[] {
  const departures = departuresBelow(tree.root);
  const departed: ValuesByPattern = new Map(departures.flatMap(departedValues));
  const unmoved = unmovedPatterns(tree, departed);

  // A collection that has moved without one of its fields is reported as that field, so that `discards` can be narrow.
  const lossesAt = (pattern: Pattern, kind: Loss['kind']): Loss[] => {
    const sources = pattern.subtree.filter((each) => departed.has(each));
    const lost = sources.filter((each) => unmoved.has(each));
    if (lost.length === 0) return kind === 'undefined' && sources.length === 0 ? [lossOf(pattern, kind)] : [];

    const isWhole = kind !== 'missing' || unmoved.has(pattern) || lost.length === sources.length;
    return isWhole ? [lossOf(pattern, kind)] : pattern.children.flatMap((child) => lossesAt(child, kind));
  };

  const gone = tree.patterns.filter((pattern) => (pattern.isDiscarded || unmoved.has(pattern)) && isDropped(pattern));
  return [
    ...invalidPatterns(tree).map((pattern) => lossOf(pattern, 'NaN or invalid')),
    ...undefinedSuccessors(tree, gone).map((pattern) => lossOf(pattern, 'undefined')),
    ...departures.flatMap(({ pattern, kind }) => lossesAt(pattern, kind)),
  ];
}

function lossOf({ path, before, after }: Pattern, kind: Loss['kind']): Loss {
  const isInResult = kind === 'undefined' || kind === 'NaN or invalid';
  return { path, kind, key: isInResult ? after.keyWithFault : before.keyWithData };
}

/** Returns the outermost departures at or below a pattern. */
function departuresBelow(pattern: Pattern): Departure[] {
  if (pattern.isDiscarded) return [];

  const kind = departureFrom(pattern);
  return kind === null ? pattern.children.flatMap(departuresBelow) : [{ pattern, kind }];
}

function departureFrom(pattern: Pattern): Loss['kind'] | null {
  const { before, after } = pattern;
  if (after.undefined > before.undefined && hasFewerData(pattern)) return 'undefined';
  if (isEmptied(pattern) || hasEmptiedDate(pattern)) return 'emptied';
  if (isGone(pattern) || hasLostName(pattern)) return 'missing';
  return isReset(pattern) ? 'reset' : null;
}

function departedValues({ pattern, kind }: Departure): [Pattern, HashMultiset][] {
  return pattern.subtree.flatMap((each): [Pattern, HashMultiset][] => {
    let values = each.before.values.minus(each.after.values);
    // A value that no command has changed is the program's own, so a migration may give it another default.
    if (kind === 'reset') values = values.except(HashMultiset.of([each.initial?.before, null].map(hashOf)));
    return each.isDiscarded || values.size === 0 ? [] : [[each, values]];
  });
}

/** Whether the result has nothing at a pattern. It may have `undefined` in place of null. */
const isGone = ({ before, after }: Pattern): boolean =>
  after.total === 0 || (before.data > 0 && after.total === after.undefined);

const isDropped = (pattern: Pattern): boolean =>
  typeof pattern.step === 'string' && pattern.before.data > 0 && isGone(pattern);

/** Whether one of the fields that share a pattern is gone. */
const hasLostName = ({ before, after }: Pattern): boolean =>
  before.names !== undefined && !before.names.isAmong(after.names ?? new HashMultiset());

/** Whether a pattern has lost more data than the removal of whole records explains. */
function hasFewerData({ step, before, after, parent }: Pattern, dataIn = ({ data }: Counts) => data): boolean {
  const isField = typeof step === 'string';
  const removedRecords = isField && dataIn(after) > 0 ? parent!.before.containers - parent!.after.containers : 0;
  return dataIn(before) - dataIn(after) > Math.max(0, removedRecords);
}

/**
 * Whether a date has become `{}`, as it does in a spread or a recursive copy. Empty objects that replace nulls do not count,
 * because they leave the number of values with content as it was.
 */
function hasEmptiedDate(pattern: Pattern): boolean {
  const { before, after } = pattern;
  if (after.dates >= before.dates || after.emptyObjects <= before.emptyObjects) return false;
  return hasFewerData(pattern, ({ data, emptyObjects }) => data - emptyObjects);
}

/** A collection also counts as emptied if it has become null. */
function isEmptied({ before, after, next }: Pattern): boolean {
  if (before.children === 0 || after.children > 0) return false;
  return after.containers > 0 || (after.data === 0 && after.null > before.null && next?.has(ITEMS) === true);
}

/**
 * Whether a number or text that an initial state lists has that initial value in the result, which can be null. On a shard,
 * it must have that for all keys.
 */
function isReset({ initial, before, after }: Pattern): boolean {
  if (initial === undefined || after.values.size < after.total) return false;

  const isComparable = (value: unknown): boolean =>
    isNumberOrText(value) || (value === null && before.containers === 0);
  return Object.values(initial).some(
    (value) => isComparable(value) && after.values.isAmong(HashMultiset.of([hashOf(value)])),
  );
}

const isNumberOrText = (value: unknown): boolean => ['number', 'bigint', 'string'].includes(typeof value);

/** Whether the new initial state has this very value at a pattern, so that the result may have it too. */
const startsAs = ({ initial }: Pattern, value: unknown): boolean =>
  initial !== undefined && 'after' in initial && Object.is(initial.after, value);

/** A stored NaN may move, so one in a new field counts only if the state has more of them than before. */
function invalidPatterns({ patterns }: PatternTree): Pattern[] {
  const checked = patterns.filter(({ isDiscarded }) => !isDiscarded);
  const unexpected = new Set(checked.filter((pattern) => !startsAs(pattern, Number.NaN)));
  const growth = [...unexpected].reduce((sum, { before, after }) => sum + after.invalid - before.invalid, 0);

  return checked
    .filter(({ before, after }) => after.invalid > before.invalid)
    .filter((pattern) => hasFewerData(pattern) || (growth > 0 && unexpected.has(pattern)));
}

/**
 * Returns the new fields that have only `undefined`, in the records that have lost a field. A rename that converts its values
 * lists the old path in `discards`, so nothing else would detect `{ cents: account.ballance }`.
 */
function undefinedSuccessors({ patterns }: PatternTree, dropped: readonly Pattern[]): Pattern[] {
  const records = new Set(dropped.map(({ record }) => record));
  const haveRecordsMoved = [...records].some(({ after }) => after.total === 0);

  return patterns
    .filter(({ before, after }) => before.total === 0 && after.undefined > 0 && after.undefined === after.total)
    .filter((pattern) => !pattern.isDiscarded && !startsAs(pattern, undefined))
    .filter(({ record }) => records.has(record) || (haveRecordsMoved && record.before.total === 0));
}
