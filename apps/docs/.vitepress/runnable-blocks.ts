/**
 * Adds Run and Edit buttons to the code blocks that work in a browser. They are plain HTML, because generated pages have
 * no components. `runner/buttons.ts` handles their clicks.
 */
import { createHash } from 'node:crypto';
import type { MarkdownRenderer } from 'vitepress';
import { runsInBrowser } from '../../../scripts/check/snippets/browser.ts';
import { extract, promises } from '../../../scripts/check/snippets/extract.ts';

/** The landing page, the guides and the packages' READMEs. */
const MANUAL_PAGE = /^(?:index|guide\/.+|reference\/[^/]+\/index)\.md$/;
const SYMBOL_PAGE = /^reference\/.+\/(?:classes|functions|interfaces|variables)\//;
const CLASS_PAGE = /^reference\/.+\/classes\//;

/** Blocks that continue each other have the same `program`. */
const buttons = (program: number, id: string): string =>
  `<div class="run-bar" data-program="${program}" data-block="${id}">` +
  '<button type="button" class="kit-button small primary" data-action="run">Run</button>' +
  '<button type="button" class="kit-button small" data-action="edit">Edit</button>' +
  '<span class="run-status" aria-live="polite"></span></div>';

/** Returns the ID of a block in drafts and links. It stays the same when the rest of the page changes. */
function blockId(page: string, code: string, earlierCopies: number): string {
  return createHash('sha256').update(`${page} ${earlierCopies} ${code}`).digest('hex').slice(0, 10);
}

/** The markdown-it plugin. */
export function runnableBlocks(md: MarkdownRenderer): void {
  const programs = new WeakMap<object, number>();
  md.core.ruler.push('runnable_blocks', ({ src, tokens, env }) => {
    const page: string = env.relativePath ?? '';
    const isClass = CLASS_PAGE.test(page);
    const isSymbol = SYMBOL_PAGE.test(page);
    if (!isSymbol && !MANUAL_PAGE.test(page)) return;
    const { snippets } = extract(page, src);
    // In reverse, because a runnable block needs the blocks that it continues, even if they import nothing.
    const runnable = new Set<number>();
    for (const token of tokens.toReversed()) {
      // An example that prints nothing only illustrates a call.
      if (token.type !== 'fence' || (isClass && !token.content.includes('console.'))) continue;
      const firstLine = token.map![0] + 2;
      const snippet = snippets.find(({ lines }) => lines.some(({ line }) => line === firstLine));
      if (snippet === undefined) continue;
      // Other symbols' examples may need servers, unless the check of snippets verifies their output. It ignores stderr.
      const statesOutput = promises(snippet).length > 0 && !token.content.includes('console.error');
      if (isSymbol && !isClass && !statesOutput) continue;
      // A block runs without those that continue it, so they may need Node.js.
      const lines = snippet.lines.filter(({ line }) => line < token.map![1]);
      if (runsInBrowser({ ...snippet, lines })) runnable.add(snippet.line);
      if (runnable.has(snippet.line)) programs.set(token, snippet.line);
    }
  });
  const fence = md.renderer.rules['fence']!;
  md.renderer.rules['fence'] = (tokens, i, options, env, self) => {
    const html = fence(tokens, i, options, env, self);
    const program = programs.get(tokens[i]!);
    if (program === undefined) return html;

    const { content } = tokens[i]!;
    const id = blockId(
      env.relativePath,
      content,
      tokens.slice(0, i).filter((token) => token.content === content).length,
    );
    return html.replace(/<\/div>\s*$/, `${buttons(program, id)}</div>`);
  };
}
