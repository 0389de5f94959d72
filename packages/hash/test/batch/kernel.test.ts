import { afterEach, describe, expect, test, vi } from 'vitest';
import { hashKernel, withHashKernel } from '../../src/batch/index.ts';
import { murmur3_x64_128, xxh32, xxh64 } from '../../src/index.ts';
import { KERNEL } from '../../src/xxhash/xxh64.bytes.ts';

/** The part of WebAssembly that is missing from Node's types. */
interface ModuleClass {
  new (binary: Uint8Array, options?: object): object;
  imports(module: object): unknown[];
  exports(module: object): { name: string }[];
}

describe('the embedded WebAssembly', () => {
  test('is less than 4 kB, which browsers compile on the main thread, and imports only string builtins', () => {
    const { Module } = (globalThis as unknown as { WebAssembly: { Module: ModuleClass } }).WebAssembly;
    const binary = Buffer.from(KERNEL, 'base64');
    expect(binary.length).toBeLessThan(4096);
    expect(Module.imports(new Module(binary, { builtins: ['js-string'] }))).toEqual([]);
    const names = Module.exports(new Module(binary)).map(({ name }) => name);
    expect(names.sort()).toEqual(['consume', 'end', 'hashRanges', 'hashWords', 'memory', 'ofInput', 'ofText', 'start']);
  });
});

test('a kernel is forced for as long as the body runs, and the one before is back after it', () => {
  expect(hashKernel()).toBe('wasm');
  withHashKernel('typescript', () => {
    expect(hashKernel()).toBe('typescript');
    withHashKernel('wasm', () => expect(hashKernel()).toBe('wasm'));
    expect(hashKernel()).toBe('typescript');
  });
  expect(() =>
    withHashKernel('typescript', () => {
      throw new Error('boom');
    }),
  ).toThrow('boom');
  expect(hashKernel()).toBe('wasm');
});

describe('where there is no WebAssembly', () => {
  afterEach(() => {
    vi.unstubAllGlobals();
    vi.resetModules();
  });

  const forbidden = (): never => {
    throw new EvalError('refused by the content policy');
  };
  test.each([
    ['since the runtime has none', undefined],
    ['since the page forbids compiling', { Module: forbidden, Instance: forbidden }],
    ['since an instance has no memory', { Module: class {}, Instance: forbidden }],
  ])('%s, TypeScript hashes, and asking for WebAssembly says so', async (_, WebAssembly) => {
    vi.stubGlobal('WebAssembly', WebAssembly);
    vi.resetModules();
    const fresh = await import('../../src/batch/index.ts');
    expect(fresh.hashKernel()).toBe('typescript');
    fresh.hashBatches(['a', 'b', 'c', 'd'], (lanes) => {
      expect((BigInt(lanes[7]!) << 32n) | BigInt(lanes[6]!)).toBe(xxh64('d'));
    });
    expect(() => fresh.withHashKernel('wasm', () => undefined)).toThrow(expect.objectContaining({ code: 'no-wasm' }));
    expect(fresh.hashKernel()).toBe('typescript');
  });
});

test('an engine without the string builtins uses WebAssembly, and computes the same hashes', async () => {
  const { Module, Instance } = (globalThis as unknown as { WebAssembly: { Module: ModuleClass; Instance: unknown } })
    .WebAssembly;
  function OldModule(binary: Uint8Array): object {
    return new Module(binary);
  }
  const keys = ['', 'user:42', 'größe:用户', '😀'];
  const expected = keys.map((key) => [xxh32(key), xxh64(key), murmur3_x64_128(key)]);

  vi.stubGlobal('WebAssembly', { Module: OldModule, Instance });
  vi.resetModules();
  try {
    const fresh = await import('../../src/index.ts');
    expect(keys.map((key) => [fresh.xxh32(key), fresh.xxh64(key), fresh.murmur3_x64_128(key)])).toEqual(expected);
    expect((await import('../../src/batch/index.ts')).hashKernel()).toBe('wasm');
  } finally {
    vi.unstubAllGlobals();
    vi.resetModules();
  }
});
