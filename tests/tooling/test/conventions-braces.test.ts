import { expect, test } from 'vitest';
import { bodiesHaveBraces } from '../../../scripts/check/conventions/braces.ts';
import { library, repository } from './fixture.ts';

const places = (file, code) => bodiesHaveBraces(repository(library('hash', { [file]: code }))).map(({ at }) => at);

test.each([
  ['an if', 'if (a)\n  f();'],
  ['an else', 'if (a) f(); else\n  g();'],
  ['an else if', 'if (a) f(); else if (b)\n  g();'],
  ['a loop', 'for (const a of b)\n  if (a) f();'],
])('the body of %s is reported if it is on the next line without braces', (_kind, code) => {
  expect(places('src/a.ts', code)).toEqual(['packages/hash/src/a.ts:2']);
});

test.each([
  ['a one-line guard', 'src/a.ts', 'if (a) throw b;'],
  ['a chain with braces', 'src/a.ts', 'if (a) {\n  f();\n} else if (b) {\n  g();\n}'],
  ['a test without braces', 'test/a.test.ts', 'if (a)\n  f();'],
])('%s is accepted', (_kind, file, code) => {
  expect(places(file, code)).toEqual([]);
});
