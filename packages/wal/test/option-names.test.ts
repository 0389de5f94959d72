import { expect, test } from 'vitest';
import { MemoryDisk } from '../src/index.ts';

test('cloning a MemoryDisk keeps its limits', () => {
  const copy = new MemoryDisk({ maxRecordBytes: 100, maxAppendBytes: 1000 }).clone();
  expect([copy.maxRecordBytes, copy.maxAppendBytes]).toEqual([100, 1000]);
});
