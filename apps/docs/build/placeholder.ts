/** The placeholder for generated pages while they are being built. It reloads itself. */
import { isGenerated } from './generated-folders.ts';

const REFRESH_SECONDS = 3;

/** `progress` is the last line that the work has printed. Null for a path that is not a generated page. */
export function placeholderPage(path: string, progress: string, hasFailed: boolean): string | null {
  if (!isGenerated(path)) return null;
  const home = '../'.repeat(path.split('?')[0]!.split('/').length - 2);
  const now = hasFailed
    ? '<p><strong>The build failed.</strong> The terminal in which you ran <code>npm start</code> shows the cause.</p>'
    : `<p>The API reference and the examples are generated from the sources, which takes a minute or two. This page reloads until it is ready.</p>
<p role="status">Now: ${escaped(progress)}</p>`;
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
${hasFailed ? '' : `<meta http-equiv="refresh" content="${REFRESH_SECONDS}">`}
<title>This page is being built · dsys</title>
<link rel="icon" href="data:,">
<style>
:root { color-scheme: light dark; }
body { margin: 0 auto; max-width: 38rem; padding: 12vh 1.5rem; font: 1.1rem/1.55 system-ui, sans-serif; }
h1 { font-size: 1.7rem; line-height: 1.2; }
</style>
<main>
<h1>This page is being built</h1>
${now}
<p>The <a href="${home}guide/getting-started.html">guides</a> and the <a href="${home}demos/">demos</a> are ready.</p>
</main>
</html>
`;
}

const escaped = (text: string): string =>
  text.replace(/[&<>"]/g, (char) => ({ '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' })[char]!);
