import { expect, test } from 'vitest';
import { combine, incompleteFiles, patternForRest } from '../../../scripts/skipped-tests.mjs';
import { titles, totals } from '../../../scripts/test-report.mjs';

const result = (file, outcomes) => ({
  file,
  seconds: 0,
  tests: Object.entries(outcomes).map(([name, outcome]) => ({ outcome, title: `${file}: ${name}` })),
});

const FILES = ['a.test.ts', 'b.test.ts'];
const FIRST = [
  result('a.test.ts', { adds: 'passed' }),
  result('b.test.ts', { 'a ring places (1 + 1) keys': 'passed', 'reads Redis (no redis-server here)': 'skipped' }),
];

test('a file runs again if it has a skipped test, or has not run', () => {
  expect(incompleteFiles([...FILES, 'c.test.ts'], FIRST)).toEqual(['b.test.ts', 'c.test.ts']);
});

test.each([
  ['adds', false],
  ['a ring > places (1 + 1) keys', false],
  ['reads Redis', true],
  ['adds twice', true],
])('the pattern for the second run selects "%s": %s', (name, isSelected) => {
  expect(new RegExp(patternForRest(FIRST)).test(name)).toBe(isSelected);
});

test('a skipped test is selected although a test with its title has passed in another file', () => {
  const pattern = patternForRest([...FIRST, result('c.test.ts', { 'reads Redis': 'passed' })]);
  expect('reads Redis').toMatch(new RegExp(pattern));
});

test('each test counts once if it has passed in one of the runs', () => {
  const second = [result('b.test.ts', { 'a ring places (1 + 1) keys': 'skipped', 'reads Redis': 'passed' })];
  expect(totals(combine(FILES, FIRST, second))).toBe('3 passed, 0 failed, 0 skipped');
});

test('a test that both runs skip is reported as skipped', () => {
  const second = [result('b.test.ts', { 'a ring places (1 + 1) keys': 'skipped', 'reads Redis': 'skipped' })];
  expect(titles(combine(FILES, FIRST, second), 'skipped')).toEqual(['b.test.ts: reads Redis']);
});

test('a file that neither run has is reported as skipped', () => {
  expect(titles(combine(['a.test.ts', 'c.test.ts'], FIRST.slice(0, 1), []), 'skipped')).toEqual(['c.test.ts']);
});
