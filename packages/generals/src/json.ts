import { type ByteReader, readString } from '@dsys/codec';
import { GeneralsError } from './errors.ts';

/**
 * Encodes a value as a JSON key. Throws a `GeneralsError` with the code `not-plain` for values that JSON would drop or
 * change, because different states would then be merged.
 */
export function keyOf(value: unknown): string {
  try {
    return JSON.stringify(value, rejectNonJson);
  } catch (error) {
    if (error instanceof GeneralsError) throw error;
    throw new GeneralsError(
      'not-plain',
      'states and messages must be plain data, but one is circular or nested too deeply',
    );
  }
}

function rejectNonJson(this: unknown, name: string, value: unknown): unknown {
  // An object with `toJSON`, such as a date, has already been converted here.
  const given = (this as Readonly<Record<string, unknown>>)[name];
  if (given !== value) throw notPlain(name, given);
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return value;
  if (typeof value === 'number' && Number.isFinite(value)) return value;
  if (Array.isArray(value)) return value;
  if (typeof value === 'object' && isRecord(value)) return value;
  throw notPlain(name, value);
}

function notPlain(name: string, value: unknown): GeneralsError {
  const what = typeof value === 'object' ? (value?.constructor?.name ?? 'object') : String(value).slice(0, 40);
  return new GeneralsError('not-plain', `states and messages must be plain data, but ${name || 'a value'} is ${what}`);
}

export function isRecord(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  // An object of another realm (a frame, a worker's message) has another `Object.prototype`.
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** Reads a string of canonical JSON, exactly as `JSON.stringify` writes it. Memory use is proportional to the input. */
export function readJson<T>(reader: ByteReader, field: string, isRight: (value: unknown) => value is T): T {
  const text = readString(reader, field, reader.remaining);
  let value: unknown;
  let again: string;
  try {
    value = JSON.parse(text);
    // JSON that is nested too deeply for `stringify` is rejected here, before it reaches the core.
    again = JSON.stringify(value);
  } catch {
    throw reader.invalid(field, 'JSON', 'a syntax error');
  }

  if (again !== text) {
    throw reader.invalid(field, 'canonical JSON, as JSON.stringify writes it', text, 'decode-not-canonical');
  }
  if (!isRight(value)) throw reader.invalid(field, 'a valid value for this protocol', text);
  return value;
}
