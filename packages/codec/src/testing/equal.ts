import { builtInClassOf, isDate, isMap, isSet } from '../realms.ts';

/**
 * Tests two values for deep equality. Primitives are compared with `Object.is` (−0 differs from 0, and NaN equals NaN),
 * arrays and typed arrays element by element, maps and sets in any order, and objects by their own fields. Throws for
 * instances of a class without enumerable fields, because any two would compare equal.
 */
export function deepEqual(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  const tag = Object.prototype.toString.call(a);
  if (tag !== Object.prototype.toString.call(b)) return false;
  if (tag === '[object DataView]') return sameItems(bytesOf(a as DataView), bytesOf(b as DataView));
  if (Array.isArray(a) || ArrayBuffer.isView(a)) return sameItems(a as ArrayLike<unknown>, b as ArrayLike<unknown>);
  if (isMap(a) && isMap(b)) return a.size === b.size && sameInAnyOrder([...a], [...b]);
  if (isSet(a) && isSet(b)) return a.size === b.size && sameInAnyOrder([...a], [...b]);
  if (isDate(a) && isDate(b)) return Object.is(a.getTime(), b.getTime());
  return sameFields(a, b);
}

function sameItems(a: ArrayLike<unknown>, b: ArrayLike<unknown>): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (!deepEqual(a[i], b[i])) return false;
  return true;
}

const bytesOf = ({ buffer, byteOffset, byteLength }: DataView): Uint8Array =>
  new Uint8Array(buffer, byteOffset, byteLength);

/**
 * Compares two lists of equal length, ignoring order. Each item is matched only once, because a set can contain
 * distinct objects that are deeply equal.
 */
function sameInAnyOrder(a: readonly unknown[], b: readonly unknown[]): boolean {
  const left = [...b];
  return a.every((x) => {
    const at = left.findIndex((y) => deepEqual(x, y));
    if (at >= 0) left.splice(at, 1);
    return at >= 0;
  });
}

function sameFields(a: object, b: object): boolean {
  const prototype = Object.getPrototypeOf(a) as object | null;
  const arePlain = builtInClassOf(a) === 'Object' && builtInClassOf(b) === 'Object';
  if (!arePlain && prototype !== Object.getPrototypeOf(b)) return false;

  const keys = Object.keys(a);
  if (keys.length === 0 && prototype !== null && !arePlain) {
    throw new TypeError(
      `cannot compare instances of ${a.constructor?.name}, which have no enumerable fields; pass an \`equal\` function`,
    );
  }

  return (
    keys.length === Object.keys(b).length &&
    keys.every((key) => Object.hasOwn(b, key) && deepEqual(a[key as never], b[key as never]))
  );
}
