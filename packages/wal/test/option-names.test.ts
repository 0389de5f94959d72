import { afterEach, expect, test, vi } from 'vitest';
import { MemoryDisk } from '../src/index.js';

afterEach(() => vi.restoreAllMocks());

test('an unknown option prints a warning that suggests the correct name', () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  new MemoryDisk({ maxRecordSize: 1 } as never);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('Did you mean "maxRecordBytes"?')]]);
});

test('cloning a MemoryDisk keeps its limits and prints no warning', () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  const copy = new MemoryDisk({ maxRecordBytes: 100, maxAppendBytes: 1000 }).clone();
  expect([copy.maxRecordBytes, copy.maxAppendBytes]).toEqual([100, 1000]);
  expect(warn.mock.calls).toEqual([]);
});
