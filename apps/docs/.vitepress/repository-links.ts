/**
 * Renders links to files of the repository. The site cannot know where the repository is hosted, so a link leads to the
 * page that shows the file. A link to a file without a page, such as a binary file, becomes the file's path.
 */
import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { MarkdownRenderer } from 'vitepress';
import { declarationOf } from '../build/declaration-links.ts';
import { DOCS_FOLDER, ROOT } from '../build/paths.ts';
import { listingPageOf, pageOf } from '../build/repository-files.ts';

/**
 * Resolves a link on `page`, a path in the site's folder. Returns the link to use, or the path of a repository file
 * that has no page.
 */
export function resolveLink(href: string, page: string): { href: string } | { path: string } {
  if (/^([a-z]+:|#|\/)/i.test(href)) return { href };
  const [target = '', fragment] = href.split('#');
  const folder = posix.dirname(page);
  const path = posix.join(DOCS_FOLDER, folder, target);

  // The reference is not in the repository. A link to it names a source file for GitHub, and the page in its fragment.
  if (fragment?.startsWith('reference/')) return { href: posix.relative(`/${folder}`, `/${fragment}.md`) };

  const [shown, anchor = fragment] = pageOf(path)?.split('#') ?? [];
  if (shown === undefined) return { path };
  const relative = posix.relative(`/${folder}`, `/${shown}`);
  return { href: anchor === undefined ? relative : `${relative}#${anchor}` };
}

/** The markdown-it plugin. A link to a missing file is an error. */
export function repositoryLinks(md: MarkdownRenderer): void {
  md.core.ruler.after('inline', 'repository_links', ({ tokens, env }) => {
    const page: string = env.relativePath ?? 'index.md';
    for (const { children } of tokens) {
      for (const [start, open] of (children ?? []).entries()) {
        if (open.type !== 'link_open') continue;
        const declaration = page.startsWith('course/') && declarationOf(open.attrGet('href')!);
        if (declaration) {
          // A listing is not a VitePress page, so it must bypass the router and the check for dead links.
          const content = `<a href="../${listingPageOf(declaration.file)}#L${declaration.line}" target="_self">`;
          Object.assign(open, { type: 'html_inline', content });
          continue;
        }

        const target = resolveLink(open.attrGet('href')!, page);
        if ('href' in target) {
          open.attrSet('href', target.href);
          continue;
        }
        if (!existsSync(join(ROOT, decodeURI(target.path))))
          throw new Error(`${page} links to ${target.path}, which does not exist; correct the link`);
        const end = children!.findIndex(({ type }, i) => i > start && type === 'link_close');
        const text = children!.slice(start, end).reduce((all, { content }) => all + content, '');
        const path = text.includes('/') && target.path.includes(text) ? '' : md.utils.escapeHtml(target.path);
        Object.assign(open, { type: 'html_inline', content: '<span class="repository-file">' });
        Object.assign(children![end]!, { type: 'html_inline', content: `${path && ` (<code>${path}</code>)`}</span>` });
      }
    }
  });
}
