/** Completes TypeDoc's pages of one package: the README as its front page, and a sidebar for each entry point. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { type DeclarationReflection, type Reflection, ReflectionKind, type Router } from 'typedoc';
import type { DefaultTheme } from 'vitepress';
import { mainExports } from './main-exports.ts';
import { frontPage } from './manual.ts';
import { anchorOfGroup, ENTRY_POINTS, MAIN_API } from './outline.ts';
import { DOCS, ROOT } from './paths.ts';

type Item = DefaultTheme.SidebarItem;

/** Returns the README of a package, or just its name as a heading if it has none. */
export function readmeOf({ name }: DeclarationReflection): string {
  const file = join(ROOT, 'packages', posix.basename(name), 'README.md');
  return existsSync(file) ? readFileSync(file, 'utf8') : `# ${name}\n`;
}

/** Rewrites the package's index as its README, followed by its exports. */
export function writeFrontPage(pkg: DeclarationReflection, router: Router): void {
  const folder = posix.dirname(router.getFullUrl(pkg));
  const file = join(DOCS, 'reference', router.getFullUrl(pkg));
  const link = (child: Reflection): string => `[\`${child.name}\`](${router.relativeUrl(pkg, child)})`;
  const main = mainExports(pkg).map(link);
  const transport = folder === 'transport' ? pkg.getChildByName('Transport') : undefined;
  const lead =
    transport &&
    `## The interface\n\nTo add your own, implement ${link(transport)}, as [the guide shows](../../guide/transports.md#write-a-custom-transport).`;
  writeFileSync(file, frontPage({ folder, readme: readmeOf(pkg), exports: readFileSync(file, 'utf8'), main, lead }));
}

/**
 * Returns the sidebars of a package by path. Each lists the exports of one entry point only, because every page
 * contains its sidebar, so the size of the site grows with the square of a sidebar's length. For the same reason,
 * it names only the main API and the classes, and links to the lists of the other exports.
 */
export function sidebarsOf(pkg: DeclarationReflection, router: Router): [path: string, items: Item[]][] {
  const link = (page: Reflection): string => `/reference/${router.getFullUrl(page).replace(/(index)?\.md$/, '')}`;
  const item = (page: Reflection): Item => ({ text: page.name, link: link(page) });
  const subpaths = pkg.getChildrenByKind(ReflectionKind.Module);
  const shared: Item[] = [
    { text: 'All packages', link: '/reference/' },
    { text: pkg.name, items: [{ text: 'Overview', link: link(pkg) }, ...mainExports(pkg).map(item)] },
  ];
  if (subpaths.length > 0)
    shared.push({ text: ENTRY_POINTS, items: subpaths.map((path) => ({ ...item(path), text: `/${path.name}` })) });
  return [pkg, ...subpaths].map((module) => {
    const sections = (module.groups ?? [])
      .filter(({ title }) => title !== ENTRY_POINTS && title !== MAIN_API)
      .map(({ title, children }) =>
        title === 'Classes'
          ? { text: title, collapsed: true, items: children.map(item) }
          : { text: title, link: `${link(module)}#${anchorOfGroup(title)}` },
      );
    const text = module === pkg ? 'Exports' : `Exports of /${module.name}`;
    return [link(module), sections.length > 0 ? [...shared, { text, items: sections }] : shared];
  });
}
