/** Checks the addresses of the built site: links to sections and `llms.txt`. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { linkedToRepository } from '../../../scripts/release/repository-links.ts';
import { guides } from '../.vitepress/pages.ts';
import { linksIn } from '../build/manual.ts';
import { readText } from '../build/page-files.ts';
import { DOCS } from '../build/paths.ts';
import { entriesOf } from '../build/repository-files.ts';

const BASE = 'https://site.example/';
const fileOf = (url: URL) => join(DOCS, '.vitepress/dist', url.pathname.replace(/\/$/, '/index.html'));
const texts = new Map<string, string>();

/** Returns the text of a file, which is empty if the file is missing. Reads each file once, because many links share it. */
function read(url: URL): string {
  const file = fileOf(url);
  if (!texts.has(file)) texts.set(file, existsSync(file) ? readFileSync(file, 'utf8') : '');
  return texts.get(file)!;
}

/** A page that only redirects has no element `app`. */
const exists = (url: URL) => read(url).includes(` id="${decodeURI(url.hash.slice(1)) || 'app'}"`);

// VitePress does not check fragments. Those of demos are goals and runs, and not sections.
test('every link from any page to a section finds it', () => {
  const files = readdirSync(join(DOCS, '.vitepress/dist'), { recursive: true, encoding: 'utf8' });
  const pages = files.filter((file) => file.endsWith('.html')).map((file) => new URL(file, BASE));
  const dead = pages.flatMap((page) =>
    [...new Set(read(page).match(/(?<= href=")[^":]*#[^"]+/g))]
      .map((href) => new URL(href, page))
      .filter((url) => !url.pathname.startsWith('/demos/') && !exists(url))
      .map((url) => `${page.pathname} → ${url.pathname}${url.hash}`),
  );
  expect(dead).toEqual([]);
});

const PUBLISHED = [...entriesOf('packages').map((name) => `packages/${name}`), 'apps/cli'];

test.each(PUBLISHED)('the published README of %s links to pages that exist', (folder) => {
  const files = { manifest: JSON.parse(readText(`${folder}/package.json`)), readme: readText(`${folder}/README.md`) };
  const { readme } = linkedToRepository(files, folder, 'example/x');
  const paths = readme.match(/(?<=https:\/\/example\.github\.io\/x\/)[^)]*/g)!;
  expect(paths.filter((path) => !exists(new URL(path, BASE)))).toEqual([]);
});

test('llms.txt has the specified format, and lists Markdown copies whose links work', () => {
  const index = read(new URL('llms.txt', BASE));
  expect(index).toMatch(/^# dsys\n\n> .+\n\n[^#].+\n(\n## .+\n\n(- \[.+?\]\(\S+\.html\.md\)(: .+)?\n)+)+$/);
  for (const { url } of guides()) expect(index).toContain(`(${url.slice(1)}.md)`);
  for (const name of entriesOf('packages')) expect(index).toContain(`[@dsys/${name}]`);
  for (const url of linksIn(index).map((link) => new URL(link, BASE))) {
    const prose = read(url).replace(/^(`{3,}).*?^\1|`[^`\n]*`/gms, '');
    expect(prose, url.pathname).toMatch(/^# /);
    const dead = linksIn(prose).filter((link) => !existsSync(fileOf(new URL(link, url))));
    expect.soft(dead, url.pathname).toEqual([]);
  }
});
