/**
 * Resolves links such as `../../../packages/raft/src#onRequestVote` to the line that declares that name. A link
 * therefore survives edits and moves within its folder, and a renamed function fails the build.
 */
import { readdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import { readText } from './page-files.ts';
import { DOCS_FOLDER, ROOT } from './paths.ts';
import { entriesOf, isFolder } from './repository-files.ts';

const LINK = /^(?:\.\.\/)+(packages\/[^/]+\/src[^#]*)#(\w+)$/;

export interface Declaration {
  /** The file's path in the repository. */
  readonly file: string;
  readonly line: number;
}

/** Returns undefined for other kinds of links. Throws unless exactly one function, method, class or constant matches. */
export function declarationOf(href: string): Declaration | undefined {
  const [, path, name] = LINK.exec(href) ?? [];
  if (path === undefined) return undefined;

  // The sources are formatted, so a pattern is enough. Loading TypeScript's parser would delay the first pages.
  const topLevel = `(?:export )?(?:async )?(?:function\\*?|class|const) ${name}\\b`;
  const method = `  (?:private )?${name}\\(.*\\): .* \\{$`;
  const pattern = new RegExp(`^(?:${topLevel}|${method})`, 'gm');
  const found = sourceFilesIn(path).flatMap((file) => {
    const text = readText(file);
    return Array.from(text.matchAll(pattern), ({ index }) => ({ file, line: text.slice(0, index).split('\n').length }));
  });

  if (found.length !== 1)
    throw new Error(
      `${path} has ${found.length} declarations of ${name}; correct the link ${href} in ${DOCS_FOLDER}/course`,
    );
  return found[0];
}

/** Returns the declarations that a page of the course links to. */
export function declarationsIn(page: string): Declaration[] {
  const links = readText(`${DOCS_FOLDER}/course/${page}`).matchAll(/\]\(([^)\s]+)\)/g);
  return [...links].flatMap(([, href]) => declarationOf(href!) ?? []);
}

/** Returns the source files that need a listing because the course links to them. */
export function courseSourceFiles(): string[] {
  const pages = entriesOf(`${DOCS_FOLDER}/course`).filter((name) => name.endsWith('.md'));
  return pages.flatMap(declarationsIn).map(({ file }) => file);
}

function sourceFilesIn(path: string): string[] {
  if (!isFolder(path)) return [path];
  return readdirSync(join(ROOT, path), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts'))
    .map((name) => posix.join(path, name.replaceAll('\\', '/')));
}
