/** Runs VitePress's highlighter for `.vitepress/highlighting.ts`. */
import { parentPort, workerData } from 'node:worker_threads';
import { createMarkdownRenderer } from 'vitepress';

const md = await createMarkdownRenderer('.', {
  ...workerData,
  preWrapper: false,
  // By default, Shiki gives up on a line after 500 ms, so the colours would depend on the machine's load.
  shikiSetup(shiki) {
    const { codeToHtml } = shiki;
    shiki.codeToHtml = (code, options) => codeToHtml(code, { ...options, tokenizeTimeLimit: 0 });
  },
});

parentPort.on('message', async ({ id, code, info }) => {
  let fence = '~~~';
  while (code.includes(fence)) fence += '~';
  const html = await md.renderAsync(`${fence}${info}\n${code.trimEnd()}\n${fence}`);
  // Tokens with the block's own colour need no element.
  parentPort.postMessage({
    id,
    html: html.trimEnd().replace(/<span style="color:var\(--code-text\);?">([^<]*)<\/span>/g, '$1'),
  });
});
