/** Option validation shared by the three protocols. */
import { resolveOptions } from '@dsys/codec';

export { checkInteger as integer } from '@dsys/codec/schema';

/** The names that a nested object of options may have. */
export type Names = Readonly<Record<string, true>>;

export const RANGE_NAMES: Names = { min: true, max: true };

/** The fields of a member. `since` is accepted so that the members from `status()` can be passed on. */
export const MEMBER_NAMES: Names = { id: true, incarnation: true, address: true, since: true };

/** Throws `RangeError` for an unknown name in the nested object `option`. Checking its type is left to the caller. */
export function checkNestedNames(option: string, value: unknown, names: Names): void {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) resolveOptions(option, value, names);
}

/** Copies the options that are listed in `names` and are not `undefined`, for a function that accepts no others. */
export function pickOptions<T extends object, N extends object>(given: T, names: N): Pick<T, keyof N & keyof T> {
  const entries = Object.keys(names).map((name) => [name, given[name as keyof T]]);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}
