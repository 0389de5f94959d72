/**
 * A string reaches a hash in three ways: a kernel reads it with the string builtins, `putUtf8` writes it into a kernel's
 * memory, or the TypeScript fallback hashes it. All must give the hash of the bytes that `TextEncoder` produces.
 */
import * as fc from 'fast-check';
import { afterEach, expect, test, vi } from 'vitest';
import { utf8 } from './inputs.ts';

const seed = Number(process.env['DSYS_SEED'] ?? 1);
const scale = Number(process.env['DSYS_SCALE'] ?? 1);
const REPLAY = `DSYS_SEED=${seed} npx vitest run test/string-readers.test.ts`;

/** Loads a new copy of the package, in a runtime with this user agent. */
async function load(userAgent: string) {
  vi.resetModules();
  vi.stubGlobal('navigator', { userAgent });
  const hash = await import('../src/index.ts');
  const { withHashKernel } = await import('../src/batch/index.ts');
  vi.unstubAllGlobals();

  const hashesOf = (key: string | Uint8Array, hashSeed: bigint) => [
    hash.xxh32(key, Number(BigInt.asUintN(32, hashSeed))),
    hash.xxh64(key, hashSeed),
    hash.hash(key),
    hash.murmur3_x64_128(key, hashSeed),
    hash.murmur64a(key, hashSeed),
  ];
  return (kernel: 'wasm' | 'typescript', key: string | Uint8Array, hashSeed: bigint) =>
    withHashKernel(kernel, () => hashesOf(key, hashSeed));
}

const withBuiltins = await load('Node.js/26');
const withoutBuiltins = await load('Bun/1.5.0');

afterEach(() => vi.restoreAllMocks());

const range = (min: number, max: number) => fc.oneof(fc.integer({ min, max }), fc.constantFrom(min, max));
const ASCII = range(0, 0x7f);
const SURROGATE = fc.oneof(range(0xd800, 0xdbff), range(0xdc00, 0xdfff));
const TWO_BYTES = fc.oneof(range(0x80, 0xff), range(0x100, 0x7ff));
const THREE_BYTES = fc.oneof(range(0x800, 0xd7ff), range(0xe000, 0xffff));

/** Distributions of code units. One surrogate ends a reader's loop, so most have none. */
const ALPHABETS = [
  ASCII,
  fc.oneof({ arbitrary: ASCII, weight: 5 }, TWO_BYTES),
  fc.oneof({ arbitrary: ASCII, weight: 5 }, TWO_BYTES, THREE_BYTES),
  THREE_BYTES,
  fc.oneof({ arbitrary: ASCII, weight: 20 }, TWO_BYTES, THREE_BYTES, SURROGATE),
  SURROGATE,
];

/** The same text in V8's representations: flat, concatenated, sliced, and sliced from a string of two-byte characters. */
const REPRESENTATIONS: readonly ((text: string) => string)[] = [
  (text) => text,
  (text) => text.slice(0, 7) + text.slice(7),
  (text) => `ab${text}c`.slice(2, -1),
  (text) => `名${text}`.slice(1),
];

async function checkLength(length: number): Promise<void> {
  const units = fc.oneof(...ALPHABETS.map((unit) => fc.array(unit, { minLength: length, maxLength: length })));
  const hashSeeds = fc.oneof(fc.constant(0n), fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }));
  const property = fc.property(units, fc.constantFrom(...REPRESENTATIONS), hashSeeds, (codes, represent, hashSeed) => {
    const text = String.fromCharCode(...codes);
    const expected = withBuiltins('typescript', utf8(text), hashSeed);
    expect(withBuiltins('wasm', represent(text), hashSeed), REPLAY).toEqual(expected);
    expect(withoutBuiltins('wasm', represent(text), hashSeed), REPLAY).toEqual(expected);
    expect(withBuiltins('typescript', represent(text), hashSeed), REPLAY).toEqual(expected);
  });
  await fc.assert(property, { seed: seed * 10_000 + length, numRuns: 24 * scale });
}

// The limits of the loops are 24, 36 and 64 code units.
test.each([0, 12, 24, 36, 48, 60])('random strings of %i to 11 more code units have equal hashes', async (first) => {
  for (let length = first; length < first + 12; length++) await checkLength(length);
});

// Murmur's buffer has 1,024 bytes and XXH64's has 4,096. A code unit takes one to three.
test.each([341, 1024, 1365, 4096])(
  'random strings of about %i code units, which may just fill a buffer, have equal hashes',
  { tags: 'extended' },
  async (limit) => {
    for (let length = limit - 2; length <= limit + 2; length++) await checkLength(length);
  },
);

test('on this version of Node.js, the kernels read a short string without JavaScript', async () => {
  const hashesOf = await load(navigator.userAgent);
  const charCodeAt = vi.spyOn(String.prototype, 'charCodeAt');
  const encodeInto = vi.spyOn(TextEncoder.prototype, 'encodeInto');
  const key = 'größe:用户:42';
  hashesOf('wasm', key, 0n);

  const isRead = charCodeAt.mock.contexts.includes(key) || encodeInto.mock.calls.length > 0;
  expect(isRead, 'measure the builtins on this version, and update usesStringBuiltins').toBe(false);
});
