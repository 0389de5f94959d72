/** Resolves deprecated option names for the duration of a call. */
import { isError, type OptionNames, resolveOptions } from '@dsys/codec';

/**
 * Calls `body` with the options under their current names. Programs compare `error.option`, so a validation error
 * reports the name that the caller wrote, even if that name is deprecated.
 */
export function withOptions<T extends object, R>(
  caller: string,
  options: T,
  names: NoInfer<OptionNames<T>>,
  body: (options: T) => R,
): R {
  const resolved = resolveOptions(caller, options, names);
  try {
    return body(resolved);
  } catch (error) {
    if (isError(error) && 'option' in error && typeof error.option === 'string') {
      let { option } = error;
      for (const [name, current] of Object.entries<true | string>(names)) {
        if (current !== true && options[name as keyof T] !== undefined) option = option.replace(current, name);
      }
      if (option !== error.option) error.option = option;
    }
    throw error;
  }
}
