import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { kernel, xxh32Kernel } from '../../kernel/kernel.ts';

test.each([
  ['xxhash/xxh64.bytes.ts', kernel],
  ['xxhash/xxh32.bytes.ts', xxh32Kernel],
])('the WebAssembly in %s is what its source compiles to', (file, source) => {
  const committed = readFileSync(new URL(`../../src/${file}`, import.meta.url), 'utf8');
  expect(source.file(), 'run `pnpm kernel` in packages/hash').toBe(committed);
});
