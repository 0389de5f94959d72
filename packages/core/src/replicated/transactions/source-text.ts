/** Searches in the source text of a function, without a grammar. */

/** Returns the position of the bracket that matches a closing one. */
export function openingOf(text: string, closing: number): number {
  let depth = 0;
  for (let at = closing; at > 0; at--) {
    if (')]}'.includes(text[at]!)) depth++;
    if ('([{'.includes(text[at]!) && --depth === 0) return at;
  }
  return 0;
}

/** Removes everything in brackets. */
export function withoutGroups(text: string): string {
  const shorter = text.replace(/[([{][^()[\]{}]*[)\]}]/g, '');
  return shorter === text ? text : withoutGroups(shorter);
}

/** Returns the names that the parameters and variables of a function declare, each as often as it is declared. */
export function declaredNames(source: string): string[] {
  const variables = /\b(?:const|let|var)\b([^=;]*?)(?:=|;|\bof\b|\bin\b)/g;
  const parameters = /([\w$]+)\s*=>|\(([^()]*)\)\s*=>|(?:^[\w$\s]*|\bfunction\b[\w$\s]*)\(([^()]*)\)\s*\{/g;
  return [...source.matchAll(variables), ...source.matchAll(parameters)].flatMap(
    // A default value declares nothing.
    (match) =>
      match
        .slice(1)
        .join('')
        .replace(/=[^,]*/g, '')
        .match(/[\w$]+/g) ?? [],
  );
}
