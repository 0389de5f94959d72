import { expect, test } from 'vitest';
import { standardTerminology } from '../../../scripts/check/conventions/terminology.js';
import { library, repository } from './fixture.js';

const findings = (files) => standardTerminology(repository(library('hash', files)));

test('a nonstandard term is reported with its line and its replacement', () => {
  expect(findings({ 'README.md': '# Title\nA stand-in keeps the copy.', 'src/a.ts': '// Patience runs out.' })).toEqual(
    [
      { at: 'packages/hash/README.md:2', what: '"stand-in" is nonstandard', todo: 'write fallback node' },
      { at: 'packages/hash/src/a.ts:1', what: '"Patience" is nonstandard', todo: 'write timeout' },
    ],
  );
});

test('code spans and released programs are accepted', () => {
  const files = {
    'README.md': 'The `museum` script, and patienceMs.',
    'test/vectors/a.ts': '// A stand-in.',
  };
  expect(findings(files)).toEqual([]);
});
