/**
 * Writes `llms.txt`, the site's index for language models, and a Markdown copy of each page that it lists.
 *
 * The format (https://llmstxt.org/#format) is a title, a summary as a blockquote, text without headings, and sections
 * that are lists of links. A reader may skip the section "Optional". A page's copy has its URL with `.md` appended.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { SiteConfig } from 'vitepress';
import { commandLinks } from '../build/command-pages.ts';
import { exampleGroups } from '../build/example-pages.ts';
import { withLinks } from '../build/manual.ts';
import { readText } from '../build/page-files.ts';
import { workspaceOf } from '../build/paths.ts';
import { inGroups } from './groups.ts';
import { guides } from './pages.ts';
import { resolveLink } from './repository-links.ts';

interface Entry {
  readonly title: string;
  /** The page's Markdown file, relative to the site's folder. */
  readonly page: string;
  readonly notes?: string;
}

const INSTALL =
  'The packages are ES modules. The guide "Installing" has the command that installs them. Links are relative to this file.';

const fileOf = (url: string): string => url.slice(1).replace(/html$/, 'md');
const copyOf = (page: string): string => page.replace(/\.md$/, '.html.md');

export function writeLlmsTxt({ pages, site, srcDir, outDir }: SiteConfig): void {
  const sections = sectionsOf(pages);
  const listed = new Set(sections.flatMap(([, entries]) => entries.map(({ page }) => page)));
  for (const page of listed)
    writeFileSync(join(outDir, copyOf(page)), plainMarkdown(readFileSync(join(srcDir, page), 'utf8'), page, listed));

  const item = ({ title, page, notes }: Entry): string => `- [${title}](${copyOf(page)})${notes ? `: ${notes}` : ''}`;
  const lists = sections.map(([name, entries]) => `## ${name}\n\n${entries.map(item).join('\n')}`);
  const blocks = [`# ${site.title}`, `> ${site.description}`, INSTALL, ...lists];
  writeFileSync(join(outDir, 'llms.txt'), `${blocks.join('\n\n')}\n`);
}

/** Lists the packages, guides and examples among `pages`. A partial build has only some of them. */
function sectionsOf(pages: readonly string[]): [name: string, entries: Entry[]][] {
  const packages = pages
    .filter((page) => /^reference\/[^/]+\/index\.md$/.test(page))
    .map((page) => {
      const { name, description } = JSON.parse(readText(`${workspaceOf(page.split('/')[1]!)}/package.json`));
      return { title: name, page, notes: description };
    });
  const commands = commandLinks()
    .map(({ text, link }) => ({ title: text, page: link.slice(1) }))
    .filter(({ page }) => pages.includes(page));
  const examples = exampleGroups()
    .flatMap(({ rows }) => rows)
    .map(({ title, url }) => ({ title: `Example: ${title}`, page: fileOf(url) }))
    .filter(({ page }) => pages.includes(page));
  const sections = new Map<string, Entry[]>([['Packages', packages]]);
  for (const group of inGroups(guides())) {
    const entries = group.pages.map(({ title, url }) => ({ title, page: fileOf(url) }));
    sections.set(group.name, entries);
  }
  sections.set('Optional', [...commands, ...examples]);
  return [...sections].filter(([, entries]) => entries.length > 0);
}

/** Removes a page's frontmatter, script, drawings and widgets. Its links lead to other copies, or else to HTML pages. */
function plainMarkdown(markdown: string, page: string, copied: ReadonlySet<string>): string {
  const text = markdown
    .replace(/^---\r?\n.*?\n---/s, '')
    .replace(/^(<script setup.*?<\/script>|<svg.*?<\/svg>|<!-- widget: \S+ -->|<[A-Z]\w+ \/>)\s*/gms, '');
  return withLinks(text.trimStart(), (href) => {
    const target = resolveLink(href, page);
    if (!('href' in target)) return href;
    return target.href.replace(/^[^:#]+\.md(?=#|$)/, (file) =>
      copied.has(posix.join(posix.dirname(page), file)) ? copyOf(file) : file.replace(/md$/, 'html'),
    );
  });
}
