/** Lists the guides, exercises and demos from their files. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DOCS } from '../build/paths.ts';
import type { GroupedPage } from './groups.ts';

/** Returns every page in `guide/`. */
export function guides(): GroupedPage[] {
  return readdirSync(join(DOCS, 'guide'))
    .filter((name) => name.endsWith('.md'))
    .map((name) => readPage(`guide/${name}`));
}

/** Returns the course's exercises, in order. */
export function exercises(): GroupedPage[] {
  return readdirSync(join(DOCS, 'course'))
    .filter((name) => name.endsWith('.md') && name !== 'index.md')
    .map((name) => readPage(`course/${name}`))
    .sort((a, b) => a.order - b.order);
}

/** Returns the pages of the Raft lab in order, with titles that omit its name. */
export function labPages(): GroupedPage[] {
  return ['election', 'replication', 'persistence', 'key-value-service', 'interface']
    .map((name) => readPage(`course/lab/${name}.md`))
    .map((page) => ({ ...page, title: page.title.replace(/^Raft lab:? /, '').replace(':', '.') }));
}

/** Returns the page of every folder in `demos/` that has one. */
export function demos(): GroupedPage[] {
  return readdirSync(join(DOCS, 'demos'))
    .map((name) => `demos/${name}/index.md`)
    .filter((file) => existsSync(join(DOCS, file)))
    .map(readPage);
}

function readPage(file: string): GroupedPage {
  const [, frontmatter = ''] = /^---\r?\n([\s\S]*?)^---/m.exec(readFileSync(join(DOCS, file), 'utf8')) ?? [];
  const field = (name: string): string | undefined =>
    new RegExp(`^${name}: *(["']?)(.+?)\\1 *$`, 'm').exec(frontmatter)?.[2];
  return {
    url: `/${file.replace(/\.md$/, '.html').replace(/\/index\.html$/, '/')}`,
    title: field('title') ?? file,
    group: field('group'),
    order: Number(field('order') ?? 100),
  };
}
