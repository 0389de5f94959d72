/** Links the names that a page's code blocks import from the packages to the reference. The text of a block is unchanged. */
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { MarkdownRenderer } from 'vitepress';
import { type ExportUrls, importsIn } from '../build/imports.ts';
import { DOCS } from '../build/paths.ts';

const CODE_BLOCK = /(<div class="language-[jt]s\b.*?<code>)(.*?)(?=<\/code>)/gs;
/** Matches a comment, a string, another tag or an entity, or else captures a word. */
const TOKEN = /<span style="color:var\(--code-(?:comment|string)\)[^>]*>[^<]*|<[^>]*>|&#?\w+;|([\w$]+)/g;
const DECLARED_NAME = /(?<=\b(?:const|let|function|class|interface) )[\w$]+/g;

/** The markdown-it plugin. It works on the finished HTML, because highlighting is asynchronous. */
export function codeLinks(md: MarkdownRenderer): void {
  const urls: ExportUrls = new Map(JSON.parse(readFileSync(join(DOCS, 'reference/exports.json'), 'utf8')));
  const render = md.renderAsync.bind(md);
  md.renderAsync = async (markdown, env) => withCodeLinks(await render(markdown, env), env?.relativePath ?? '', urls);
}

/** An import also counts in later blocks, which continue the program, until one of them gives the name another meaning. */
export function withCodeLinks(html: string, page: string, urls: ExportUrls): string {
  const links = new Map<string, string>();
  return html.replace(CODE_BLOCK, (_, start: string, block: string) => {
    const code = textOf(block);
    for (const [name, key] of importsIn(code)) {
      const target = `reference/${urls.get(key)}`;
      if (!urls.has(key) || target === page) links.delete(name);
      else links.set(name, posix.relative(posix.dirname(`/${page}`), `/${target}`).replace('.md', '.html'));
    }
    for (const name of code.match(DECLARED_NAME) ?? []) links.delete(name);
    return start + linked(block, links);
  });
}

function linked(block: string, links: ReadonlyMap<string, string>): string {
  const seen = new Set<string>();
  return block.replace(/.+/g, (line) =>
    line.replace(TOKEN, (token, word: string | undefined, offset: number) => {
      if (word === undefined || !links.has(word)) return token;
      const [before, after] = [textOf(line.slice(0, offset)), textOf(line.slice(offset + word.length))];
      const isProperty = /(?<!\.)\.$/.test(before) || after.startsWith(':');
      if (isProperty) return token;
      // The keyboard stops at each name only once per block.
      const tabIndex = seen.has(word) ? ' tabindex="-1"' : '';
      seen.add(word);
      return `<a class="symbol" href="${links.get(word)}"${tabIndex}>${word}</a>`;
    }),
  );
}

const textOf = (html: string): string => html.replace(/<[^>]*>/g, '');
