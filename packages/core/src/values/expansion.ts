/**
 * Bounds the cost of traversing an untrusted value. With shared references, a few kilobytes can describe a value that is
 * arbitrarily deep or exponentially large. `String(value)` or `JSON.stringify(value)` in a command would then overflow
 * the stack or hang, on every member and again after every restart.
 */
import { isMap, isSet, isUint8Array } from '@dsys/codec';
import { MAX_DEPTH } from './cbor/format.ts';

/** Limit on the data that a traversal visits repeatedly, in approximate bytes. */
const MAX_REPEATED_BYTES = 16 * 2 ** 20;
/** The size at which each value is counted, in addition to its characters or bytes. */
const VALUE_BYTES = 16;

/**
 * Traverses a decoded value as a tree, and stops only at cycles.
 *
 * @param typedSizes - The sizes of the values of registered types, which are not traversed.
 * @throws Error if the tree is too deep or too large.
 */
export function checkExpansion(root: unknown, typedSizes?: ReadonlyMap<unknown, number>): void {
  const seen = new Set<object>();
  const ancestors = new Set<object>();
  let repeatedBytes = 0;

  const visit = (value: unknown, isInRepeated: boolean): void => {
    const isObject = typeof value === 'object' && value !== null;
    const isRepeated = isInRepeated || (isObject && seen.has(value));
    if (isRepeated) repeatedBytes += sizeOf(value) + (typedSizes?.get(value) ?? 0);
    if (repeatedBytes > MAX_REPEATED_BYTES) throw excessive(`more than ${MAX_REPEATED_BYTES} bytes`);
    if (!isObject || ancestors.has(value)) return;
    if (ancestors.size === MAX_DEPTH) throw excessive(`more than ${MAX_DEPTH} levels`);

    seen.add(value);
    if (typedSizes?.has(value)) return;

    ancestors.add(value);
    for (const child of childrenOf(value)) visit(child, isRepeated);
    ancestors.delete(value);
  };

  visit(root, false);
}

function sizeOf(value: unknown): number {
  if (typeof value === 'bigint') return VALUE_BYTES + value.toString(16).length;
  return VALUE_BYTES + (typeof value === 'string' || isUint8Array(value) ? value.length : 0);
}

function childrenOf(value: object): Iterable<unknown> {
  if (Array.isArray(value) || isSet(value)) return value;
  if (isMap(value)) return [...value.keys(), ...value.values()];
  return isUint8Array(value) ? [] : [...Object.keys(value), ...Object.values(value)];
}

const excessive = (what: string): Error =>
  new Error(`The shared references in the arguments expand to ${what}. Pass IDs in place of references.`);
