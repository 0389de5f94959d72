import { expect, test } from 'vitest';
import { decisionsAreLinked } from '../../../scripts/check/conventions/decisions.ts';
import { type Files, repository, said } from './fixture.ts';

const RECORDS = {
  'docs/decisions/README.md': '- [8. The log](0008-log.md)\n',
  'docs/decisions/0008-log.md': '# 8. The log\n',
};
const complaints = (files: Files) => said(decisionsAreLinked(repository({ ...RECORDS, ...files })));

test.each([
  ['a header comment', { 'src/log.ts': '/** `docs/decisions/0008-log.md` has the reasons. */\n' }],
  ['a page', { 'docs/log.md': '[design](decisions/0008-log.md)\n' }],
])('a record that %s refers to passes', (_, files) => {
  expect(complaints(files)).toEqual([]);
});

test.each([
  ['its index', {}],
  ['its own folder', { 'docs/decisions/notes.md': '`docs/decisions/0008-log.md`\n' }],
  ['a changelog', { 'packages/log/CHANGELOG.md': '`docs/decisions/0008-log.md`\n' }],
])('a record that only %s refers to is found', (_, files) => {
  expect(complaints(files)).toEqual(['docs/decisions/0008-log.md: nothing outside its folder refers to this record']);
});

test('a comment that names a missing record is found', () => {
  const source = '/** See `docs/decisions/0008-log.md` and `docs/decisions/0009-gone.md`. */\n';
  expect(complaints({ 'src/log.ts': source })).toEqual([
    'src/log.ts: names docs/decisions/0009-gone.md, which does not exist',
  ]);
});
