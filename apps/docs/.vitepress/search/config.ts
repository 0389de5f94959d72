/**
 * Configures VitePress's local search, which uses MiniSearch. `sections.ts` decides what is indexed, and
 * `ranking.ts` orders the results.
 */
import { createHash } from 'node:crypto';
import type { Options } from 'minisearch';
import type { DefaultTheme, Plugin } from 'vitepress';
import { isOfMainExport } from '../../build/main-exports.ts';
import { sectionsOf } from './sections.ts';
import { termsOf, wordsOf } from './terms.ts';

/** A section, as VitePress adds it to the index. */
interface Document {
  readonly id: string;
  readonly title: string;
  readonly titles: string[];
  readonly text: string;
}

/** VitePress also sends these functions to the browser, without their imports. Only the build may call them. */
export const indexOptions: Options = {
  fields: ['title', 'titles', 'summary', 'text'],
  storeFields: ['title', 'titles', 'digest', 'isMain', 'flags'],
  tokenize: (text) => wordsOf(text),
  processTerm: (word) => termsOf(word),
  extractField: (document, field) => fieldOf(document, field),
};

/** Derives the fields that VitePress does not provide. `summary` is the first sentence, and `Hit` explains the others. */
function fieldOf(document: Document, field: string): string | string[] | true | undefined {
  if (field === 'isMain') return isOfMainExport(document.id) || undefined;
  if (field === 'flags') return document.id.startsWith('/reference/cli/') ? flagsIn(document.text) : undefined;

  const [summary = ''] = document.text.slice(0, 200).split(/\.\s/);
  if (field === 'summary') return summary;
  if (field === 'digest') {
    return createHash('sha256').update(`${document.title} ${summary}`).digest('base64').slice(0, 6);
  }
  return document[field as keyof Document];
}

const flagsIn = (text: string): string[] => [...new Set(text.match(/--[a-z][a-z-]*/g))];

export const search: DefaultTheme.LocalSearchOptions = {
  detailedView: true,
  // The default renders every page to HTML, with syntax highlighting, only to strip the tags again.
  _render: (markdown, { relativePath }, md) => JSON.stringify(sectionsOf(markdown, relativePath, md)),
  miniSearch: { _splitIntoSections: (_, sections) => JSON.parse(sections), options: indexOptions },
};

const SEARCH_BOX_EDITS = [
  ['<script setup>', "$&\nimport { addRowExcerpts, rank } from '@theme/search-box';"],
  ['index.search(filterTextValue)', 'rank(index, filterTextValue)'],
  ['app.unmount();', 'addRowExcerpts(div, map);\n$&'],
] as const;

/** Gives VitePress's search box our ranking, and excerpts for table rows. It has no option for either. */
export const searchBox: Plugin = {
  name: 'search-box',
  enforce: 'pre',
  transform: {
    filter: { id: /\/VPLocalSearchBox\.vue$/ },
    handler(source) {
      let code = source;
      for (const [original, replacement] of SEARCH_BOX_EDITS) {
        if (!code.includes(original)) {
          throw new Error(`VitePress's search box lacks "${original}"; update search/config.ts`);
        }
        code = code.replace(original, replacement);
      }
      return { code, map: null };
    },
  },
};

/** Stops VitePress from indexing all pages a second time for the server bundle, which never searches. */
export const noServerIndex: Plugin = {
  name: 'no-server-index',
  enforce: 'pre',
  apply: ({ build }) => Boolean(build?.ssr),
  load: { filter: { id: /^\/@localSearchIndex$/ }, handler: () => 'export default {};' },
};
