/** Converts values to JSON, and refuses those whose contents `JSON.stringify` would drop without an error. */

import { isError, isMap, isSet, wrongType } from '@dsys/codec';
import { hasPrivateData } from './private-fields.ts';

/** A part of a value that JSON cannot represent. */
interface Loss {
  readonly description: string;
  /** The way to that part, such as `.quotas[0]`. */
  readonly path: string;
  readonly remedy: string;
}

const CONVERT = 'Convert it to a plain object, an array, a string, a finite number or null.';

const lossOf = (description: string, remedy = CONVERT): Loss => ({ description, path: '', remedy });

export function jsonOf(value: unknown): string {
  // JSON.stringify turns a promise into {}, which would replace the stored value.
  if (typeof (value as PromiseLike<unknown> | null)?.then === 'function') {
    throw wrongType('value', 'a value, not a promise (await it first)', value);
  }

  // This call refuses a cycle, so the search below ends. A replacer would make it several times slower.
  const json: string | undefined = JSON.stringify(value);
  if (json === undefined) throw wrongType('value', 'a value that JSON can represent', value);

  const loss = findLoss(value, '');
  if (loss === null) return json;
  const problem = `value${loss.path} is ${loss.description}, which JSON cannot represent.`;
  throw Object.assign(new TypeError(`${problem} ${loss.remedy}`), { code: 'bad-option', option: 'value' });
}

/** @param key - The value's index in its array, or its name in its object. */
function findLoss(given: unknown, key: string | number): Loss | null {
  let value = given;
  if (hasToJson(given)) {
    if (given.toJSON === Date.prototype.toJSON) return Number.isNaN(Number(given)) ? lossOf('an invalid Date') : null;
    value = given.toJSON(String(key));
  }

  switch (typeof value) {
    case 'number':
      return Number.isFinite(value) ? null : lossOf(String(value));
    case 'object':
      if (value === null) return null;
      return Array.isArray(value)
        ? findLossInArray(value)
        : findLossInObject(value, value === given && hasToJson(given));
    case 'symbol':
      return lossOf('a symbol');
    // An object omits an optional field or a method, whereas an array would get `null` in its place.
    case 'undefined':
      return typeof key === 'number' ? lossOf('undefined') : null;
    case 'function':
      return typeof key === 'number' ? lossOf('a function') : null;
    default:
      return null;
  }
}

const hasToJson = (value: unknown): value is { toJSON(key: string): unknown } =>
  typeof value === 'object' && value !== null && typeof (value as { toJSON?: unknown }).toJSON === 'function';

function findLossInArray(array: readonly unknown[]): Loss | null {
  for (let i = 0; i < array.length; i++) {
    const loss = findLoss(array[i], i);
    if (loss !== null) return { ...loss, path: `[${i}]${loss.path}` };
  }
  return null;
}

/** @param isOwnJson - Whether the object's `toJSON` returns the object itself, and so accepts its public fields. */
function findLossInObject(object: object, isOwnJson: boolean): Loss | null {
  const names = Object.keys(object);
  if (object.constructor !== Object) {
    const type = opaqueTypeOf(object, names);
    if (type !== null) return lossOf(`an object of type ${type}`);
    if (!isOwnJson && hasPrivateData(object, names)) {
      return lossOf('an instance with data in private fields', 'Give its class a toJSON method.');
    }
  }

  for (const name of names) {
    const loss = findLoss((object as Record<string, unknown>)[name], name);
    if (loss === null) continue;
    const step = /^[a-z_$][\w$]*$/i.test(name) ? `.${name}` : `[${JSON.stringify(name)}]`;
    return { ...loss, path: step + loss.path };
  }
  return null;
}

/** Returns the type of a built-in object whose contents are not its properties, or `null` for any other object. */
function opaqueTypeOf(object: object, names: readonly string[]): string | null {
  const type = Object.prototype.toString.call(object).slice('[object '.length, -1);
  // An application's class can have a `Symbol.toStringTag` too.
  const hidesContents = type !== 'Object' && names.length === 0;
  return hidesContents || isMap(object) || isSet(object) || isError(object) || ArrayBuffer.isView(object) ? type : null;
}
