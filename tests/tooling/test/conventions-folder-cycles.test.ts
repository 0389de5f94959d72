import { expect, test } from 'vitest';
import { foldersImportOneWay } from '../../../scripts/check/conventions/folder-cycles.ts';
import { library, repository, said } from './fixture.ts';

/** Takes the first line of each file below core's `service/`. */
function findingsFor(lines) {
  const files = Object.fromEntries(Object.entries(lines).map(([file, line]) => [`src/service/${file}`, `${line}\n`]));
  return said(foldersImportOneWay(repository(library('core', files))));
}

test('two folders that import values from each other are reported at both imports', () => {
  expect(
    findingsFor({ 'a/x.ts': "import { y } from '../b/y.ts';", 'b/z.ts': "export { x } from '../a/x.ts';" }),
  ).toEqual([
    'packages/core/src/service/a/x.ts:1: a/ imports a value from b/, which depends on a/',
    'packages/core/src/service/b/z.ts:1: b/ imports a value from a/, which depends on b/',
  ]);
});

test.each([
  ['a subfolder', { 'a/x.ts': "import '../b/c/y.ts';", 'b/d/z.ts': "import '../../a/x.ts';" }],
  ['a parent', { 'a/x.ts': "import './b/y.ts';", 'a/b/y.ts': "import '../z.ts';" }],
  [
    'a third folder',
    { 'a/x.ts': "import '../b/y.ts';", 'b/y.ts': "import '../c/z.ts';", 'c/z.ts': "import '../a/w.ts';" },
  ],
])('a cycle through %s is reported', (_, lines) => {
  expect(findingsFor(lines)).toHaveLength(Object.keys(lines).length);
});

test.each([
  ['an import of types', { 'a/x.ts': "import '../b/y.ts';", 'b/y.ts': "import type { X } from '../a/x.ts';" }],
  ['a file next to the folders', { 'index.ts': "import './a/x.ts';", 'a/x.ts': "import '../deadline.ts';" }],
])('%s may point back', (_, lines) => {
  expect(findingsFor(lines)).toEqual([]);
});
