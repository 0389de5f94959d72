/**
 * Hides properties that hold secrets from `console.log`, `JSON.stringify` and loggers. They stay readable and writable.
 *
 * @internal
 */
export function hideProperties(object: object, ...names: string[]): void {
  for (const name of names) {
    Object.defineProperty(object, name, { enumerable: false, writable: true, configurable: true });
  }
}
