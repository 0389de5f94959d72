import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { kernel } from '../kernel/kernel.ts';

test('the embedded WebAssembly is what its source compiles to', () => {
  const committed = readFileSync(new URL('../src/shared/kernel.bytes.ts', import.meta.url), 'utf8');
  expect(kernel.file(), 'run `pnpm kernel` in apps/cli').toBe(committed);
});
