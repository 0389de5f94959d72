import { expect, test } from 'vitest';
import { fuzz } from './fuzz.ts';

test('20,000 inputs each throw DecodeError or are canonical encodings', () => {
  const { count, taken } = fuzz(20_000, 1);
  // Both cases must occur, or the fuzzer never got past the first byte.
  expect(taken).toBeGreaterThan(count / 100);
  expect(taken).toBeLessThan(count / 2);
});
