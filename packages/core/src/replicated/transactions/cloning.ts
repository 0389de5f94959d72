/** Lets `structuredClone` copy views and Temporal values, which the native function refuses. */
import type { ValueFormat } from '../../values/value-format.ts';
import { copyValue } from '../../values/values.ts';

type Clone = (value: unknown, options?: unknown) => unknown;

const globals = globalThis as unknown as { structuredClone: Clone };

/** The latest replacement. It is reused, because creating one for each command would slow down small ones. */
let latest: { readonly format: ValueFormat; readonly native: Clone; readonly clone: Clone } | null = null;

/** Replaces the global function, and returns the previous one for {@link endCloning}. */
export function beginCloning(format: ValueFormat): Clone {
  const native = globals.structuredClone;
  if (latest?.format !== format || latest.native !== native) {
    latest = { format, native, clone: cloneOf(native, format) };
  }
  globals.structuredClone = latest.clone;
  return native;
}

export function endCloning(native: Clone): void {
  globals.structuredClone = native;
}

const cloneOf =
  (native: Clone, format: ValueFormat): Clone =>
  (value, options) => {
    try {
      return native(value, options);
    } catch {
      return cloneOfCopy(native, copyValue(value, 'value', format), options, format);
    }
  };

/** The copy has no views, so the native function refuses it only for a Temporal value, or for its options. */
function cloneOfCopy(native: Clone, copy: unknown, options: unknown, { hasTemporal }: ValueFormat): unknown {
  try {
    return native(copy, options);
  } catch (error) {
    if (hasTemporal && options === undefined && (error as Error).name === 'DataCloneError') return copy;
    throw error;
  }
}
