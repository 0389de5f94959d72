/** Loads the metadata that only generated pages need; see `../lazy-metadata.ts`. */
import { withBase } from 'vitepress';
import { GENERATED_FOLDERS } from '../../build/generated-folders.ts';

declare const __VP_HASH_MAP__: Record<string, string>;

let hasAllHashes = import.meta.env.SSR || import.meta.env.DEV || Boolean(import.meta.env['VITE_FIRST_PAGES']);

/** Completes the table in which VitePress looks up a page's script. */
export async function loadPageHashes(): Promise<void> {
  if (hasAllHashes) return;
  const response = await fetch(withBase('/hashmap.json'));
  Object.assign(__VP_HASH_MAP__, await response.json());
  hasAllHashes = true;
}

/** If the URL is that of a generated page, loads the hashes and adds the sidebars of those pages to `sidebars`. */
export async function loadMetadataFor(url: string, sidebars: object): Promise<void> {
  if (!GENERATED_FOLDERS.some((folder) => url.includes(`/${folder}/`))) return;
  const [generated] = await Promise.all([import('virtual:generated-sidebars'), loadPageHashes()]);
  Object.assign(sidebars, generated.default);
}
