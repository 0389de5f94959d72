import { describe, expect, test } from 'vitest';
import { CHECKS } from '../course/checks/index.ts';
import { runCheck } from '../course/worker/run-check.ts';
import { Solution } from '../course/worker/solution.ts';
import { evaluate } from '../runner/worker/evaluate.ts';
import { ANSWERS, blocksOf } from './course-answers.ts';

const ignore = () => undefined;
const check = async (exercise: string, code: string) =>
  runCheck(exercise, new Solution(await evaluate(code, ignore), ignore), ignore);

describe.each(Object.keys(CHECKS))('the exercise %s', (exercise) => {
  const { starter, solution } = blocksOf(exercise);
  const answers = ANSWERS[exercise]!;

  test.each([
    ['the page’s solution', solution],
    ['another solution', answers.alternative],
  ])('accepts %s', async (_, code) => {
    expect(await check(exercise, code)).toEqual({ type: 'solved' });
  });

  test.each([
    ['the starter', starter, answers.starter],
    ['doing nothing', ...answers.idle],
    ...Object.entries(answers.mistakes).map(([name, [from, to, text]]) => [name, solution.replace(from, to), text]),
  ])('rejects %s with a short, illustrated counterexample', async (_, code, expected) => {
    const { type, text, picture, steps = [] } = await check(exercise, code);
    expect({ type, text }).toEqual({ type: 'counterexample', text: expect.stringMatching(expected) });
    expect(picture ?? steps[0].picture).toBeDefined();
    expect(steps.length).toBeLessThanOrEqual(12);
    expect(JSON.stringify([text, picture, steps])).not.toMatch(/undefined|NaN|\[object/);
  });

  test('explains a missing export, an exception and a result of the wrong type', async () => {
    const lastFunction = /.*export function (\w+)[^\n]*/s;
    const [head, name] = lastFunction.exec(solution)!;
    const startingWith = (statement: string) => check(exercise, solution.replace(lastFunction, `$& ${statement}`));

    expect((await check(exercise, '')).text).toContain('export function');
    expect(await startingWith('missing();')).toEqual({
      type: 'failure',
      text: expect.stringMatching(`^${name}\\(.* threw ReferenceError`),
      line: head.split('\n').length,
    });
    for (const value of ['undefined', 'NaN', "'1'", '[]', '{}', '1n', 'Symbol()', 'Promise.resolve(true)']) {
      expect((await startingWith(`return ${value};`)).text).toContain(`${name} must return`);
    }
  });
});

test.each([
  ['consistent-hashing', 'Array.from(', 'Uint32Array.from('],
  ['hyperloglog', 'a.map(', 'Uint8Array.from(a, '],
])('%s accepts a typed array', async (exercise, from, to) => {
  const code = blocksOf(exercise).solution.replace(from, to);
  expect(code).toContain(to);
  expect(await check(exercise, code)).toEqual({ type: 'solved' });
});

test.each([
  ['flp', 'coin()', 'Math.round(Math.random())', 'Math.random() is not available'],
  ['flp', 'const', 'while (!coin()); const', 'at most 4 coins'],
  ['bloom-filter', ' % bits.length', '', 'has only 64 bits'],
  [
    'bloom-filter',
    /.*/s,
    'const s = new Set(); export const add = (_, k) => s.add(k); export const has = (_, k) => s.has(k);',
    'outside the bits',
  ],
  ['paxos', '{ ballot, value }', 'value', 'vote is null or { ballot, value }'],
  ['count-min-sketch', 'key, i)', 'key, row)', 'needs a row number'],
  ['count-min-sketch', '...counters', '999_999, ...counters', 'no upper limit'],
  ['consistent-hashing', 'points[0]', "{ node: 'A' }", "must return 'B'"],
])('%s explains the misuse if %s becomes “%s”', async (exercise, from, to, expected) => {
  expect((await check(exercise, blocksOf(exercise).solution.replace(from, to))).text).toContain(expected);
});

test.each([
  ['forgetting a promise', /record the ballot as its promise/],
  ['voting without promising', /record the ballot as its promise/],
  ['taking the first vote', /highest ballot/],
  ['keeping the old ballot of a value', /record every vote/],
])('a counterexample for Paxos marks the broken rule after %s', async (mistake, rule) => {
  const [from, to] = ANSWERS.paxos.mistakes[mistake];
  const { steps } = await check('paxos', blocksOf('paxos').solution.replace(from, to));
  expect(steps.find((step) => step.brokenRule).brokenRule).toMatch(rule);
});
