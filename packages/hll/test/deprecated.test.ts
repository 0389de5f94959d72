import { afterEach, expect, test, vi } from 'vitest';
import { fromTransferable, HyperLogLog, handOver, takeOver, toTransferable } from '../src/index.js';

afterEach(() => vi.restoreAllMocks());

test('an unknown option prints a warning that suggests the correct name', () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  HyperLogLog.create({ p: 10 } as never);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('Did you mean "precision"?')]]);
});

test('deprecated exports are aliases of their replacements', () => {
  expect(handOver).toBe(toTransferable);
  expect(takeOver).toBe(fromTransferable);
});
