import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { count } from '../src/shared/table.ts';
import { dsys } from './dsys.ts';

test('numbers are grouped as in the locale en-US', async () => {
  const number = fc.oneof(fc.nat(20_000), fc.maxSafeInteger(), fc.double({ min: 0.5 }));
  await fc.assert(fc.property(number, (n) => count(n) === n.toLocaleString('en-US')));
});

test('a wide character takes two columns of a table', async () => {
  const { out } = await dsys('ring nodes --nodes 東京=2,abcd=3');
  const [wide, narrow] = ['東京', 'abcd'].map((id) => new RegExp(`${id}( +)`).exec(out)![1]);
  expect(wide).toBe(narrow);
});
