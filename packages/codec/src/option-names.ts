/** Checks the names in an options object, so that a misspelt option is never ignored. */
import { outOfRange, requireOptions } from './bad-option.ts';

/**
 * Every option of `T`. The compiler rejects a table that omits one.
 *
 * @category Options
 */
export type OptionNames<T> = { readonly [K in keyof T]-?: true };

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

type Fields = Readonly<Record<string, unknown>>;

const MAX_NAME_LENGTH = 64;

/**
 * Returns the options unchanged, unless one is unknown. An option whose value is `undefined` counts as omitted.
 *
 * @param caller - Name of the function or class that takes the options, for use in messages.
 * @param names - All known options.
 * @throws TypeError if `options` is not an object.
 * @throws RangeError if an option is unknown. The message has the nearest known name.
 * @example
 * ```ts
 * import { resolveOptions } from '@dsys/codec';
 *
 * const options: { timeoutMs?: number } = JSON.parse('{ "timeout": 50 }');
 * try {
 *   resolveOptions('connect', options, { timeoutMs: true });
 * } catch (error) {
 *   console.log((error as Error).message); // → connect: unknown option "timeout". Did you mean "timeoutMs"?
 * }
 * ```
 * @category Options
 */
export function resolveOptions<T extends object>(
  caller: string,
  options: T,
  names: NoInfer<OptionNames<T>>,
  policy?: UnknownOptionPolicy,
): T {
  if (policy !== undefined) resolveOptions('resolveOptions', policy, { suggestions: true });

  const unknown = firstUnknown(options, names);
  if (unknown !== undefined) throw unknownOption(caller, unknown, names, policy);
  return options;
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
    if ((names as Fields)[name] !== true && (options as Fields)[name] !== undefined) return name;
  }
  return undefined;
}

function unknownOption(
  caller: string,
  option: string,
  names: object,
  { suggestions = {} }: UnknownOptionPolicy = {},
  advice = '',
): RangeError {
  if (Object.hasOwn(names, option)) return outOfRange(`names.${option}`, 'true', (names as Fields)[option]);

  const name = option.slice(0, MAX_NAME_LENGTH);
  const nearest = Object.hasOwn(suggestions, name) ? suggestions[name] : nearestName(name, names);
  const remedy =
    nearest === undefined ? `The options are: ${Object.keys(names).join(', ')}.` : `Did you mean "${nearest}"?`;
  const message = `${caller}: unknown option ${JSON.stringify(name)}. ${remedy}${advice}`;
  return Object.assign(new RangeError(message), { code: 'bad-option', option });
}

/**
 * Compares names by their shared letter pairs (the Dice coefficient). Unlike edit distance, this also matches a name
 * that lacks a whole word, such as `timeoutMs` for `requestTimeoutMs`.
 */
function nearestName(name: string, names: object): string | undefined {
  const wanted = letterPairs(name);
  let nearest: string | undefined;
  let bestScore = 0.4; // Below this score, a suggestion is more likely to mislead than to help.
  for (const candidate of Object.keys(names)) {
    const pairs = letterPairs(candidate);
    const score = (2 * pairs.intersection(wanted).size) / (pairs.size + wanted.size);
    if (score > bestScore) [nearest, bestScore] = [candidate, score];
  }
  return nearest;
}

function letterPairs(name: string): Set<string> {
  const padded = ` ${name.toLowerCase()} `;
  return new Set(Array.from({ length: padded.length - 1 }, (_, i) => padded.slice(i, i + 2)));
}
