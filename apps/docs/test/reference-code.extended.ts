/** Compares the code on the built reference's pages with the TSDoc comments and declarations that it comes from. */
import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, test } from 'vitest';
import { withoutDeclarations } from '../build/ambient-declarations.ts';
import { readText } from '../build/page-files.ts';
import { DOCS, ROOT } from '../build/paths.ts';

const REFERENCE = join(DOCS, '.vitepress/dist/reference');
const ENTITIES = { lt: '<', gt: '>', amp: '&', quot: '"' };

const filesIn = (cwd: string, pattern: string): string[] =>
  globSync(pattern, { cwd }).map((path) => path.replaceAll('\\', '/'));

/** The main part of each page of symbols, by its path without `.html`. Redirects have no such part. */
const pages = new Map(
  filesIn(REFERENCE, '**/{types.html,{classes,functions,interfaces,variables}/*.html}').flatMap((path) => {
    const [main] = /<main.*<\/main>/s.exec(readFileSync(join(REFERENCE, path), 'utf8')) ?? [];
    return main === undefined ? [] : [[path.replace('.html', ''), main] as const];
  }),
);

/** Each TSDoc comment without its stars, and the line after it. */
const comments = filesIn(ROOT, 'packages/*/src/**/*.ts').flatMap((file) =>
  Array.from(
    readText(file).matchAll(/\/\*\*(.*?)\*\/(?=\s*(?:\/\/[^\n]*\s*)*([^\n]*))/gs),
    ([, text, declaration]) => ({
      file,
      text: text!.replace(/^ *\* ?/gm, ''),
      declaration: declaration!,
    }),
  ),
);

function textOf(html: string): string {
  return html
    .replace(/<[^>]*>/g, '')
    .replace(/&(?:#(x?)(\w+)|(\w+));/g, (entity, hex, digits, name) =>
      digits ? String.fromCodePoint(Number.parseInt(digits, hex ? 16 : 10)) : (ENTITIES[name] ?? entity),
    );
}

/** A page may import the same symbols from its own package, as `withOwnImports` explains. */
const withoutImportPaths = (code: string): string => code.replace(/ from '@dsys\/[^']+'/g, " from '@dsys/…'");

const written = comments.flatMap((comment) =>
  Array.from(comment.text.matchAll(/^```\w.*?^```$/gms), ([block]) => ({
    ...comment,
    code: withoutImportPaths(withoutDeclarations(block).split('\n').slice(1, -1).join('\n')),
  })),
);
const rendered = [...pages].flatMap(([page, html]) =>
  Array.from(html.matchAll(/<div class="language-.*?<code>(.*?)<\/code>/gs), ([, code]) => ({
    page,
    code: withoutImportPaths(textOf(code!)),
  })),
);

/** Returns the row of a page's first option or field with this name. */
const rowOf = (page: string, anchor: string): string =>
  pages
    .get(page)!
    .split('<tr>')
    .find((row) => row.includes(`id="${anchor}"`))!
    .split('</tr>')[0]!;

test('every code block equals one in a TSDoc comment, character for character', () => {
  const sources = new Set(written.map(({ code }) => code));
  expect(rendered.length).toBeGreaterThan(500);
  expect(rendered.filter(({ code }) => !sources.has(code))).toEqual([]);
});

test('every example in a TSDoc comment is a code block, unless its symbol is hidden', () => {
  const shown = new Set(rendered.map(({ code }) => code));
  const missing = written.filter(({ text, code }) => !/^@(internal|deprecated)/m.test(text) && !shown.has(code));
  expect(missing.map(({ file, declaration }) => `${file}: ${declaration}`)).toEqual([]);
});

test('the row of an option links to its example', () => {
  const page = 'raft/service/functions/replicate';
  expect(rowOf(page, 'option-alarm')).toContain('href="#example-alarm"');
  expect(pages.get(page)).toMatch(/id="example-alarm">[^\n]*<\/p>\s*<div class="language-ts/);
});

test('every phrase of inline code is in a TSDoc comment', () => {
  const oneLine = (text: string): string => text.replace(/\s+/g, ' ');
  // In a table of a comment, code escapes its bars.
  const sources = oneLine(comments.map(({ text }) => text.replaceAll('\\|', '|')).join(' '));
  // The other inline code is generated: names, and the calls in a class's summary.
  const phrases = [...pages].flatMap(([page, html]) =>
    Array.from(
      html.matchAll(/(?<!<a [^>]*>|<pre[^>]*>|Defaults to )<code>([^<]*[ %\\][^<]*)<\/code>/g),
      ([, code]) => ({
        page,
        code: oneLine(textOf(code!)),
      }),
    ),
  );
  expect(phrases.map(({ code }) => code)).toContain('(level, message, fields) => logger[level](fields, message)');
  expect(phrases.filter(({ code }) => !sources.includes(code))).toEqual([]);
});

test('a readonly tuple keeps its rest element and its labels', () => {
  const commands = rowOf('raft/service/functions/replicate', 'option-commands');
  expect(textOf(commands)).toContain('C extends Commands<S>');
  expect(commands).toContain('core/service/types.html#type-commands"');
  expect(textOf(pages.get('core/service/types')!)).toContain('"retired", ...(CommandVersion<S> | "retired")[]]');

  const all = textOf([...pages.values()].join(''));
  expect(all).toContain('readonly [at: number, action: string]');
  expect(all.match(/readonly \[[^\].]*"retired"[^\].]*\]/g), 'versions without a rest element').toBeNull();
});

test('an error class that starts a description of what is thrown is a link', () => {
  const classes = new Set([...pages.keys()].filter((page) => page.includes('/classes/')).map((page) => basename(page)));
  const unlinked = [...pages].flatMap(([page, html]) =>
    Array.from(html.matchAll(/(?:Throws:<\/strong>|<h2 id="throws".*?<\/h2>)(?:\s|<(?:\/?p|ul|li|code)>)*(\w+)/g))
      .filter(([, name]) => classes.has(name!))
      .map(([, name]) => `${page}: ${name}`),
  );
  expect(unlinked).toEqual([]);
});

test.each([
  ['bloom/classes/BloomFilter', 'BloomError', './BloomError.html'],
  ['raft/driver/classes/RaftNode', 'WrongDisk', './../../classes/WrongDisk.html'],
  ['raft/service/functions/replicate', 'Alarm', '../../../core/service/types.html#type-alarm'],
])('on %s, %s links to its definition', (page, name, url) => {
  const links = pages.get(page)!.matchAll(new RegExp(`<a href="([^"]*)">(?:<code>)?${name}<`, 'g'));
  expect(new Set(Array.from(links, ([, href]) => href))).toEqual(new Set([url]));
});

test("a link to a type on another symbol's page leads to the symbol that it is named after", () => {
  const strays = [...pages].flatMap(([page, html]) =>
    Array.from(html.matchAll(/<code class="declaration">.*?<\/code>|<pre class="declaration">.*?<\/pre>/gs))
      .flatMap(([code]) => [...code.matchAll(/href="[^"]*?(\w+)\.html#type-([^"]+)"/g)])
      .filter(([, host, type]) => host !== 'types' && !type!.startsWith(host!.toLowerCase()))
      .map(([link]) => `${page}: ${link}`),
  );
  expect([...new Set(strays)]).toEqual([]);
});
