/** Prints a warning. The package uses only standard ECMAScript, which has no `console`. */
export function warn(text: string): void {
  (globalThis as { console?: { warn(text: string): void } }).console?.warn(text);
}
