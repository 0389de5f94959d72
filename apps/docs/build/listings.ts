/**
 * Highlights the source files that the reference links to. They are several megabytes of code, so this uses TypeScript's
 * parser instead of Shiki. `.vitepress/listing-pages.ts` turns the results into pages.
 *
 * `docs/decisions/0120-reference-links.md` has the reasons.
 */
import { type ProjectReflection, ReflectionKind, TypeScript as ts } from 'typedoc';
import { courseSourceFiles } from './declaration-links.ts';
import { readText } from './page-files.ts';
import { listingPageOf } from './repository-files.ts';

export interface Listing {
  /** The file's path in the repository. */
  readonly file: string;
  /** The page's path on the site. */
  readonly page: string;
  readonly html: string;
}

/** Each has a `--code-…` colour in `tokens.css`. */
type Colour = 'text' | 'comment' | 'keyword' | 'string' | 'constant' | 'name';

/** Returns the listing of each file that declares an export or one of its members, or that the course links to. */
export function listingsOf(project: ProjectReflection): Listing[] {
  const files = project
    .getReflectionsByKind(ReflectionKind.SomeExport | ReflectionKind.SomeMember)
    .flatMap((symbol) => (symbol.isDeclaration() ? (symbol.sources?.[0]?.fileName ?? []) : []));
  return [...new Set([...files, ...courseSourceFiles()])].flatMap((file) => {
    const page = listingPageOf(file);
    return page === undefined ? [] : { file, page, html: highlighted(readText(file).trimEnd()) };
  });
}

/** Returns TypeScript as HTML, with one element per line. Line 7 has the ID `L7`. */
export function highlighted(code: string): string {
  const file = ts.createSourceFile('listing.ts', code, ts.ScriptTarget.Latest);
  let html = '';
  let position = 0;
  function visit(node: ts.Node): void {
    const colour = colourOf(node, code);
    if (colour === undefined) return ts.forEachChild(node, visit);
    const start = node.getStart(file);
    html += syntax(code.slice(position, start)) + coloured(code.slice(start, node.end), colour);
    position = node.end;
  }
  visit(file);
  const lines = (html + syntax(code.slice(position))).split('\n');
  return lines.map((line, i) => `<span id="L${i + 1}">${line}\n</span>`).join('');
}

/** Returns the colour of a name or a literal. */
function colourOf(node: ts.Node, code: string): Colour | undefined {
  if (ts.isNumericLiteral(node) || ts.isBigIntLiteral(node)) return 'constant';
  if (ts.isLiteralExpression(node) || ts.isTemplateLiteralToken(node)) return 'string';
  if (!ts.isMemberName(node)) return undefined;
  if (/^[A-Z][A-Z\d_]+$/.test(node.text)) return 'constant';
  return /^[A-Z]/.test(node.text) || code[node.end] === '(' || code[node.end] === '<' ? 'name' : 'text';
}

/** Colours the text between names and literals, where every word outside a comment is a keyword. */
function syntax(text: string): string {
  return text.replace(/(\/\/.*|\/\*[\s\S]*?\*\/)|(\w+)|[&<]/g, (part, comment, keyword) =>
    coloured(part, comment ? 'comment' : keyword ? 'keyword' : 'text'),
  );
}

function coloured(text: string, colour: Colour): string {
  const escaped = text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
  return colour === 'text' ? escaped : escaped.replace(/[^\n]+/g, `<span class="${colour}">$&</span>`);
}
