/**
 * Configures syntax highlighting. Shiki tokenizes code once per theme, so the site has one theme whose colours are CSS
 * variables. `theme/style/tokens.css` defines them for light and dark mode.
 */
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { MarkdownOptions } from 'vitepress';
import { DOCS } from '../build/paths.ts';

const COLOURS: MarkdownOptions = {
  theme: 'github-light',
  colorReplacements: {
    'github-light': {
      '#fff': 'transparent',
      '#24292e': 'var(--code-text)',
      '#6a737d': 'var(--code-comment)',
      '#586069': 'var(--code-comment)',
      '#d73a49': 'var(--code-keyword)',
      '#b31d28': 'var(--code-keyword)',
      '#032f62': 'var(--code-string)',
      '#005cc5': 'var(--code-constant)',
      '#6f42c1': 'var(--code-name)',
      '#e36209': 'var(--code-variable)',
      '#22863a': 'var(--code-tag)',
    },
  },
};

/** Returns a highlighter that runs in a worker thread, because the rest of the build keeps the main thread busy. */
export function startHighlighter(): (code: string, language: string, attributes: string) => Promise<string> {
  const worker = new Worker(join(DOCS, 'build/highlight-worker.mjs'), { workerData: COLOURS, execArgv: [] });
  const pending = new Map<number, (html: string) => void>();
  let nextId = 0;
  // There is no listener for errors, so an error in the worker ends the build.
  worker.on('message', ({ id, html }: { id: number; html: string }) => {
    pending.get(id)!(html);
    pending.delete(id);
    if (pending.size === 0) worker.unref();
  });
  worker.unref();
  return (code, language, attributes) =>
    new Promise((resolve) => {
      const id = nextId++;
      pending.set(id, resolve);
      worker.ref();
      worker.postMessage({ id, code, info: `${language} ${attributes}` });
    });
}
