import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { kernel, spaceSavingKernel } from '../kernel/kernel.ts';

test('the embedded WebAssembly is what its source compiles to', () => {
  const committed = readFileSync(new URL('../src/counters/kernel.bytes.ts', import.meta.url), 'utf8');
  expect(kernel.file(), 'run `pnpm kernel` in packages/cms').toBe(committed);
});

test('the embedded WebAssembly of Space-Saving is what its source compiles to', () => {
  const committed = readFileSync(new URL('../src/top-k/kernel.bytes.ts', import.meta.url), 'utf8');
  expect(spaceSavingKernel.file(), 'run `pnpm kernel` in packages/cms').toBe(committed);
});
