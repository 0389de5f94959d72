import { expect, test } from 'vitest';
import { linksResolve } from '../../../scripts/check/conventions/links.ts';
import { repository, said } from './fixture.ts';

const TARGETS = {
  'docs/b.md':
    '# B\n\n## From `0.7`\n\n### `lagging` {#code-lagging}\n\n## B\n\n## [Log](a.md) size\n\n```sh\n# A comment\n```\n',
  'src/deep/log.ts': '',
};
const complaints = (text: string) => said(linksResolve(repository({ ...TARGETS, 'docs/a.md': `# A\n${text}\n` })));

test.each([
  ['a file', '[x](../src/deep/log.ts)'],
  ['a folder', '[x](../src/deep/)'],
  ["a section by GitHub's anchor", '[x](b.md#from-07)'],
  ['the second of two equal headings', '[x](b.md#b-1)'],
  ['a heading that contains a link', '[x](b.md#log-size)'],
  ['a section of the same page', '[x](#a)'],
  ['a page of the reference', '[x](b.md#reference/wal/index)'],
  ['another host', '[x](https://a.example/none.md)'],
  ['nothing, inside code', '`[x](none.md)`\n```\n[x](none.md)\n```'],
])('a link to %s passes', (_, text) => {
  expect(complaints(text)).toEqual([]);
});

test.each([
  ['a missing file', '[`log.ts`](../src/log.ts)', 'docs/a.md:2: links to src/log.ts, which does not exist'],
  ['a missing section', '```\n```\n[x](b.md#from-0-6)', 'docs/a.md:4: links to #from-0-6, which docs/b.md lacks'],
  [
    'a heading, with a hyphen for its dot,',
    '[x](b.md#from-0-7)',
    'docs/a.md:2: links to #from-0-7, which docs/b.md lacks',
  ],
  ['an explicit ID', '[x](b.md#code-lagging)', 'docs/a.md:2: links to #code-lagging, which docs/b.md lacks'],
  ['a comment in a code block', '[x](b.md#a-comment)', 'docs/a.md:2: links to #a-comment, which docs/b.md lacks'],
])('a link to %s is found', (_, text, complaint) => {
  expect(complaints(text)).toEqual([complaint]);
});

test("the site's guides are checked too", () => {
  const guide = repository({ 'apps/docs/guide/a.md': '# A\n[x](#b)\n' });
  expect(said(linksResolve(guide))).toEqual(['apps/docs/guide/a.md:2: links to #b, which apps/docs/guide/a.md lacks']);
});
