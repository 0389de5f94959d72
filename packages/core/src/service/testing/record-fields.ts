/** Lists the fields of *records*: the plain objects in a Map, a Set, an array, or an object that is used as a dictionary. */
import { classOf, isPlain } from '../../replicated/releases/state-paths.ts';

/** Other keys count as data, because generated IDs and times differ between two clusters. */
const FIELD_NAME = /^[\p{L}_$]+\d?$/u;

/** The values that two states have at one path, in which `[*]` stands for every item of a collection. */
interface Group {
  readonly path: string;
  readonly expected: readonly unknown[];
  readonly actual: readonly unknown[];
  /** The definition's initial value, or undefined inside a collection. */
  readonly initial?: unknown;
}

/** Returns the paths of the fields that all records of the state `expected` have, and some records of `actual` lack. */
export function missingRecordFields(expected: unknown, actual: unknown, initial: unknown): string[] {
  const missing: string[] = [];
  const seen = new Set<unknown>();
  const groups: Group[] = [{ path: 'state', expected: [expected], actual: [actual], initial }];

  for (const group of groups) {
    // Records may refer to each other in cycles.
    if (group.expected.every((value) => seen.has(value))) continue;
    for (const value of group.expected) seen.add(value);

    const [models, records] = [group.expected.filter(isPlain), group.actual.filter(isPlain)];
    const declared = isPlain(group.initial) ? group.initial : undefined;
    const fields = declared === undefined ? commonFields(models) : Object.keys(declared);
    for (const field of fields) {
      const path = `${group.path}.${field}`;
      if (declared === undefined && !records.every((record) => has(record, field))) missing.push(path);
      const valuesIn = (all: typeof records): unknown[] => [...new Set(all.map((record) => record[field]))];
      groups.push({ path, expected: valuesIn(models), actual: valuesIn(records), initial: declared?.[field] });
    }

    const itemsIn = (all: readonly unknown[]): unknown[] => [...new Set(all.flatMap((each) => itemsOf(each, fields)))];
    groups.push({ path: `${group.path}[*]`, expected: itemsIn(group.expected), actual: itemsIn(group.actual) });
  }

  return missing;
}

/** A command that computes with a missing field stores NaN in it. */
const has = (record: Record<string, unknown>, field: string): boolean =>
  Object.hasOwn(record, field) && record[field] !== undefined && !Number.isNaN(record[field]);

const commonFields = (records: readonly Record<string, unknown>[]): string[] =>
  Object.keys(records[0] ?? {}).filter((key) => FIELD_NAME.test(key) && records.every((record) => has(record, key)));

function itemsOf(value: unknown, fields: readonly string[]): unknown[] {
  if (isPlain(value)) return Object.entries(value).flatMap(([key, item]) => (fields.includes(key) ? [] : [item]));
  return ['Map', 'Set', 'Array'].includes(classOf(value) ?? '') ? [...(value as Set<unknown>).values()] : [];
}
