import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';
import { createMarkdownRenderer } from 'vitepress';
import { describe, expect, test } from 'vitest';
import { inGroups } from '../.vitepress/groups.ts';
import { guides } from '../.vitepress/pages.ts';
import { repositoryLinks, resolveLink } from '../.vitepress/repository-links.ts';
import { sectionsOf } from '../.vitepress/search/sections.ts';
import { exampleSidebar, handwrittenSidebars } from '../.vitepress/sidebars.ts';
import { thumbnail } from '../.vitepress/theme/thumbnails.ts';
import { isGenerated } from '../build/generated-folders.ts';
import { linksIn } from '../build/manual.ts';
import { readText } from '../build/page-files.ts';
import { DOCS } from '../build/paths.ts';
import { entriesOf } from '../build/repository-files.ts';

const md = await createMarkdownRenderer(DOCS, { highlight: (code) => code, config: repositoryLinks });

describe('groups', () => {
  const page = (title, group, order = 1) => ({ url: `/guide/${title}.html`, title, group, order });

  test('pages are sorted by group, then by order', () => {
    const groups = inGroups([page('a', 'Theory', 2), page('b', 'Theory'), page('c', 'Start', 9)]);
    expect(groups.flatMap(({ pages }) => pages.map(({ title }) => title))).toEqual(['c', 'b', 'a']);
  });

  test('a missing or unknown group is an error that names the page and the valid groups', () => {
    expect(() => inGroups([page('a', undefined)])).toThrow(/\/guide\/a\.html has no group.*Start, Hash ring/);
    expect(() => inGroups([page('a', 'Misc')])).toThrow('unknown group "Misc"');
  });

  test('every group in the sidebars of guides and examples has one to eight pages', () => {
    const groupsIn = (items) => items.flatMap((item) => (item.items ? [item, ...groupsIn(item.items)] : []));
    const groups = groupsIn([...Object.values(handwrittenSidebars()).flat(), ...exampleSidebar()]);
    const sizes = groups.map(({ text, items }) => ({ text, pages: items.filter(({ link }) => link).length }));
    expect(sizes.filter(({ text, pages }) => text !== 'Exercises' && (pages === 0 || pages > 8))).toEqual([]);
  });

  test('the sidebar of every page in guide/ lists that page in its group', () => {
    const sidebars = Object.entries(handwrittenSidebars());
    for (const { url, group } of guides()) {
      const [, sidebar] = sidebars.find(([path]) => url.replace(/html$/, 'md').startsWith(path))!;
      expect(sidebar.find(({ text }) => text === group)?.items).toContainEqual(expect.objectContaining({ link: url }));
    }
  });

  test('a demo without a drawing gets a generic thumbnail', () => {
    expect(thumbnail('novel')).toContain('<circle');
    expect(thumbnail('novel')).not.toBe(thumbnail('raft'));
  });
});

test.each(['transport', 'raft', 'paxos', 'pbft', 'hashring', 'bloom', 'cms', 'hll'])(
  'the landing page and the README link to the guide, demo and reference of %s',
  (name) => {
    const rowIn = (file) => new RegExp(`^\\| \`@dsys/${name}\` .*`, 'm').exec(readText(file))![0];
    const [guide, demo, reference] = linksIn(rowIn('apps/docs/index.md')).map((link) => posix.join('apps/docs', link));
    expect(readText(guide!)).toContain(`@dsys/${name}`);
    expect(readText(demo!)).toMatch(new RegExp(`^package: .@dsys/${name}`, 'm'));
    expect(reference).toBe(`packages/${name}/README.md`);
    expect(linksIn(rowIn('README.md'))).toEqual([guide, demo, reference]);
  },
);

test('the links of handwritten pages work on GitHub, which has no generated pages', () => {
  const isHandwritten = (path) =>
    existsSync(join(DOCS, path)) && !isGenerated(`/${path}`) && !/^guide\/(benchmarks|glossary)\.md/.test(path);
  const each = (folder, file = '') => entriesOf(`apps/docs/${folder}`).map((name) => `${folder}/${name}${file}`);
  const pages = [
    'index.md',
    ...each('guide'),
    ...each('course'),
    ...each('course/lab'),
    ...each('demos'),
    ...each('demos', '/index.md'),
  ];

  for (const page of pages.filter((path) => path.endsWith('.md') && isHandwritten(path))) {
    const targets = linksIn(readText(`apps/docs/${page}`)).map((link) => posix.join(posix.dirname(page), link));
    const dead = targets.filter((path) => !isHandwritten(path));
    expect.soft(dead, `${page}: see "Add a guide" in apps/docs/README.md`).toEqual([]);
  }
});

