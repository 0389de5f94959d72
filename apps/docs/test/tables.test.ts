import { createMarkdownRenderer, disposeMdItInstance } from 'vitepress';
import { expect, test } from 'vitest';
import { stackedTables } from '../.vitepress/tables.ts';

// VitePress caches one renderer per process, which other test files share.
disposeMdItInstance();
const md = await createMarkdownRenderer('.', { config: stackedTables, highlight: (code) => code });
disposeMdItInstance();

test('a table that fits a phone keeps its columns', async () => {
  const html = await md.renderAsync('| Nodes | Quorum | Failures |\n| --- | --- | --- |\n| 5 | 3 | 2 |');
  expect(html).not.toMatch(/stacked|data-label/);
});

test('a wide table is stacked, and its cells are labelled with the text of their headings', async () => {
  const row = '| `watch.stallTimeoutMs` | 60,000 | Time after which a watch fails. |';
  const html = await md.renderAsync(`| Option | \`"Default"\` | Description |\n| --- | --- | --- |\n${row}`);
  expect(html).toContain('class="stacked"');
  expect(html).toContain('<td data-label="&quot;Default&quot;">60,000</td>');
});

test('an empty corner is not a heading', async () => {
  const html = await md.renderAsync('| | Raft |\n| --- | --- |\n| Quorum | 2 |');
  expect(html).toContain('<td></td>\n<th>Raft</th>');
});
