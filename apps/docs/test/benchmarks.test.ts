/** Checks that `docs/benchmarks.md` is the source of every ratio that a README, a guide or the landing page quotes. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../build/paths.js';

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
  'apps/docs/guide/replicated-service.md',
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

test.each(quoting)('$file leaves rates and times to the benchmarks page', ({ text }) => {
  expect(text).not.toMatch(/per second|\/s\b|\d [nµm]s\b/);
});

test('each of the three claims on the landing page is a published ratio that its package’s README links to', () => {
  const section = sectionsOf('apps/docs/index.md').get('measured-performance');
  const claims = [...section.matchAll(/^\*\*(\S+×)[^\]]*\]\(\.\/reference\/(\w+)\//gm)];
  expect(claims).toHaveLength(3);
  for (const [, ratio, folder] of claims) {
    const anchors = anchorsIn(sectionsOf(`packages/${folder}/README.md`).get('performance'));
    expect(anchors.flatMap((anchor) => ratiosIn(benchmarks.get(anchor)))).toContain(ratio);
  }
});

test('the bundle sizes in the README are the budgets that CI enforces', () => {
  const budgets = read('.size-limit.js');
  const rows = [...read('README.md').matchAll(/^\| `(\w+)` from `(\S+)` \| (\S+ kB) \| (\S+ kB) \|$/gm)];
  expect(rows).toHaveLength(4);
  for (const [, name, from, full, lean] of rows) {
    expect(budgets).toContain(`row('{ ${name} }', '${from}', '${full}')`);
    expect(budgets).toContain(`row('{ ${name} }', '${from}/lean', '${lean}')`);
    expect(read(`${from.replace('@dsys', 'packages')}/README.md`)).toContain(`${lean}, and the full class ${full}`);
  }
});
