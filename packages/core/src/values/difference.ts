/** Compares two values of a service. Their bytes would not do, because those also depend on which objects are shared. */
import { areEqualBytes, isObject } from './cbor/format.ts';
import { temporalClassOf, temporalText } from './temporal.ts';
import { NO_TYPES, type RegisteredTypes, typeOf } from './value-format.ts';

/** A path through linked records can have thousands of steps, so a longer one keeps only its two ends. */
const MAX_PATH_LENGTH = 200;

/** Two values that must be equal, and their path. */
type Pair = readonly [left: unknown, right: unknown, path: string];

/**
 * Returns the path of the first difference, or null. The order of keys counts, because commands can observe it. Values of
 * registered types are compared by their bytes. It does not recurse, because a state may have any depth.
 */
export function firstDifference(
  left: unknown,
  right: unknown,
  name: string,
  types: RegisteredTypes = NO_TYPES,
): string | null {
  const compared = new Map<object, Set<object>>();
  const stack: Pair[] = [[left, right, name]];
  while (stack.length > 0) {
    const [a, b, path] = stack.pop()!;
    if (Object.is(a, b)) continue;
    if (!isObject(a) || !isObject(b)) return shortened(path);
    const partners = compared.get(a) ?? new Set();
    if (partners.has(b)) continue;
    compared.set(a, partners.add(b));
    const children = childPairs(a, b, path, types);
    if (children === null) return shortened(path);
    for (const pair of children.reverse()) stack.push(pair);
  }
  return null;
}

/** Returns the children that remain to be compared, or null if the objects themselves differ. */
function childPairs(a: object, b: object, path: string, types: RegisteredTypes): Pair[] | null {
  const [type, otherType] = [typeOf(types, a), typeOf(types, b)];
  if (type?.name !== otherType?.name) return null;
  if (type !== undefined) return areEqualBytes(new Uint8Array(type.toBytes(a)), otherType!.toBytes(b)) ? [] : null;
  if (tagOf(a) !== tagOf(b)) return null;
  const [ours, theirs] = [partsOf(a), partsOf(b)];
  if (ours.length !== theirs.length) return null;
  return ours.map(([step, value], i) => {
    const [otherStep, otherValue] = theirs[i]!;
    return step === otherStep ? [value, otherValue, path + step] : [step, otherStep, path];
  });
}

export const shortened = (path: string): string =>
  path.length <= MAX_PATH_LENGTH ? path : `${path.slice(0, MAX_PATH_LENGTH / 2)}…${path.slice(-MAX_PATH_LENGTH / 2)}`;

/** Unlike `instanceof`, it also works for objects from another realm, such as Jest's. */
const tagOf = (value: object): string => Object.prototype.toString.call(value).slice(8, -1);

/** A step in a path, and the value to which it leads. */
type Part = readonly [string, unknown];

export function partsOf(value: object): Part[] {
  const temporalClass = temporalClassOf(value);
  if (temporalClass !== null) return [['', temporalText(value, temporalClass)]];

  switch (tagOf(value)) {
    case 'Date':
      return [['', Number(value)]];
    case 'Map':
      return [...(value as Map<unknown, unknown>)].flatMap(([key, item]): Part[] => [
        ['.keys()', key],
        [`.get(${isObject(key) ? '…' : String(key)})`, item],
      ]);
    case 'Array':
    case 'Set':
    case 'Uint8Array':
      return Array.from(value as Iterable<unknown>, (item, i) => [`[${i}]`, item]);
    default:
      return Object.entries(value).map(([key, item]) => [`.${key}`, item]);
  }
}
