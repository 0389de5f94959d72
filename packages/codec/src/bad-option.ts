/**
 * The errors for bad options and arguments in all packages: the built-in `RangeError` and `TypeError`, with a stable
 * code and the name of the option. They are for the caller's mistakes. For bad bytes there is `DecodeError`, and for
 * our own mistakes `assert`.
 */

/** The fields that our `RangeError`s and `TypeError`s have for a bad option or argument. */
export interface BadOption {
  readonly code: 'bad-option';
  /** The option's name, as the caller wrote it. */
  readonly option: string;
}

/** `RangeError: n must be an integer of 1 or more, got 0`. */
export function outOfRange(option: string, range: string, value: unknown): RangeError & BadOption {
  return badOption(new RangeError(mustBe(option, range, value)), option);
}

/** `TypeError: id must be a string, got 7`. */
export function wrongType(option: string, type: string, value: unknown): TypeError & BadOption {
  return badOption(new TypeError(mustBe(option, type, value)), option);
}

/**
 * Returns the options unchanged. Throws `TypeError` for a value that is not an object. Otherwise a number would count
 * as an object without fields, and silently get all defaults.
 */
export function requireOptions<T extends object>(options: T): T {
  if (typeof options !== 'object' || options === null || Array.isArray(options))
    throw wrongType('options', 'an object', options);
  return options;
}

const badOption = <E extends Error>(error: E, option: string): E & BadOption =>
  Object.assign(error, { code: 'bad-option' as const, option });

/**
 * "n must be 1..5, got 7". Strings are quoted and cut short, and objects are not shown, since the value may be hostile.
 */
export function mustBe(what: string, expected: string, value: unknown): string {
  const shown =
    typeof value === 'string' ? JSON.stringify(value.slice(0, 40)) : Object(value) === value ? typeof value : value;
  return `${what} must be ${expected}, got ${String(shown)}`;
}
