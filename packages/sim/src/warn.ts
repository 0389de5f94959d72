/** Prints a warning. This package is compiled without the types of any runtime, so `console` is not declared. */
export const warn = (message: string): void =>
  (globalThis as { console?: { warn(message: string): void } }).console?.warn(message);
