import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { withHashKernel } from '../src/batch/index.ts';
import { type Key, murmur3_x64_128, murmur64a } from '../src/index.ts';
import { murmurKernel } from '../src/murmur/murmur-kernel.ts';
import { anyText } from './inputs.ts';

test('WebAssembly and TypeScript agree on any key and any seed, also around the longest key that the module takes', async () => {
  const around = fc.integer({ min: 1015, max: 1035 }).map((length) => new Uint8Array(length).fill(length));
  const anyKey: fc.Arbitrary<Key> = fc.oneof(
    anyText,
    fc.string({ unit: 'binary-ascii', maxLength: 40 }),
    fc.maxSafeInteger(),
    fc.double(),
    fc.bigInt({ min: -(2n ** 63n), max: 2n ** 64n - 1n }),
    fc.uint8Array({ maxLength: 70 }),
    around,
  );
  const anySeed = fc.bigInt({ min: 0n, max: 2n ** 64n - 1n });
  const both = (key: Key, seed: bigint) => [murmur64a(key, seed), murmur3_x64_128(key, seed)];
  expect(murmurKernel()).not.toBeNull();
  await fc.assert(
    fc.property(anyKey, anySeed, (key, seed) => {
      const plain = withHashKernel('typescript', () => {
        expect(murmurKernel()).toBeNull();
        return both(key, seed);
      });
      expect(both(key, seed)).toEqual(plain);
    }),
    { numRuns: 1000 },
  );
});
