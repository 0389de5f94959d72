import { expect, test } from 'vitest';
import { noDeprecatedNamesShown } from '../../../scripts/check/conventions/deprecated-names.js';
import { library, repository, said } from './fixture.js';

const hash = library('hash', {
  'src/deprecated.ts': [
    '/** @deprecated Use {@link one}. */',
    'export const single: number = 1;',
    '/**',
    ' * @deprecated Use {@link Types}.',
    ' */',
    'export type Words = Types;',
  ].join('\n'),
  'src/vitest/matchers.ts': 'interface Matchers {\n  /** @deprecated Use `toPass`. */\n  toHold(): void;\n}',
});
const findings = (files) => noDeprecatedNamesShown(repository({ ...hash, ...files }));

test('a deprecated import is reported with its line and its replacement', () => {
  expect(findings({ 'README.md': "```ts\nimport { one, single } from '@dsys/hash';\n```" })).toEqual([
    { at: 'README.md:2', what: 'shows the deprecated name single', todo: 'Use one.' },
  ]);
});

test.each([
  ['a TSDoc example', 'packages/hash/src/a.ts', "/**\n * import type { Words } from '@dsys/hash';\n */", 'Words'],
  [
    'a wrapped import in TSDoc',
    'packages/hash/src/a.ts',
    "/** import {\n *   single,\n * } from '@dsys/hash'; */",
    'single',
  ],
  ['a guide', 'apps/docs/guide/a.md', "import {\n  type Words as W,\n} from '@dsys/hash/lean';", 'Words'],
  ['the program of a demo', 'apps/docs/demos/a/code.ts', `[\n"import { single } from '@dsys/hash';"]`, 'single'],
  ['a CommonJS example', 'examples/a/main.cjs', "\nconst { single: n } = require('@dsys/hash');", 'single'],
  ['a matcher call', 'packages/hash/README.md', '\nexpect(result).toHold();', 'toHold'],
])('a deprecated name in %s is reported', (_where, file, text, name) => {
  expect(said(findings({ [file]: text }))).toEqual([`${file}:2: shows the deprecated name ${name}`]);
});

test.each([
  ['the implementation of a package', 'packages/hash/src/a.ts', "import { single } from '@dsys/hash';"],
  ['a test', 'examples/test/a.test.ts', "import { single } from '@dsys/hash';"],
  ['a released program', 'tests/released/pages/a.md', "import { single } from '@dsys/hash';"],
  ['the upgrade guide', 'apps/docs/guide/upgrading.md', "import { single } from '@dsys/hash';"],
  ['an import from another package', 'README.md', "import { single } from '@dsys/codec';"],
  ['a local alias', 'README.md', "import { one as single } from '@dsys/hash';"],
])('the same name in %s is accepted', (_where, file, text) => {
  expect(findings({ [file]: text })).toEqual([]);
});
