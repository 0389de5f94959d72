/** Maps files of the repository to the pages that show them. Paths are relative to the root, and pages to the site. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fixedPageOf } from '../../../scripts/release/site-pages.ts';
import { ROOT } from './paths.ts';

/** The language for syntax highlighting, by file extension. Other files have no page. */
export const LANGUAGES: Readonly<Record<string, string>> = {
  '': 'txt',
  '.env': 'ini',
  '.js': 'js',
  '.json': 'json',
  '.md': 'md',
  '.mjs': 'js',
  '.py': 'python',
  '.service': 'ini',
  '.sh': 'sh',
  '.timer': 'ini',
  '.ts': 'ts',
  '.yaml': 'yaml',
  '.yml': 'yaml',
};

/** Returns the page that shows a file or folder, with a fragment if the page shows several files. */
export function pageOf(path: string): string | undefined {
  const fixed = fixedPageOf(path);
  if (fixed !== undefined) return fixed;
  if (!existsSync(join(ROOT, path))) return undefined;
  const entry = exampleEntries().find((each) => `${path}/`.startsWith(`examples/${each}/`));
  if (entry !== undefined) {
    const file = path.slice(`examples/${entry}/`.length);
    const page = `examples/${posix.basename(entry, '.ts')}.md`;
    const isExampleEntry = !file || file === 'README.md' || file === 'main.ts';
    return isExampleEntry ? page : `${page}#${anchorOf(file)}`;
  }
  // VitePress takes a name such as `log.ts` for an asset, and skips folders that start with a dot.
  const name = path.replace(/(\/README)?\.md$|\/$/, '').replaceAll('.', '-');
  if (isFolder(path) || path.endsWith('/README.md')) return `source/${name}/index.md`;
  return posix.extname(path) in LANGUAGES ? `source/${name}.md` : undefined;
}

/** Returns the page of a source file with numbered lines, unless the file is outside the packages. */
export function listingPageOf(file: string): string | undefined {
  return /^packages\/[^/]+\/src\//.test(file) ? `source/${file}.html` : undefined;
}

let examples: readonly string[] | undefined;

/** Returns the file or folder of each example, such as `hash-ring/migrate`, and the folder of their shared servers. */
export function exampleEntries(): readonly string[] {
  examples ??= entriesOf('examples')
    .filter((name) => name !== 'test' && isFolder(`examples/${name}`))
    .flatMap((group) =>
      group === 'servers' ? group : entriesOf(`examples/${group}`).map((name) => `${group}/${name}`),
    );
  return examples;
}

/** Returns the ID of a file's heading on the page of its example. */
export function anchorOf(file: string): string {
  return file.toLowerCase().replace(/[^a-z\d]+/g, '-');
}

export function isFolder(path: string): boolean {
  return statSync(join(ROOT, path)).isDirectory();
}

/** Returns the sorted names in a folder, without hidden, installed and built ones. */
export function entriesOf(folder: string): string[] {
  return readdirSync(join(ROOT, folder))
    .filter((name) => !/^(\.|node_modules$|dist$)/.test(name))
    .sort();
}
