import { expect, test } from 'vitest';
import { fuzz } from './fuzz.ts';

test('20,000 fuzzed inputs each decode or throw a DecodeError', () => {
  expect(fuzz(20_000, 1).taken).toBeGreaterThan(100);
});
