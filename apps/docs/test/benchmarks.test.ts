/** Checks that `docs/benchmarks.md` is the source of the root README's figures, and that other pages only link to it. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../build/paths.ts';

const read = (file) => readFileSync(join(ROOT, file), 'utf8');
const ratiosIn = (text) => text.match(/\d[\d,.]*×/g) ?? [];
const anchorsIn = (text) => Array.from(text.matchAll(/benchmarks\.md#([\w-]+)/g), ([, anchor]) => anchor);

/** Returns the text under each heading, up to the next heading of any level, by anchor. */
function sectionsOf(file) {
  const [, ...parts] = read(file).split(/^#{2,} /m);
  return new Map(parts.map((part) => [part.split('\n')[0].toLowerCase().replaceAll(' ', '-'), part]));
}

const benchmarks = sectionsOf('docs/benchmarks.md');
const quoting = [
  'README.md',
  'apps/docs/guide/large-states.md',
  ...readdirSync(join(ROOT, 'packages')).map((folder) => `packages/${folder}/README.md`),
].flatMap((file) => {
  const text = sectionsOf(file).get('performance');
  return text === undefined ? [] : [{ file, text }];
});

test.each(quoting)('every ratio in $file is in a section of the benchmarks that it links to', ({ text }) => {
  const anchors = anchorsIn(text);
  expect([...benchmarks.keys()]).toEqual(expect.arrayContaining(anchors));
  const published = anchors.flatMap((anchor) => ratiosIn(benchmarks.get(anchor)));
  expect(ratiosIn(text).filter((ratio) => !published.includes(ratio))).toEqual([]);
});

test('every figure in a row of the root README is in the section of the benchmarks that the row links to', () => {
  const numbersIn = (text) => text.match(/\d+([,.]\d+)*/g);
  const rows = sectionsOf('README.md')
    .get('performance')
    .match(/^\| \[.*/gm);
  for (const row of rows) {
    const figures = numbersIn(row.split('|').slice(2).join(' '));
    expect(numbersIn(benchmarks.get(anchorsIn(row)[0])), row).toEqual(expect.arrayContaining(figures));
  }
});

test.each(quoting.filter(({ file }) => file !== 'README.md'))(
  '$file leaves rates and times to the benchmarks page',
  ({ text }) => {
    expect(text).not.toMatch(/per second|\/s\b|\d [nµm]s\b/);
  },
);

test('the landing page and the packages’ READMEs repeat no ratio', () => {
  const pages = ['apps/docs/index.md', ...quoting.map(({ file }) => file).filter((file) => file !== 'README.md')];
  expect(pages.filter((file) => ratiosIn(read(file)).length > 0)).toEqual([]);
});

test('the published bundle sizes are the budgets that CI enforces', () => {
  const budgets = read('.size-limit.js');
  const rows = [...benchmarks.get('bundle-sizes').matchAll(/^\| `(\w+)` from `(\S+)` \| (\S+ kB) \| (\S+ kB) \|$/gm)];
  expect(rows).toHaveLength(4);
  for (const [, name, from, full, lean] of rows) {
    expect(budgets).toContain(`row('{ ${name} }', '${from}', '${full}')`);
    expect(budgets).toContain(`row('{ ${name} }', '${from}/lean', '${lean}')`);
  }
});
