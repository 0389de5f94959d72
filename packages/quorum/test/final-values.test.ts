/** The checker of the option scenarios must reject wrong values, and accept their correct twins. */
import { expect, test } from 'vitest';
import { problemWith } from '../sim/options/final-values.ts';

const added = (value, outcome = 'ok') => ({ value, outcome, removes: [] });
const removed = (value, outcome = 'ok') => ({ value: null, outcome, removes: [value], hasObserved: true });

test.each([
  { rule: 'counter', writes: [added('a'), added('b', 'info')], right: ['2'], wrong: [], problem: 'must be 1..2' },
  { rule: 'counter', writes: [added('a'), added('b', 'fail')], right: ['1'], wrong: ['2'], problem: 'must be 1..1' },
  { rule: 'siblings', writes: [added('a'), added('b')], right: ['a', 'b'], wrong: ['b'], problem: 'is lost' },
  { rule: 'set', writes: [added('a'), removed('a')], right: [], wrong: ['a'], problem: 'is back' },
  { rule: 'map', writes: [added('a'), removed('a', 'fail')], right: ['a'], wrong: [], problem: 'is lost' },
  { rule: 'map', writes: [added('a', 'fail')], right: [], wrong: ['a'], problem: 'was refused' },
  { rule: 'last-write-wins', writes: [added('a'), added('b')], right: ['a'], wrong: [], problem: 'is lost' },
])('under $rule, wrong values are reported with $problem', ({ rule, writes, right, wrong, problem }) => {
  expect(problemWith(rule, right, writes)).toBeNull();
  expect(problemWith(rule, wrong, writes)).toContain(problem);
});
