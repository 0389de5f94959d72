/** Prints a warning. This package is compiled without the types of any runtime, so `console` is not declared. */
export const warn = (...parts: unknown[]): void =>
  (globalThis as { console?: { warn(...parts: unknown[]): void } }).console?.warn(...parts);
