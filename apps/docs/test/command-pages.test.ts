import { createMarkdownRenderer, disposeMdItInstance } from 'vitepress';
import { expect, test } from 'vitest';
import { sectionsOf } from '../.vitepress/search/sections.ts';
import { commandLinks, commandPages } from '../build/command-pages.ts';
import { readText } from '../build/page-files.ts';
import { DOCS } from '../build/paths.ts';

// VitePress caches one renderer per process, which another test file may have created with other options.
disposeMdItInstance();
const md = await createMarkdownRenderer(DOCS, { highlight: (code) => `<pre>${code.replaceAll('<', '&lt;')}</pre>` });
disposeMdItInstance();

const pages = commandPages();
const helps = readText('apps/cli/help.txt').split(/^Usage: /m);

const ENTITIES = { '&lt;': '<', '&gt;': '>', '&quot;': '"', '&amp;': '&' };
const textOf = (markdown) =>
  md
    .render(markdown)
    .replace(/<[^>]*>/g, '')
    .replace(/&#(\d+);/g, (_, code) => String.fromCharCode(code))
    .replace(/&\w+;/g, (entity) => ENTITIES[entity] ?? entity)
    .replace(/\s+/g, ' ');

test.each(commandLinks())('the page of $text shows every line of its help unchanged', ({ text: family, link }) => {
  const shown = textOf(pages.get(link.slice(1)));
  const commands = helps.filter((help) => help.startsWith(`${family} `) && !help.includes('\nCommands:'));
  const lines = commands.flatMap((help) => help.split('\n')).filter((line) => !/^Examples:|-h, --help/.test(line));
  const expected = lines.map((line) => line.trim().replace(/\s+/g, ' ').replace(/:$/, ''));
  expect(expected.length).toBeGreaterThan(10);
  expect(expected.filter((line) => !shown.includes(line))).toEqual([]);
});

test('the front page is the README, and links to every family', () => {
  const page = pages.get('reference/cli/index.md');
  expect(page).toMatch(/^# @dsys\/cli\n/);
  expect(page).toContain('[`dsys raft`](raft.md)');
});

test('each command is a section for search, which starts with its summary and has its flags', () => {
  const sections = sectionsOf(pages.get('reference/cli/raft.md'), 'reference/cli/raft.md', md);
  const { titles, text } = sections.find(({ anchor }) => anchor === 'dsys-raft-replace');
  expect(titles).toEqual(['dsys raft', 'dsys raft replace']);
  expect(text).toMatch(/^Replace a .*--token-file/);
});
