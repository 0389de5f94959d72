/** Generates a page for each repository file that the site links to, such as a decision record or a test. */
import { posix } from 'node:path';
import { linksIn, moved } from './manual.ts';
import { listing, readText, WIDE_LAYOUT } from './page-files.ts';
import { entriesOf, isFolder, pageOf } from './repository-files.ts';

/** On the site, such a link leads to the reference, so its file needs no page. */
const REFERENCE_LINK = /\]\([^)\s]+#reference\//g;

/** Returns the pages of `source/` that the given Markdown files link to, directly or through each other. */
export function sourcePages(documents: readonly string[]): Map<string, string> {
  const linkedFrom = (file: string): string[] =>
    linksIn(readText(file).replace(REFERENCE_LINK, '')).map((link) => posix.join(posix.dirname(file), link));
  const pages = new Map<string, string>();
  const folders = new Map<string, string>();
  const paths = documents.flatMap(linkedFrom);
  // The loop also visits the paths that it appends.
  for (const path of paths) {
    const page = pageOf(path);
    if (!page?.startsWith('source/') || pages.has(page)) continue;
    if (isFolder(path)) {
      folders.set(page, path);
      const markdownFiles = entriesOf(path).filter((name) => name.endsWith('.md'));
      paths.push(...markdownFiles.map((name) => posix.join(path, name)));
    } else if (path.endsWith('.md')) {
      pages.set(page, documentPage(path, page));
      paths.push(...linkedFrom(path));
    } else pages.set(page, unindexedPage(path, listing(path)));
  }
  // A folder's page is its README, if it has one.
  for (const [page, path] of folders) if (!pages.has(page)) pages.set(page, unindexedPage(path, fileList(path, pages)));
  return pages;
}

function documentPage(path: string, page: string): string {
  const markdown = moved(readText(path), posix.dirname(path), posix.dirname(page));
  return markdown.replace(/^# .*$/m, (title) => `${title}\n\n${origin(path)}`);
}

function unindexedPage(path: string, body: string): string {
  return `---\nsearch: false\n${WIDE_LAYOUT}\n---\n\n# ${posix.basename(path)}\n\n${origin(path)}\n\n${body}\n`;
}

/** Lists a folder's entries, with links to those that have a page. */
function fileList(folder: string, pages: ReadonlyMap<string, string>): string {
  return entriesOf(folder)
    .map((name) => {
      const page = pageOf(posix.join(folder, name));
      return page !== undefined && pages.has(page) ? `- [\`${name}\`](/${page})` : `- \`${name}\``;
    })
    .join('\n');
}

function origin(path: string): string {
  return `<p class="origin"><code>${path}</code> in the repository</p>`;
}
