/**
 * The site: from a static folder, under any path, with no request that leaves its host.
 * `docs/decisions/0004-docs-site.md` has the reasons for its tools and its build.
 */
import { slug } from 'github-slugger';
import { defineConfig, type Plugin } from 'vitepress';
import { CHANGELOG_PAGE } from '../../../scripts/release/site-pages.ts';
import { GENERATED_FOLDERS } from '../build/generated-folders.ts';
import { readText } from '../build/page-files.ts';
import { accessLog } from '../demos/hashring/data/access-log.ts';
import { codeLinks } from './code-links.ts';
import type { Tab } from './groups.ts';
import { startHighlighter } from './highlighting.ts';
import { hashesForSearch, trimPageHashes } from './lazy-metadata.ts';
import { devListingPages, writeListingPages } from './listing-pages.ts';
import { writeLlmsTxt } from './llms-txt.ts';
import { writeRedirects } from './redirects.ts';
import { repositoryLinks } from './repository-links.ts';
import { runnableBlocks } from './runnable-blocks.ts';
import { sandboxBundles } from './sandbox-bundles.ts';
import { noServerIndex, search, searchBox } from './search/config.ts';
import { sharedNavigation } from './shared-navigation.ts';
import { generatedSidebars, guidesUnder, handwrittenSidebars } from './sidebars.ts';
import { STATIC_PAGES, staticPages } from './static-pages.ts';
import { stackedTables } from './tables.ts';
import { guideWidgets } from './widgets.ts';

/** Inline, since a link in the head would not know how deep its page lies. */
const icon =
  "data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg' viewBox='-8 -8 16 16'%3E%3Cg fill='none' stroke-width='4'%3E%3Cpath stroke='%232f6db5' d='M0-5.5A5.5 5.5 0 0 1 4.8 2.7'/%3E%3Cpath stroke='%23c98a1b' d='M4.8 2.7A5.5 5.5 0 0 1-4.8 2.7'/%3E%3Cpath stroke='%232f8f6b' d='M-4.8 2.7A5.5 5.5 0 0 1 0-5.5'/%3E%3C/g%3E%3C/svg%3E";

/** The version that all packages share. */
const { version } = JSON.parse(readText('packages/core/package.json'));

/** Guides and demos alone, while the reference is being built: see `build/site.ts`. */
const isFirst = process.env['VITE_FIRST_PAGES'] === '1';
/** The reference has only some packages, so links to the others are dead. */
const isPartial = process.env['DSYS_PARTIAL_REFERENCE'] === '1';
const unbuiltFolders = isFirst ? GENERATED_FOLDERS : isPartial ? ['reference'] : [];

/** The packages as they are written, so that no build has to come before. */
const SOURCES = ['@dsys/source', 'module', 'development|production'];

/** Returns a regular expression for the pages in `guide/` that are listed under a tab. */
const guidePattern = (tab: Tab): string => `^/guide/(${guidesUnder(tab).join('|')})$`;

/** Provides data that each build regenerates as the default export of a module. */
function virtualModule(id: string, data: () => unknown): Plugin {
  return {
    name: id,
    resolveId: { filter: { id: new RegExp(`^${id}$`) }, handler: () => `\0${id}` },
    load: { filter: { id: new RegExp(`${id}$`) }, handler: () => `export default ${JSON.stringify(data())};` },
  };
}

export default defineConfig({
  title: 'dsys',
  titleTemplate: ':title · dsys',
  description: 'TypeScript packages to run, embed, test and understand distributed systems.',
  lang: 'en',
  // Every page finds the site's root from its own depth, so the folder can be put anywhere.
  base: './',
  srcExclude: [
    'README.md',
    'test/**',
    'build/**',
    ...(isFirst ? GENERATED_FOLDERS.map((folder) => `${folder}/**`) : []),
  ],
  ignoreDeadLinks: [(link, file) => `${link}/${file}`.split(/[\\/]/).some((name) => unbuiltFolders.includes(name))],
  // Prefetching would add every page that the sidebar shows to a guide's first load.
  router: { prefetchLinks: false },
  head: [['link', { rel: 'icon', href: icon, type: 'image/svg+xml' }]],
  markdown: {
    highlight: startHighlighter(),
    // Headings get the same anchors as on GitHub, so that one link works in both places.
    anchor: { slugify: slug },
    config(md) {
      if (!isFirst) codeLinks(md);
      repositoryLinks(md);
      stackedTables(md);
      guideWidgets(md);
      runnableBlocks(md);
      // Drawings in doc comments are indented code; like fenced code they must scroll by keyboard too.
      md.renderer.rules['code_block'] = (tokens, i) =>
        `<pre tabindex="0" v-pre><code>${md.utils.escapeHtml(tokens[i]!.content)}</code></pre>\n`;
    },
  },
  themeConfig: {
    nav: [
      { text: 'Guides', link: '/guide/getting-started', activeMatch: guidePattern('guides') },
      { text: 'Course', link: '/course/', activeMatch: `^/course/|${guidePattern('course')}` },
      { text: 'Demos', link: '/demos/', activeMatch: '/demos/(?!playground)' },
      { text: 'Playground', link: '/demos/playground/' },
      { text: 'Examples', link: '/examples/', activeMatch: '^/examples/' },
      { text: 'Reference', link: '/reference/', activeMatch: `/reference/(?!changelog)|${guidePattern('reference')}` },
      { text: `v${version}`, link: `/${CHANGELOG_PAGE}` },
    ],
    sidebar: handwrittenSidebars(),
    outline: { level: [2, 3], label: 'On this page' },
    search: { provider: 'local', options: search },
    footer: { message: 'MIT licence. This site has no tracking and makes no requests to other hosts.' },
  },
  buildEnd(site) {
    writeListingPages(site);
    writeLlmsTxt(site);
    writeRedirects(site);
    trimPageHashes(site);
  },
  vue: { exclude: STATIC_PAGES },
  vite: {
    plugins: [
      virtualModule('virtual:access-log', accessLog),
      virtualModule('virtual:generated-sidebars', () => (isFirst ? {} : generatedSidebars())),
      sandboxBundles,
      staticPages,
      sharedNavigation,
      devListingPages,
      noServerIndex,
      searchBox,
      hashesForSearch,
    ],
    resolve: { conditions: [...SOURCES, 'browser'] },
    ssr: { resolve: { conditions: [...SOURCES, 'node'] } },
    // The theme and the search index are expected to be large. Each demo's code loads only on its page.
    build: { chunkSizeWarningLimit: 5500 },
  },
});
