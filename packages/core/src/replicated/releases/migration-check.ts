/**
 * Fails a dry run whose migration loses data, or does not add a new field. Its result must not:
 *
 * - lack a stored field that the new initial state lists, or have it with another class;
 * - have `undefined` in place of data, or more NaN or invalid dates than its input;
 * - have emptied a collection, unless the records have moved to another with their values unchanged;
 * - have a part that a snapshot would lose, such as a property of a `Map`;
 * - lack a field that is new in the initial state.
 *
 * The paths in `discards` are exempt. Only dry runs check, and never the activation, so the rules can change without
 * affecting the replay of any log.
 */
import { shortened } from '../../values/difference.js';
import type { Handlers } from '../definition.js';
import { isFieldName } from './generated-keys.js';
import { type Loss, lostValues } from './lost-values.js';
import { expressionOf, isCovered, type PathPattern } from './path-patterns.js';
import { listPaths, listSome } from './path-text.js';
import { isRecord, type MissingPath, missingIn, pathsOf, type StatePath, valueAt } from './state-paths.js';
import { ValueCounts } from './value-counts.js';

/** The log cuts an error to 200 characters, so the paths follow a short text, and the warning adds the remedy. */
export const LOSES_DATA = 'migrate loses data that discards does not list';
export const LACKS_FIELD = 'the result of migrate lacks';

/** A field of the new initial state. Unlike a `StatePath`, it may be undefined there, or belong to a large object. */
interface ListedField {
  readonly keys: readonly string[];
  readonly initialValue: unknown;
}

/** The check of the migration to one state version. A shard applies it to each of its values. */
export class MigrationCheck {
  private readonly handlers: Handlers;
  private readonly listed: readonly ListedField[];
  private readonly paths: readonly StatePath[];
  private readonly added: ReadonlySet<StatePath>;
  /** The paths that only the previous initial state has. */
  private readonly removed: readonly StatePath[];

  /** @param handlers - The application's definition of the new state version. */
  constructor(handlers: Handlers) {
    const [paths, oldPaths] = [pathsOf(handlers), pathsOf(handlers.previous!.handlers)];
    const isChecked = ({ keys }: ListedField): boolean => !isCovered(keys, handlers.discards);

    this.handlers = handlers;
    this.listed = fieldsOf(paths[0]!.initialValue).filter(isChecked);
    this.paths = paths.filter(isChecked);
    this.added = new Set(without(this.paths, oldPaths));
    this.removed = without(oldPaths, paths);
  }

  /**
   * Returns the result of `migrate`, which may change the input. It can pause at each `yield`.
   *
   * @throws Error with the paths at which the result is wrong.
   */
  *run(input: unknown, migrate: () => unknown): Generator<undefined, unknown> {
    const stored = this.listed.filter(({ keys }) => valueAt(input, keys) !== undefined);
    const expected = this.expectedPaths(input);
    const counts = new ValueCounts(this.handlers.discards);

    yield* counts.count('before', input);
    const result = migrate();
    counts.ignore(this.placeholders(result));
    yield* counts.count('after', result);

    const losses = outermost([...lostValues(counts.patterns), ...lostFields(result, stored)]);
    const lostPaths = losses.map(({ path }) => path);
    const missing = this.missingFields(result, expected).filter(({ keys }) => !isCovered(keys, lostPaths));

    const problems: string[] = [];
    if (losses.length > 0) problems.push(`${LOSES_DATA}: ${listSome(losses, describeLoss)}`);
    if (missing.length > 0) problems.push(`${LACKS_FIELD} ${listPaths(missing)}`);
    if (problems.length > 0) throw new Error(problems.join(', and '));
    return result;
  }

  /** The result needs the new fields, and those that the input has. It need not restore one that a command has deleted. */
  private expectedPaths(input: unknown): StatePath[] {
    const absent = missingIn(input, this.paths);

    // A generated key of the previous initial state has also changed since the cluster stored it.
    const parentsOfGenerated = this.removed.filter(({ keys }) => valueAt(input, keys) === undefined).map(parentOf);
    return this.paths.filter((path) => {
      if (!this.added.has(path)) return absent.every(({ id }) => id !== path.id);
      if (path.keys.length === 0 || valueAt(input, path.keys) !== undefined) return true;
      return isFieldName(path.keys.at(-1)!, this.handlers, parentsOfGenerated.includes(parentOf(path)));
    });
  }

  /** Returns the fields at which the result has the same `undefined` or NaN as the initial state. */
  private placeholders(result: unknown): PathPattern[] {
    return this.listed
      .filter(({ initialValue }) => initialValue === undefined || Number.isNaN(initialValue))
      .filter(({ keys, initialValue }) => Object.is(valueAt(result, keys), initialValue))
      .map(({ keys }) => keys);
  }

  private missingFields(result: unknown, expected: readonly StatePath[]): MissingPath[] {
    const isUnset = (path: StatePath): boolean =>
      this.added.has(path) && path.initialValue !== null && holdsUndefined(result, path.keys);
    return [
      ...missingIn(result, expected).filter(({ found }) => found !== 'NaN'),
      ...expected.filter(isUnset).map((path): MissingPath => ({ ...path, found: 'nothing' })),
    ];
  }
}

/** Lists the fields that are reached through plain objects. */
function fieldsOf(initialState: unknown): ListedField[] {
  const fields: ListedField[] = [{ keys: [], initialValue: initialState }];
  const seen = new Set<unknown>();
  for (const { keys, initialValue } of fields) {
    if (!isRecord(initialValue) || seen.has(initialValue)) continue;
    seen.add(initialValue);
    for (const [key, value] of Object.entries(initialValue)) fields.push({ keys: [...keys, key], initialValue: value });
  }
  return fields;
}

const lostFields = (result: unknown, stored: readonly ListedField[]): Loss[] =>
  stored.filter(({ keys }) => valueAt(result, keys) === undefined).map(({ keys }) => ({ path: keys, kind: 'missing' }));

/** Omits the losses that repeat an earlier one, or lie below it. */
function outermost(losses: readonly Loss[]): Loss[] {
  const byPath = new Map<string, Loss>();
  for (const loss of losses) {
    const isRepeated = (length: number): boolean => byPath.has(expressionOf(loss.path.slice(0, length)));
    if (!loss.path.some((_, i) => isRepeated(i + 1))) byPath.set(expressionOf(loss.path), loss);
  }
  return [...byPath.values()];
}

function holdsUndefined(state: unknown, keys: readonly string[]): boolean {
  const parent = valueAt(state, keys.slice(0, -1));
  const key = keys.at(-1);
  return key !== undefined && isRecord(parent) && Object.hasOwn(parent, key) && parent[key] === undefined;
}

const describeLoss = ({ path, kind }: Loss): string => `${shortened(expressionOf(path))} (${kind})`;

const parentOf = ({ keys }: StatePath): string => expressionOf(keys.slice(0, -1));

const without = (paths: readonly StatePath[], others: readonly StatePath[]): StatePath[] =>
  paths.filter(({ id }) => others.every((other) => other.id !== id));
