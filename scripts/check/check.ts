/**
 * The interface of a check. A check reads the tree below `root` without changing it, and returns findings with a
 * location, a problem and a remedy. `main.ts` runs the checks, and `fix.ts` applies automatic fixes.
 */

/** A static check of one condition that the repository must satisfy. */
export interface Check {
  readonly name: string;
  /** One sentence that states the condition being checked. */
  readonly holds: string;
  /** Whether the check reads `dist`. If so, `main.ts` builds the packages first. */
  readonly needsBuild: boolean;
  /** Returns the findings, if any. `note` reports progress. */
  run(root: string, note: (line: string) => void): Promise<readonly Finding[]>;
}

/** A violation that a check found. */
export interface Finding {
  /** `path:line`, a path, or a package; always relative to the root. */
  readonly at: string;
  /** The problem. */
  readonly what: string;
  /** The remedy. */
  readonly todo: string;
}
