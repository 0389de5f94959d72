/**
 * Builds the site into `.vitepress/dist`. Packages are read from their sources, and need no build.
 *
 *     node build/site.ts [--first | --markdown] [--lenient] [--base PATH] [PACKAGE …]
 *
 *     --first      build only the guides and demos, into `.vitepress/first`, which `npm start` serves first
 *     --markdown   only generate the Markdown pages
 *     --lenient    continue if an export is undocumented
 *     --base       the site's path on a static host, which only the 404 page needs
 *     PACKAGE …    limit the reference to these packages
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { notFoundPage } from './not-found.ts';
import { DOCS } from './paths.ts';
import { copyGuides, writeRepositoryPages } from './repository-pages.ts';

const { values: flags, positionals: packages } = parseArgs({
  options: {
    first: { type: 'boolean' },
    markdown: { type: 'boolean' },
    lenient: { type: 'boolean' },
    base: { type: 'string' },
  },
  allowPositionals: true,
});
if (flags.first) process.env['VITE_FIRST_PAGES'] = '1'; // Read by the config and by the theme.
if (packages.length > 0) process.env['DSYS_PARTIAL_REFERENCE'] = '1'; // Read by the config.

copyGuides();
if (!flags.first) {
  writeRepositoryPages();
  process.stdout.write('• Generating the API reference …\n');
  const { writeReference } = await import('./reference.ts'); // TypeDoc takes seconds to load.
  const isComplete = await writeReference(packages);
  if (!isComplete && !flags.lenient) process.exit(1);
}
if (!flags.markdown) process.exitCode = buildPages(flags.first ? 'first' : 'dist');

/** Runs VitePress in a process of its own, which gets a larger heap. */
function buildPages(folder: string): number {
  process.stdout.write('• Building the pages …\n');
  const vitepress = ['node_modules/vitepress/bin/vitepress.js', 'build', '--outDir', `.vitepress/${folder}`];
  // A heap that starts large saves garbage collections.
  const args = ['--min-semi-space-size=64', '--max-semi-space-size=64', '--initial-old-space-size=1024', ...vitepress];
  const status = spawnSync(process.execPath, args, { cwd: DOCS, stdio: 'inherit' }).status ?? 1;
  if (status === 0 && flags.base !== undefined) {
    const page = join(DOCS, '.vitepress', folder, '404.html');
    writeFileSync(page, notFoundPage(readFileSync(page, 'utf8'), flags.base));
  }
  return status;
}
