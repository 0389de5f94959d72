/** Sidebars, generated from the frontmatter of guides and demos, and from the generated pages. */
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { DefaultTheme } from 'vitepress';
import { exampleGroups } from '../build/example-pages.ts';
import { DOCS } from '../build/paths.ts';
import { inGroups, isUnder, type Tab } from './groups.ts';
import { demos, exercises, guides, labPages } from './pages.ts';

type Item = DefaultTheme.SidebarItem;

const itemOf = ({ title, url }: { title: string; url: string }): Item => ({ text: title, link: url });

/** Returns one section per group of a tab: its pages, then one entry with its demos. VitePress expands the current section. */
export function groupSections(tab: Tab): Item[] {
  const demoGroups = inGroups(demos());
  const sections = inGroups(guides()).map(({ name, pages }, i) => {
    const items = pages.map(itemOf);
    const demoItems = demoGroups[i]!.pages.map(itemOf);
    if (demoItems.length > 0) items.push({ text: 'Demos', collapsed: true, items: demoItems });
    return { text: name, collapsed: true, items };
  });
  return sections.filter(({ text }) => isUnder(tab, text));
}

/** Returns the names of the pages in `guide/` that are listed under a tab. */
export function guidesUnder(tab: Tab): string[] {
  return guides()
    .filter(({ group }) => isUnder(tab, group))
    .map(({ url }) => basename(url, '.html'));
}

/** Returns the sidebars of the handwritten pages, by path. VitePress takes the first path that a page's file starts with. */
export function handwrittenSidebars(): Record<string, Item[]> {
  const numbered = exercises().map(({ title, url }, i) => ({ text: `${i + 1}. ${title}`, link: url }));
  const course = [
    { text: 'Course overview', link: '/course/' },
    { text: 'Exercises', collapsed: false, items: numbered },
    { text: 'Raft lab', collapsed: false, items: labPages().map(itemOf) },
    ...groupSections('course'),
  ];
  const reference = [{ text: 'All packages', link: '/reference/' }, ...groupSections('reference')];
  const otherTabs = [
    { text: 'Raft, Paxos and PBFT', link: '/guide/raft.html' },
    { text: 'Transports', link: '/guide/transports.html' },
    { text: 'Health codes', link: '/guide/health-codes.html' },
  ];

  const forPagesOf = (tab: Tab, sidebar: Item[]) => guidesUnder(tab).map((name) => [`/guide/${name}.md`, sidebar]);
  return Object.fromEntries([
    ...forPagesOf('course', course),
    ...forPagesOf('reference', reference),
    ['/guide/', [...groupSections('guides'), { text: 'See also', items: otherTabs }]],
    ['/course/', course],
  ]);
}

/** Returns the sidebars of the examples and the reference, by path. */
export function generatedSidebars(): Record<string, Item[]> {
  const reference = JSON.parse(readFileSync(join(DOCS, 'reference/sidebars.json'), 'utf8'));
  reference['/reference/'].push(...groupSections('reference'));
  return { '/examples/': exampleSidebar(), ...reference };
}

export function exampleSidebar(): Item[] {
  const groups = exampleGroups().map(({ name, rows }) => ({ text: name, collapsed: true, items: rows.map(itemOf) }));
  return [{ text: 'All examples', link: '/examples/' }, ...groups];
}
