/** Name checks for the options of node methods. The driver validates the values. */
import { type OptionNames, resolveOptions } from '@dsys/codec';
import { CALL_OPTION_NAMES, type CallOptions } from '@dsys/core/driver';
import type { CloseOptions } from '@dsys/wal';

/** Warns about unknown options of a request, and returns the options. */
export const callOptions = (caller: string, options: CallOptions): CallOptions =>
  checkNames(caller, options, CALL_OPTION_NAMES);

/** Warns about unknown options of `close`, and returns the options. */
export const closeOptions = (caller: string, options: CloseOptions): CloseOptions =>
  checkNames(caller, options, { abandon: true });

/** Never throws: the driver rejects a value that is not an options object. */
function checkNames<T extends object>(caller: string, options: T, names: NoInfer<OptionNames<T>>): T {
  const isObject = typeof options === 'object' && options !== null && !Array.isArray(options);
  return isObject ? resolveOptions(caller, options, names) : options;
}
