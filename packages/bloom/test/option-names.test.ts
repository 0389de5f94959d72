import { afterEach, expect, test, vi } from 'vitest';
import { BloomFilter } from '../src/index.js';

afterEach(() => vi.restoreAllMocks());

test('an unknown option prints a warning that suggests the correct name', () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  BloomFilter.forItems({ expected: 10, falsePositiveRate: 0.1, layuot: 'classic' } as never);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('Did you mean "layout"?')]]);
});
