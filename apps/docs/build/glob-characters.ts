/** TypeDoc finds the packages with a glob that starts with the checkout's path, so some paths cannot work. */

/** Characters that have a meaning in a glob. A parenthesis has one only after an operator, as in `+(a|b)`. */
const GLOB_SYNTAX = /[?*[\]{}]|[+@!]\(/;

/** To resolve a relative glob, TypeDoc 0.28 escapes these (`escapeGlob`), and then misreads its result (`deriveRootDir`). */
const ESCAPED_BY_TYPEDOC = /[?*[\]{}()]/;

/** Returns an error message if TypeDoc cannot find the packages below `root` with this kind of glob. */
export function pathProblem(root: string, glob: 'absolute' | 'relative'): string | undefined {
  const [found] = (glob === 'absolute' ? GLOB_SYNTAX : ESCAPED_BY_TYPEDOC).exec(root) ?? [];
  if (found === undefined) return undefined;
  return `TypeDoc cannot read ${root}, because the path contains "${found}". Move the folder to a path without it.`;
}
