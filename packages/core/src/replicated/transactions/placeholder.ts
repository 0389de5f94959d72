/**
 * What a container holds for an inserted instance of a registered class, until the commit. The state gets a copy, because
 * the instance may be a constant of the program. That copy cannot be made earlier, because the function may still change
 * the instance, and it cannot be filled later like an empty container.
 */
export class Placeholder {
  /** It is set before the first draft commits. */
  copy: object | null = null;
}

/** Returns the copy that replaces a placeholder once it exists, and any other value as it is. */
export const settled = (value: unknown): unknown => (value instanceof Placeholder ? (value.copy ?? value) : value);
