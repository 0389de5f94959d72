/** The lab passes no node that breaks a numbered rule without advice. `lab.extended.ts` runs the nodes that must fail. */
import { expect, test } from 'vitest';
import { readText } from '../build/page-files.ts';
import { adviceFor, PROBES } from '../course/lab/checker/advice/advice.ts';
import { compile } from '../course/lab/checker/compile.ts';
import { SCOPE_NAMES } from '../course/lab/checker/scope.ts';
import { FAILING, PROBED } from './lab/broken-rules.ts';
import { CORRECT, reference, withTicks } from './lab/solutions.ts';

const known = new Map();
const adviceOn = ({ code, stage }) =>
  known.getOrInsertComputed(stage + code, () => adviceFor({ program: compile(code, SCOPE_NAMES), spend() {} }, stage));

test.each([
  [1, 'election'],
  [2, 'replication'],
  [3, 'persistence'],
  [4, 'key-value-service'],
])('each numbered rule of stage %i has a solution that breaks it', (stage, page) => {
  const stated = readText(`apps/docs/course/lab/${page}.md`).match(/^\d+(?=\. )/gm);
  const broken = [...PROBED, ...FAILING].filter((each) => each.stage === stage).map(({ rule }) => rule);
  expect(new Set(broken)).toEqual(new Set(stated.map(Number)));
});

test.each(PROBED)('the advice names rule $rule of stage $stage, and no other: $title', (solution) => {
  const named = adviceOn(solution)?.match(/^Stage \d, rule \d+/gm);
  expect(new Set(named)).toEqual(new Set([`Stage ${solution.stage}, rule ${solution.rule}`]));
});

test('each probe detects one of the solutions', () => {
  const advice = PROBED.map(adviceOn).join('\n');
  for (const { text } of PROBES.flat()) expect(advice).toContain(text);
});

test.each(CORRECT)('$title gets no advice', (solution) => {
  expect(adviceOn(solution)).toBeNull();
});

test('a node that counts ticks gets the same advice as one with timers', () => {
  const { code } = PROBED.find(({ title }) => title === 'A heartbeat of a lower term resets the timer');
  expect(adviceOn({ code: withTicks(code), stage: 1 })).toBe(adviceOn({ code, stage: 1 }));
  expect(adviceOn({ code: withTicks(reference(4)), stage: 4 })).toBeNull();
});
