import { afterEach, expect, test, vi } from 'vitest';
import { MemoryDisk } from '../src/index.js';

afterEach(() => vi.restoreAllMocks());

test('an unknown option prints a warning that suggests the correct name', () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  new MemoryDisk({ maxRecordSize: 1 } as never);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('Did you mean "maxRecordBytes"?')]]);
});
