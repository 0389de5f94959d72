/** Prints a warning for the author of a test. */
// biome-ignore lint/suspicious/noConsole: A simulation has no log.
export const warn = (...parts: unknown[]): void => console.warn(...parts);