describe('links from a guide', () => {
  test.each([
    ['./cap.md#proof', { href: 'cap.md#proof' }],
    ['../demos/raft/', { href: '../demos/raft/index.md' }],
    ['https://a.example/b', { href: 'https://a.example/b' }],
    ['../../../packages/raft/README.md#limits', { href: '../reference/raft/index.md#limits' }],
    ['../../../packages/wal/src/log.ts#reference/wal/classes/Log', { href: '../reference/wal/classes/Log.md' }],
    ['../../../docs/glossary.md', { href: 'glossary.md' }],
    ['../../../docs/benchmarks.md#pbft', { href: 'benchmarks.md#pbft' }],
    ['../../../README.md#install', { href: 'getting-started.md#install' }],
    ['../../../packages/raft/test/mutants.ts', { href: '../source/packages/raft/test/mutants-ts.md' }],
    ['../demos/raft/system.ts', { href: '../source/apps/docs/demos/raft/system-ts.md' }],
    ['../../../tests/cluster/', { href: '../source/tests/cluster/index.md' }],
    ['../../../tests/cluster/README.md#limits', { href: '../source/tests/cluster/index.md#limits' }],
    ['../../../examples/key-value/live-config.ts', { href: '../examples/live-config.md' }],
    ['../../../examples/hash-ring/migrate/redis-store.ts', { href: '../examples/migrate.md#redis-store-ts' }],
    ['../../../docs/failover.gif', { path: 'docs/failover.gif' }],
    ['../../../examples/hash-ring/migrate', { href: '../examples/migrate.md' }],
  ])('%s resolves to %o', (href, expected) => {
    expect(resolveLink(href, 'guide/raft.md')).toEqual(expected);
  });

  const render = (markdown) => md.render(markdown, { relativePath: 'guide/raft.md' });

  test('a file without a page is shown as its path, once', () => {
    expect(render('[a film](../../../docs/failover.gif)')).toContain('>a film (<code>docs/failover.gif</code>)</span>');
    expect(render('[`docs/failover.gif`](../../../docs/failover.gif)')).toContain(
      '><code>docs/failover.gif</code></span>',
    );
  });

  test('a missing file is an error', () => {
    expect(() => render('[x](../../../examples/none)')).toThrow('guide/raft.md links to examples/none');
  });
});

describe('search sections', () => {
  const sections = (markdown, path) =>
    sectionsOf(markdown, path, md).map(({ anchor, titles, text }) => [anchor, titles.join(' > '), text.trim()]);

  test('boilerplate headings of a symbol are not sections', () => {
    const symbol =
      '# Ring\nA ring.\n## Example\nUse it.\n## Methods\nA table.\n### owner()\nFinds it.\n## Declaration\nBase';
    expect(sections(symbol, 'reference/hashring/classes/Ring.md')).toEqual([
      ['ring', '@dsys/hashring > Ring', 'A ring. Use it.'],
      ['owner', '@dsys/hashring > Ring > owner()', 'Finds it.'],
    ]);
  });

  test('the row of an option is a section', () => {
    const table = '| Option | Description |\n| - | - |\n| `dir`<span id="option-dir"></span> | A folder. |';
    expect(sections(`# open()\n\n${table}\n\nOpens it.`, 'reference/wal/functions/open.md')).toEqual([
      ['open', '@dsys/wal > open()', 'Opens it.'],
      ['option-dir', '@dsys/wal > open() > dir', 'A folder.'],
    ]);
  });

  test('frontmatter, code blocks and lists of links are left out, and titles are escaped', () => {
    const guide = '---\ntitle: T\n---\n# `Map<K>`\nOne\ntwo.\n```sh\nca.crt\n```\n## Next steps\nElsewhere.';
    expect(sections(guide, 'guide/t.md')).toEqual([['map-k', 'Map&lt;K&gt;', 'One two.']]);
  });
});
