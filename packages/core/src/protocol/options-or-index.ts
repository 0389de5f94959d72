import { type OptionNames, resolveOptions } from '@dsys/codec';

const NO_OPTIONS = {};

/**
 * Returns an optional options argument, and throws for an unknown name in it. A number counts as no options, because
 * `machines.map(withSessions)` passes an index there.
 */
export function optionsOrIndex<T extends object>(
  caller: string,
  options: T | undefined,
  names: NoInfer<OptionNames<T>>,
): T {
  if (options === undefined || typeof options === 'number') return NO_OPTIONS as T;
  return resolveOptions(caller, options, names);
}
