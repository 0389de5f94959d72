/**
 * Writes a page for each listing from `build/listings.ts`. These are plain HTML with the site's styles, because
 * VitePress would bundle and render each of the hundreds of files twice.
 */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import type { Plugin, SiteConfig } from 'vitepress';
import type { Listing } from '../build/listings.ts';
import { DOCS } from '../build/paths.ts';

const readListings = (): Listing[] => JSON.parse(readFileSync(join(DOCS, 'reference/listings.json'), 'utf8'));

export function writeListingPages({ pages, site, outDir, assetsDir }: SiteConfig): void {
  if (!pages.includes('reference/index.md')) return;
  const styles = readdirSync(join(outDir, assetsDir))
    .filter((name) => /^style\..*css$/.test(name))
    .map((name) => `${assetsDir}/${name}`);
  const darkMode = site.head.find(([, { id }]) => id === 'check-dark-mode')![2]!;
  const icon = site.head.find(([, { rel }]) => rel === 'icon')![1]['href']!;
  const head = `<link rel="icon" href="${icon}">\n<script>${darkMode}</script>`;
  for (const listing of readListings()) {
    const file = join(outDir, listing.page);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, pageOf(listing, styles, head));
  }
}

/** Serves the listings under `npm start -- --dev`, which writes no pages. */
export const devListingPages: Plugin = {
  name: 'dev-listing-pages',
  configureServer({ middlewares }) {
    const styles = ['tokens', 'reference'].map((name) => `.vitepress/theme/style/${name}.css`);
    middlewares.use(({ url = '' }, response, next) => {
      const listing = url.endsWith('.ts.html') && readListings().find(({ page }) => url.endsWith(`/${page}`));
      if (!listing) return next();
      response.setHeader('content-type', 'text/html').end(pageOf(listing, styles, ''));
    });
  },
};

function pageOf({ file, page, html }: Listing, styles: readonly string[], head: string): string {
  const root = '../'.repeat(page.split('/').length - 1);
  const [, folder, ...path] = file.split('/');
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width,initial-scale=1">
<title>${posix.basename(file)} · @dsys/${folder} · dsys</title>
${styles.map((style) => `<link rel="stylesheet" href="${root}${style}">`).join('\n')}
${head}
<body class="source-listing">
<header>
<nav aria-label="Breadcrumb"><a href="${root}index.html">dsys</a> / <a href="${root}reference/index.html">Reference</a> /
<a href="${root}reference/${folder}/index.html">@dsys/${folder}</a></nav>
<h1>${path.join('/')}</h1>
</header>
<main><pre tabindex="0"><code>${html}</code></pre></main>
</body>
</html>
`;
}
