/** Checks the addresses of the built site: links to sections and `llms.txt`. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { linkedToRepository } from '../../../scripts/release/repository-links.js';
import { demos, guides } from '../.vitepress/pages.js';
import { linksIn } from '../build/manual.js';
import { readText } from '../build/page-files.js';
import { DOCS } from '../build/paths.js';
import { entriesOf } from '../build/repository-files.js';

const BASE = 'https://site.example/';
const fileOf = (url: URL) => join(DOCS, '.vitepress/dist', url.pathname.replace(/\/$/, '/index.html'));
const read = (url: URL) => (existsSync(fileOf(url)) ? readFileSync(fileOf(url), 'utf8') : '');
/** A page that only redirects has no element `app`. */
const exists = (url: URL) => read(url).includes(` id="${decodeURI(url.hash.slice(1)) || 'app'}"`);

// VitePress does not check fragments. Those of demos are goals and runs, and not sections.
test('every link from a guide, demo or README to a section finds it', () => {
  const readmes = entriesOf('packages').map((name) => `/reference/${name}/`);
  const dead = ['/', ...[...guides(), ...demos()].map(({ url }) => url), ...readmes].flatMap((path) => {
    const page = new URL(path, BASE);
    return [...new Set(read(page).match(/(?<= href=")[^":]*#[^"]+/g))]
      .map((href) => new URL(href, page))
      .filter((url) => !url.pathname.startsWith('/demos/') && !exists(url))
      .map((url) => `${path} → ${url.pathname}${url.hash}`);
  });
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
