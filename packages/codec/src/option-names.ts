/** Checks the names in an options object: maps deprecated names to current ones and reports unknown names. */
import { outOfRange, requireOptions, wrongType } from './bad-option.js';

/**
 * Every option of `T`. The value is `true` for a current option, and the current name for a deprecated option.
 * The compiler rejects a table that omits an option.
 *
 * @category Options
 */
export type OptionNames<T> = { readonly [K in keyof T]-?: true | Extract<keyof T, string> };

/**
 * Settings of {@link resolveOptions}.
 *
 * @category Options
 */
export interface UnknownOptionPolicy {
  /**
   * Suggestions for likely mistakes that do not resemble the correct name, such as `{ replicationFactor: 'n' }`.
   *
   * @defaultValue none
   */
  readonly suggestions?: Readonly<Record<string, string>>;
}

const MAX_NAME_LENGTH = 64;

/**
 * Returns the options with every deprecated name replaced by its current name. The input is never modified.
 *
 * An unknown option is kept. It is reported once per process through `console.warn`, with the nearest known name.
 *
 * @param caller - Name of the function or class that takes the options, for use in messages.
 * @param names - All known options.
 * @throws TypeError if `options` is not an object.
 * @throws RangeError if both names of an option are given with different values, or if `strict` is set and an option
 * is unknown.
 * @example
 * ```ts
 * import { resolveOptions } from '@dsys/codec';
 *
 * interface Options {
 *   timeoutMs?: number;
 *   waitMs?: number; // The deprecated name of timeoutMs.
 * }
 * const options = resolveOptions<Options>('connect', { waitMs: 50 }, { timeoutMs: true, waitMs: 'timeoutMs' });
 * console.log(options.timeoutMs); // → 50
 * ```
 * @category Options
 */
export function resolveOptions<T extends object>(
  caller: string,
  options: T,
  names: NoInfer<OptionNames<T>>,
  policy?: UnknownOptionPolicy,
): T {
  if (typeof options !== 'object' || options === null || Array.isArray(options)) {
    throw wrongType('options', 'an object', options);
  }

  if (policy !== undefined) resolveOptions('resolveOptions', policy, { suggestions: true });

  const table = names as Readonly<Record<string, true | string>>;
  const given = options as Record<string, unknown>;
  for (const name of Object.keys(given)) {
    if (!Object.hasOwn(table, name) && given[name] !== undefined) throw unknownOption(caller, name, table, policy);
  }

  let resolved = given;
  for (const name in table) {
    const current = table[name]!;
    if (current === true || given[name] === undefined) continue;
    if (resolved[current] !== undefined && !Object.is(resolved[current], given[name])) {
      throw outOfRange(name, `omitted or equal to ${current}, which replaces it`, given[name]);
    }
    // The original is the prototype, so that inherited options and getters remain readable.
    if (resolved === given) resolved = Object.create(given, ownValues(given));
    Object.defineProperties(resolved, ownValues({ [current]: given[name], [name]: undefined }));
  }

  return resolved as T;
}

/**
 * {@link resolveOptions} for rings and sketches. Their options decide how stored data is laid out, so correcting a name
 * is not harmless.
 *
 * @internal
 */
export function resolveStructureOptions<T extends object>(
  caller: string,
  options: T,
  names: NoInfer<OptionNames<T>>,
  policy?: UnknownOptionPolicy,
): T {
  const unknown = firstUnknown(options, names);
  if (unknown === undefined) return options;

  const advice =
    ' Correcting the name can move keys or change sizes. If data depends on them, delete the option instead.';
  throw unknownOption(caller, unknown, names, policy, advice);
}

function firstUnknown(options: object, names: object): string | undefined {
  for (const name of Object.keys(requireOptions(options))) {
    if (!Object.hasOwn(names, name) && (options as Record<string, unknown>)[name] !== undefined) return name;
  }
  return undefined;
}

const ownValues = (object: object): PropertyDescriptorMap => Object.getOwnPropertyDescriptors({ ...object });

function unknownOption(
  caller: string,
  option: string,
  table: Readonly<Record<string, true | string>>,
  { suggestions = {} }: UnknownOptionPolicy = {},
  advice = '',
): RangeError {
  const name = option.slice(0, MAX_NAME_LENGTH);
  const nearest = Object.hasOwn(suggestions, name) ? suggestions[name] : nearestName(name, table);
  const remedy =
    nearest === undefined ? `The options are: ${Object.keys(table).join(', ')}.` : `Did you mean "${nearest}"?`;
  const message = `${caller}: unknown option ${JSON.stringify(name)}. ${remedy}${advice}`;
  return Object.assign(new RangeError(message), { code: 'bad-option', option });
}

/**
 * Compares names by their shared letter pairs (the Dice coefficient). Unlike edit distance, this also matches a name
 * that lacks a whole word, such as `timeoutMs` for `requestTimeoutMs`.
 */
function nearestName(name: string, table: Readonly<Record<string, true | string>>): string | undefined {
  const wanted = letterPairs(name);
  let nearest: string | undefined;
  let bestScore = 0.4; // Below this score, a suggestion is more likely to mislead than to help.
  for (const [candidate, current] of Object.entries(table)) {
    const pairs = letterPairs(candidate);
    const score = (2 * [...pairs].filter((pair) => wanted.has(pair)).length) / (pairs.size + wanted.size);
    if (score > bestScore) [nearest, bestScore] = [current === true ? candidate : current, score];
  }
  return nearest;
}

function letterPairs(name: string): Set<string> {
  const padded = ` ${name.toLowerCase()} `;
  return new Set(Array.from({ length: padded.length - 1 }, (_, i) => padded.slice(i, i + 2)));
}
