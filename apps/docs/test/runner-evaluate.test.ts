import { expect, test } from 'vitest';
import { evaluate, lineOf } from '../runner/worker/evaluate.ts';

const run = (code: string) => evaluate(code, () => ({ one: 1 }));

test.each([
  ['export const a = 1, b = 2', { a: 1, b: 2 }],
  ['export const a: number = Math.min(1, 2),b: number[] = [a, 2], c = { b };', { a: 1, b: [1, 2], c: { b: [1, 2] } }],
  ['export const a = 1 /* x, y */ // z, w\n, { b } = { b: 2 }', { a: 1, b: 2 }],
  ['export let a = 1, b; b = 2; b++; ((b) => b++)(7);', { a: 1, b: 3 }],
  ['export const a = 1, b = 2\nexport const c = 3, d = b', { a: 1, b: 2, c: 3, d: 2 }],
  ["import { one } from 'numbers'; export const a = one, b = one + a;", { a: 1, b: 2 }],
])('all variables of %j are exported', async (code, expected) => {
  expect(await run(code)).toEqual(expected);
});

test('an error in a later variable of an export has its own line', async () => {
  expect(await run('export const a = 1,\n  b = 2,\n  c = missing;').catch(lineOf)).toBe(3);
});
