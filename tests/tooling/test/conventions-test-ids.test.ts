import { expect, test } from 'vitest';
import { testIdsAreDefined } from '../../../scripts/check/conventions/test-ids.ts';
import { library, repository, said } from './fixture.ts';

const findings = (code) =>
  said(
    testIdsAreDefined(
      repository({
        ...library('raft', { 'test/mutants/logs.ts': "[{ id: 'R1' }]" }),
        ...library('wal', {
          'test/mutants.ts': "[{ id: 'W1' }, { id: 'W2a' }, { id: 'W2b' }, { id: 'W3' }]",
          'test/mutants-locks.ts': "[{ id: 'W3' }]",
          'test/log/a.test.ts': code,
        }),
      }),
    ),
  );

test.each([
  ['the ID of a mutant', "test('W1: a', f);"],
  ['an ID that has only variants', "test('W2: a', f);"],
  ['an ID after the name of its package', "test('W1, raft R1: a', f);"],
  ['the name of an algorithm', "test('XXH64 and MD5 agree', f);"],
])('a title with %s is accepted', (_kind, code) => {
  expect(findings(code)).toEqual([]);
});

test.each([
  ['at the start', "test('W9: a', f);", 'W9'],
  ['in a list', "test.each([1])('W1, W9: %s', f);", 'W9'],
  ['in parentheses', "describeWith([LINUX], 'a (W9)', f);", 'W9'],
  ['after a citation', "test('a (Raft §6, W9)', f);", 'W9'],
  ['with an unknown variant', "test('W2c: a', f);", 'W2c'],
  ['that only another package has', "test('R1: a', f);", 'R1'],
])('an undefined ID %s is reported', (_kind, code, id) => {
  expect(findings(code)).toEqual([`packages/wal/test/log/a.test.ts:1: no mutant of packages/wal has the ID ${id}`]);
});

test('an ID that two lists define is reported', () => {
  expect(findings("test('W3: a', f);")).toEqual([
    'packages/wal/test/log/a.test.ts:1: several mutants of packages/wal have the ID W3',
  ]);
});
