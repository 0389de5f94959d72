import { afterEach, expect, test, vi } from 'vitest';
import { canonicalUnder, leastUnder, linearizable, register } from '../src/index.js';

afterEach(() => void vi.restoreAllMocks());

test('leastUnder is an alias of canonicalUnder', () => {
  expect(leastUnder).toBe(canonicalUnder);
});

test('an unknown option prints a warning with the nearest name', () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  linearizable([], register, { step: 5 } as never);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('Did you mean "steps"?')]]);
});
