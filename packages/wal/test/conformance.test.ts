import { describe, test } from 'vitest';
import { storageCases } from '../src/testing/index.ts';
import { fileHarness, memoryHarness } from './harnesses.ts';

describe('in-memory storage', async () => {
  for (const { name, run } of storageCases(memoryHarness, await memoryHarness())) test(name, run);
});

describe('file storage', async () => {
  for (const { name, run } of storageCases(fileHarness, await fileHarness())) test(name, run);
});
