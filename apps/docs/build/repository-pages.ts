/** Writes the pages that are copied from elsewhere in the repository. Git ignores them. */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { examplePages } from './example-pages.ts';
import { benchmarksPage, glossaryPage } from './manual.ts';
import { readText, writePage } from './page-files.ts';
import { DOCS, DOCS_FOLDER, ROOT } from './paths.ts';
import { entriesOf, exampleEntries } from './repository-files.ts';
import { sourcePages } from './source-pages.ts';

/** Copies the benchmarks and the glossary from `docs/` to the guides. */
export function copyGuides(): void {
  writePage('guide/benchmarks.md', benchmarksPage(readText('docs/benchmarks.md')));
  writePage('guide/glossary.md', glossaryPage(readText('docs/glossary.md')));
}

/** Writes `examples/` and `source/`. */
export function writeRepositoryPages(): void {
  for (const folder of ['examples', 'source']) rmSync(join(DOCS, folder), { recursive: true, force: true });
  for (const [page, markdown] of [...examplePages(), ...sourcePages(documents())]) writePage(page, markdown);
}

/** Returns the Markdown files that the site always shows. */
function documents(): string[] {
  const each = (folder: string, file = ''): string[] => entriesOf(folder).map((name) => `${folder}/${name}${file}`);
  return [
    `${DOCS_FOLDER}/index.md`,
    ...each(`${DOCS_FOLDER}/guide`),
    ...each(`${DOCS_FOLDER}/demos`),
    ...each(`${DOCS_FOLDER}/demos`, '/index.md'),
    ...each('packages', '/README.md'),
    'apps/cli/README.md',
    'CONTRIBUTING.md',
    ...each('examples'),
    ...exampleEntries().map((entry) => `examples/${entry}/README.md`),
  ].filter((path) => path.endsWith('.md') && existsSync(join(ROOT, path)));
}
