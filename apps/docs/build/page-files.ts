/** Reads files of the repository, and writes generated pages. */
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, extname, join } from 'node:path';
import { DOCS, ROOT } from './paths.ts';
import { LANGUAGES } from './repository-files.ts';

/** Frontmatter that makes a page wide enough for source files. */
export const WIDE_LAYOUT = 'aside: false\npageClass: listing';

/** Returns the text of a repository file, without a byte order mark and with LF line endings. */
export function readText(path: string): string {
  return readFileSync(join(ROOT, path), 'utf8')
    .replace(/^\uFEFF/, '')
    .replaceAll('\r\n', '\n');
}

/** Returns a file as a code block, whose fence is longer than any in the file. */
export function listing(path: string): string {
  const text = readText(path).trimEnd();
  let fence = '```';
  while (text.includes(fence)) fence += '`';
  return `${fence}${LANGUAGES[extname(path)]}\n${text}\n${fence}`;
}

/** Replaces the page atomically, because `npm start` runs two builds at once. */
export function writePage(page: string, markdown: string): void {
  const file = join(DOCS, page);
  const temporary = `${file}.${process.pid}`;
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(temporary, markdown);
  renameSync(temporary, file);
}
