/** Generates the API reference with TypeDoc, as Markdown in `reference/`. */
import { rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import {
  Application,
  normalizePath,
  type OptionsReader,
  type ProjectReflection,
  RendererEvent,
  TSConfigReader,
  TypeDocReader,
} from 'typedoc';
import { CHANGELOG_PAGE } from '../../../scripts/release/site-pages.ts';
import { changelogPage } from './changelog.ts';
import { commandLinks, commandPages } from './command-pages.ts';
import { undocumentedCodes } from './error-codes.ts';
import { pathProblem } from './glob-characters.ts';
import { listingsOf } from './listings.ts';
import { mainExports } from './main-exports.ts';
import { arrange, shareExample } from './outline.ts';
import { groupPackages, indexPage } from './package-index.ts';
import { readmeOf, sidebarsOf, writeFrontPage } from './package-pages.ts';
import { writePage } from './page-files.ts';
import { DOCS, ROOT } from './paths.ts';
import { declarationOf } from './symbols.ts';
import type { ReferenceRouter } from './typedoc-router.ts';

/**
 * Writes the reference of the named packages, or of all if none is named. Returns false if a package cannot be read,
 * an export or an error code is undocumented, or a link is broken.
 */
export async function writeReference(packages: readonly string[]): Promise<boolean> {
  const problem = pathProblem(ROOT, 'absolute');
  if (problem !== undefined) {
    process.stderr.write(`✗ ${problem}\n`);
    return false;
  }

  const app = await typedoc(packages.length > 0 ? packages : ['*']);
  const project = await app.convert();
  if (!project) {
    process.stderr.write('✗ A package could not be read: see above. `npm test` shows the compiler errors.\n');
    return false;
  }
  app.validate(project);
  for (const message of undocumentedCodes(project)) app.logger.warn(message);
  await writePages(app, project);
  if (app.logger.hasErrors() || app.logger.hasWarnings()) {
    process.stderr.write('✗ The API reference has the gaps above. Document what is exported, or stop exporting it.\n');
    return false;
  }
  return true;
}

/** Replaces the plugin of `typedoc.json`. Passing the option is not enough, because the file overrides it while plugins load. */
const sitePlugins: OptionsReader = {
  name: 'site-plugins',
  // After TypeDoc's reader of typedoc.json (100).
  order: 150,
  supportsPackages: false,
  read(options) {
    const require = createRequire(import.meta.url);
    options.setValue('plugin', [require.resolve('typedoc-plugin-markdown'), join(DOCS, 'build/typedoc-plugin.ts')]);
  },
};

/** The root `typedoc.json` defines what must be documented. These options control page generation. */
async function typedoc(packages: readonly string[]): Promise<Application> {
  const app = await Application.bootstrapWithPlugins(
    {
      options: join(ROOT, 'typedoc.json'),
      // These are globs, in which TypeDoc rejects the backslashes of a Windows path.
      entryPoints: packages.map((name) => normalizePath(join(ROOT, 'packages', name))),
      // Otherwise, a reference of one package would have no page for that package.
      alwaysCreateEntryPointModule: true,
      logLevel: 'Warn',
    },
    [new TypeDocReader(), sitePlugins, new TSConfigReader()],
  );
  const pages: Record<string, unknown> = {
    name: 'API reference',
    out: join(DOCS, 'reference'),
    entryFileName: 'index.md',
    theme: 'reference',
    router: 'reference',
    // Without this, a bare `Map<K, V>` in a comment is read as an HTML tag, and the site does not build.
    sanitizeComments: true,
    hidePageHeader: true,
    hideBreadcrumbs: true,
    indexFormat: 'table',
    tableColumnSettings: { leftAlignHeaders: true },
    pageTitleTemplates: { index: 'API reference' },
  };
  for (const [name, value] of Object.entries(pages)) app.options.setValue(name as never, value as never);
  return app;
}

async function writePages(app: Application, project: ProjectReflection): Promise<void> {
  const packages = project.children ?? [];
  for (const symbol of packages.flatMap(mainExports)) shareExample(declarationOf(symbol));
  for (const pkg of packages) arrange(pkg, readmeOf(pkg), mainExports(pkg));
  let router!: ReferenceRouter;
  app.renderer.on(RendererEvent.BEGIN, () => {
    router = app.renderer.router as ReferenceRouter;
  });
  rmSync(join(DOCS, 'reference'), { recursive: true, force: true });
  await app.generateOutputs(project);
  for (const pkg of packages) writeFrontPage(pkg, router);
  writePage(CHANGELOG_PAGE, changelogPage());
  for (const [page, markdown] of commandPages()) writePage(page, markdown);

  const groups = groupPackages(packages);
  writePage('reference/index.md', indexPage(groups));
  const packageItems = groups.map(({ title, folders }) => ({
    text: title,
    items: folders.map((folder) => ({ text: `@dsys/${folder}`, link: `/reference/${folder}/` })),
  }));
  const commandItems = [
    { text: 'All packages', link: '/reference/' },
    { text: '@dsys/cli', items: [{ text: 'Overview', link: '/reference/cli/' }, ...commandLinks()] },
  ];
  const sidebars = [
    ['/reference/', [...packageItems, { text: 'Changelog', link: `/${CHANGELOG_PAGE}` }]],
    ['/reference/cli/', commandItems],
    ...packages.flatMap((pkg) => sidebarsOf(pkg, router)),
  ];
  writeFileSync(join(DOCS, 'reference/sidebars.json'), JSON.stringify(Object.fromEntries(sidebars)));
  writeFileSync(join(DOCS, 'reference/redirects.json'), JSON.stringify([...router.redirects]));
  writeFileSync(join(DOCS, 'reference/exports.json'), JSON.stringify([...router.exportUrls]));
  writeFileSync(join(DOCS, 'reference/listings.json'), JSON.stringify(listingsOf(project)));
}
