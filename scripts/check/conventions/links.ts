/**
 * Checks that the relative links of the Markdown files work on GitHub. The site gives its headings the same anchors, and
 * its own tests check the links between the built pages.
 */
import { posix } from 'node:path';
import GithubSlugger from 'github-slugger';
import type { Finding } from '../check.ts';
import type { Repository } from '../workspace.ts';

const EXEMPT = /^\.changeset\/|\/api\.md$|^tests\/released\/test\/vectors\//;
const CODE_BLOCK = /^ *(`{3,}).*?^ *\1/gms;
const RELATIVE_LINK = /\]\((?![a-z]+:|\/)([^)\s#]*)(?:#([^)\s]*))?\)/g;
const LINK_TARGET = /(?<=\])\([^)]*\)/g;

/** Returns one finding per link to a missing file, folder or section. */
export function linksResolve(repository: Repository): Finding[] {
  const paths = new Set(repository.files.flatMap(withFolders));
  const findings: Finding[] = [];
  for (const file of repository.files) {
    if (!file.endsWith('.md') || EXEMPT.test(file)) continue;

    for (const [index, line] of withoutCodeBlocks(repository.text(file)).split('\n').entries()) {
      const at = `${file}:${index + 1}`;
      for (const [, link, fragment] of line.replace(/`[^`]*`/g, '').matchAll(RELATIVE_LINK)) {
        const target = link ? posix.join(posix.dirname(file), link).replace(/\/$/, '') : file;
        if (!paths.has(target)) {
          findings.push({ at, what: `links to ${target}, which does not exist`, todo: 'correct the path' });
        } else if (
          fragment &&
          namesSection(target, fragment) &&
          !anchorsOf(repository.text(target)).includes(fragment)
        ) {
          const todo = 'use GitHub\'s anchor of the heading, such as #from-010 for "From 0.10"';
          findings.push({ at, what: `links to #${fragment}, which ${target} lacks`, todo });
        }
      }
    }
  }
  return findings;
}

function withFolders(path: string): string[] {
  return path === '.' ? [path] : [path, ...withFolders(posix.dirname(path))];
}

/** Blanks the code blocks, and keeps the line numbers. */
function withoutCodeBlocks(markdown: string): string {
  return markdown.replace(CODE_BLOCK, (block) => block.replace(/[^\n]/g, ''));
}

/** Other fragments name a page of the reference, a demo's goal or a line of code. */
function namesSection(target: string, fragment: string): boolean {
  return target.endsWith('.md') && !target.startsWith('apps/docs/demos/') && !fragment.startsWith('reference/');
}

/**
 * Returns the anchors that GitHub gives to a page's headings. It ignores an explicit ID such as `{#name}`. The rule is in
 * https://docs.github.com/en/get-started/writing-on-github/getting-started-with-writing-and-formatting-on-github/basic-writing-and-formatting-syntax#section-links.
 */
function anchorsOf(markdown: string): string[] {
  const slugger = new GithubSlugger();
  const headings = withoutCodeBlocks(markdown).match(/(?<=^#+ ).*/gm) ?? [];
  return headings.map((heading) => slugger.slug(heading.replace(LINK_TARGET, '').trim()));
}
