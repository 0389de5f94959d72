/** Parsers for untrusted link data. Each throws a `RangeError` with a message for the user. */

/** The fields of an option or an action. */
export function fieldsOf(value: unknown): Record<string, unknown> {
  if (typeof value !== 'object' || value === null) throw new RangeError('This link contains an invalid step.');
  return value as Record<string, unknown>;
}

/** One of these values. */
export function oneOf<T>(what: string, value: unknown, choices: readonly T[]): T {
  if (!choices.includes(value as T)) throw new RangeError(`${what} is one of ${choices.join(', ')}.`);
  return value as T;
}

/** An integer in an inclusive range. */
export function integerIn(what: string, value: unknown, min: number, max: number): number {
  if (!Number.isInteger(value) || (value as number) < min || (value as number) > max)
    throw new RangeError(`${what} is a whole number from ${min.toLocaleString('en')} to ${max.toLocaleString('en')}.`);
  return value as number;
}

/** A step that this version does not know. */
export const unknownStep = (type: unknown): RangeError =>
  new RangeError(`This link holds a step that the demo does not know (“${String(type)}”).`);

/** A link holds every key that was typed, which limits their length. */
export const MAX_TYPED_KEY_LENGTH = 200;

/** A key that the reader has typed. */
export function readKey(value: unknown): string {
  if (typeof value !== 'string' || value.trim() === '') throw new RangeError('A key is a text that is not blank.');
  if (value.length > MAX_TYPED_KEY_LENGTH) {
    throw new RangeError(
      `This field takes ${MAX_TYPED_KEY_LENGTH} characters at most, and the key has ${value.length}.`,
    );
  }
  return value;
}
