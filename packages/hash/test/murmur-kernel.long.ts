import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { murmurKernel } from '../kernel/kernel.ts';

test('the embedded hashes of Murmur are what their source compiles to', () => {
  const committed = readFileSync(new URL('../src/murmur/murmur.bytes.ts', import.meta.url), 'utf8');
  expect(murmurKernel.file(), 'run `pnpm kernel` in packages/hash').toBe(committed);
});
