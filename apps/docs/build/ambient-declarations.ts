/** Hides the `declare` lines of examples, which only let `npm run check -- snippets` compile them. */

/** Matches a declaration, and captures its first name and its trailing comment. */
const DECLARATION = /^declare (?:const|function) ([\w$]+).*;(?: \/\/ (.*))?\n/gm;
const NAMED_IMPORT = /^import (?:type )?\{ ([^}]*) \} from '[^']+';\n/gm;

/**
 * Returns a fenced code block without its declarations, and without the imports that only they used. A declaration's
 * comment stays, because it explains where the value comes from.
 */
export function withoutDeclarations(block: string): string {
  const code = block.replace(DECLARATION, '');
  if (code === block) return block;

  const usedNames = new Set(code.replace(NAMED_IMPORT, '').match(/[\w$]+/g));
  const shown = block
    .replace(DECLARATION, (_, name: string, comment?: string) => (comment ? `// ${name}: ${comment}\n` : ''))
    .replace(NAMED_IMPORT, (statement, list: string) => {
      const used = list.split(', ').filter((specifier) => usedNames.has(specifier.split(' ').at(-1)!));
      return used.length > 0 ? statement.replace(list, used.join(', ')) : '';
    })
    .replace(/\n{3,}/g, '\n\n');

  // The block is no longer a complete program, so it must not get a Run button.
  return shown.replace(/^```.*\n+/, '```ts fragment: its declarations are hidden\n');
}
