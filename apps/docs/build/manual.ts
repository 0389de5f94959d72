/** Turns Markdown from elsewhere in the repository (package READMEs and pages in `docs/`) into pages of the site. */
import { posix } from 'node:path';
import { DOCS_FOLDER } from './paths.ts';

const RELATIVE_LINK = /\]\((?![a-z]+:|#|\/)([^)\s]+)\)/g;

export interface FrontPageParts {
  /** The package's folder in `packages/`. */
  readonly folder: string;
  readonly readme: string;
  /** TypeDoc's index page of the package. */
  readonly exports: string;
  /** Markdown links to the main classes and functions. */
  readonly main: readonly string[];
  /** A section to show before those of the README. */
  readonly lead?: string | undefined;
}

/** Returns a package's front page: its README with links to the main API after the introduction, then its exports. */
export function frontPage({ folder, readme, exports, main, lead }: FrontPageParts): string {
  const page = moved(readme, `packages/${folder}`, `reference/${folder}`);
  const introductionEnd = /^## /m.exec(page)?.index ?? page.length;
  // The line with the version and the guide moves from the exports to the top.
  const [heading = '', origin = ''] = /^# .*(\n\n<p class="origin">.*)?\n/.exec(exports) ?? [];
  return [
    page
      .slice(0, introductionEnd)
      .trimEnd()
      .replace(/^# .*/m, (title) => title + origin),
    `<div class="main-api">\n\n**API:** ${[...main, '[all exports](#all-exports)'].join(' · ')}\n\n</div>`,
    ...(lead ? [lead] : []),
    page.slice(introductionEnd).trimEnd(),
    `## All exports\n${demoted(exports.slice(heading.length))}`,
  ].join('\n\n');
}

/** Returns the glossary with a heading for each row of its tables, so that each term has a URL and a search result. */
export function glossaryPage(glossary: string): string {
  const entries = moved(glossary, 'docs', 'guide')
    .replace(/^\|.*\|\n\|[-:| ]+\|\n/gm, '')
    .replace(/^\| (.+?) \| (.+) \|$/gm, '<div class="term">\n\n### $1\n\n$2\n\n</div>\n');
  return `---\ntitle: Glossary\ngroup: Look-up\norder: 90\noutline: 2\n---\n\n${entries}`;
}

/** Returns `docs/benchmarks.md` as a guide. */
export function benchmarksPage(benchmarks: string): string {
  return `---\ntitle: Benchmarks\ngroup: Look-up\norder: 80\n---\n\n${moved(benchmarks, 'docs', 'guide')}`;
}

/** Adapts Markdown from the folder `from` of the repository to the folder `to` of the site. */
export function moved(markdown: string, from: string, to: string): string {
  const rebased = (path: string): string => posix.relative(`/${DOCS_FOLDER}/${to}`, posix.join('/', from, path));
  return prose(markdown, (text) =>
    withoutTags(text)
      .replace(RELATIVE_LINK, (_, path: string) => `](${rebased(path)})`)
      .replaceAll('{{', '&#123;&#123;'),
  );
}

/** Replaces the target of each link outside code. */
export function withLinks(markdown: string, change: (href: string) => string): string {
  return prose(markdown, (text) => text.replace(/(?<=\]\()[^)\s]+(?=\))/g, change));
}

/** Returns the targets of relative links, without their fragments. */
export function linksIn(markdown: string): string[] {
  return [...markdown.matchAll(RELATIVE_LINK)].map(([, link]) => link!.split('#')[0]!);
}

/** Moves all headings one level down. */
export function demoted(markdown: string): string {
  return prose(markdown, (text) => text.replace(/^#+ /gm, '#$&'));
}

/** Applies `change` to everything that is not code. */
function prose(markdown: string, change: (text: string) => string): string {
  return markdown
    .split(/(^```[\s\S]*?^```|`[^`\n]*`)/m)
    .map((part, i) => (i % 2 === 1 ? part : change(part)))
    .join('');
}

/** Vue would parse `Map<K, V>` in prose as the start of an element. */
function withoutTags(text: string): string {
  return text.replace(/<(?=[A-Za-z/])(?!(?:https?:|\/?(?:a|br|img|sub|sup|details|summary|kbd)\b))/g, '&lt;');
}
