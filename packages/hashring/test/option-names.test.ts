import { afterEach, expect, test, vi } from 'vitest';
import { Ring } from '../src/index.js';

afterEach(() => vi.restoreAllMocks());

test('an unknown option prints a warning that suggests the correct name', () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  Ring.of([{ id: 'a', port: 80 }], { vnodes: 10 } as never);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('Did you mean "pointsPerNode"?')]]);
});
