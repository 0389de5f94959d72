/** Lets `structuredClone` copy views, which the native function refuses. */
import type { ValueFormat } from '../../values/value-format.js';
import { copyValue } from '../../values/values.js';

type Clone = (value: unknown, options?: unknown) => unknown;

const globals = globalThis as unknown as { structuredClone: Clone };

/** Calls a function that has views of the state. */
export function withCloning<T>(format: ValueFormat, run: () => T): T {
  const native = globals.structuredClone;
  globals.structuredClone = (value, options) => {
    try {
      return native(value, options);
    } catch {
      return native(copyValue(value, 'value', format), options);
    }
  };

  try {
    return run();
  } finally {
    globals.structuredClone = native;
  }
}
