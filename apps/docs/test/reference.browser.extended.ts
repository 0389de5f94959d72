/** Checks the pages of the built reference. The test site has the packages `hash` and `hashring`. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { DOCS } from '../build/paths.js';

const SITE = join(DOCS, '.vitepress/tried');
const htmlOf = (path) => readFileSync(join(SITE, path), 'utf8');
const textOf = (path) => /<main.*<\/main>/s.exec(htmlOf(path))![0].replace(/<[^>]*>/g, '');
const headingsOf = (path) => [...htmlOf(path).matchAll(/<h[23] id="([^"]+)"/g)].map(([, id]) => id);
const pagesIn = (folder) =>
  readdirSync(join(SITE, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.html'))
    .map((name) => join(folder, name));

test("a package's front page is its README, with the main class before its other exports", () => {
  const page = 'reference/hashring/index.html';
  expect(headingsOf(page).join(' ')).toMatch(/quick-start .*performance .*all-exports main-api entry-points/);
  expect(textOf(page)).toContain('API: Ring · ');
  expect(htmlOf('reference/hashring/manual.html')).toContain('location.replace');
});

test('a class lists its factories first and its inherited methods last', () => {
  expect(headingsOf('reference/hashring/classes/Jump.html').join(' ')).toMatch(/factories of .*inherited-methods /);
});

test('Ring lists the methods of its lean base class as its own', () => {
  const headings = headingsOf('reference/hashring/classes/Ring.html').join(' ');
  expect(headings).toMatch(/factories of from .*methods owner .*without /);
  expect(headings).not.toContain('inherited');
});

test('no symbol has a collapsed inline type, or a protected or deprecated member', () => {
  const symbols = pagesIn('reference').filter((path) => !/(index|manual)\.html$/.test(path));
  expect(symbols.length).toBeGreaterThan(50);
  expect(symbols.filter((path) => /[:=&] object[;,)]|\bprotected \w|Deprecated/.test(textOf(path)))).toEqual([]);
});

test('no page links to a hosted repository', () => {
  expect(pagesIn('.').filter((path) => htmlOf(path).includes('href="https://github.com/dsys/'))).toEqual([]);
});
