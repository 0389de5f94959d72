/** Writes pages that redirect from the address that TypeDoc would give a symbol to the page that shows it. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import type { SiteConfig } from 'vitepress';

const redirectTo = (url: string): string => `<!doctype html>
<html lang="en">
<title>Moved · dsys</title>
<script>location.replace('${url}'${url.includes('#') ? '' : ' + location.hash'})</script>
<a href="${url}">This page has moved.</a>
</html>
`;

export function writeRedirects({ pages, srcDir, outDir }: SiteConfig): void {
  if (!pages.includes('reference/index.md')) return;

  const json = readFileSync(join(srcDir, 'reference/redirects.json'), 'utf8');
  const redirects: [from: string, to: string][] = JSON.parse(json.replaceAll('.md', '.html'));
  for (const [from, to] of redirects) {
    const file = join(outDir, 'reference', from);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, redirectTo(posix.relative(posix.dirname(`/${from}`), `/${to}`)));
  }
}
