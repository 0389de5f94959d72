/**
 * Keeps the metadata of generated pages out of a guide's first load. VitePress puts all sidebars, and the hash in every
 * page's file name, into one script that each page loads. `theme/generated-pages.ts` loads these parts on demand.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Plugin, SiteConfig } from 'vitepress';
import { isGenerated } from '../build/generated-folders.ts';

/** Removes the hashes of generated pages from that script. `hashmap.json` still has them all. */
export function trimPageHashes({ outDir, assetsDir }: SiteConfig): void {
  const chunks = join(outDir, assetsDir, 'chunks');
  const script = join(chunks, readdirSync(chunks).find((name) => name.startsWith('metadata.'))!);
  const all = readFileSync(join(outDir, 'hashmap.json'), 'utf8');
  const kept = Object.entries(JSON.parse(all)).filter(([page]) => !isGenerated(`/${page.replace('_', '/')}`));
  const trimmed = JSON.stringify(Object.fromEntries(kept));
  writeFileSync(script, readFileSync(script, 'utf8').replace(JSON.stringify(all), JSON.stringify(trimmed)));
}

/** Loads the hashes together with the search index, because search takes its excerpts from the pages' scripts. */
export const hashesForSearch: Plugin = {
  name: 'hashes-for-search',
  transform: {
    filter: { id: /^\/@localSearchIndexroot$/ },
    handler: (index) => ({
      code: `import { loadPageHashes } from '@theme/generated-pages';\nawait loadPageHashes();\n${index}`,
      map: null,
    }),
  },
};
