import { Readable } from 'node:stream';
import { xxh64 } from '@dsys/hash';
import * as fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { LineHasher } from '../src/shared/line-hasher.ts';
import { LineReader } from '../src/shared/lines.ts';

/** Returns the hashes that a sketch would receive. */
async function hashesOf(chunks: readonly Uint8Array[], modules = { LineReader, LineHasher }): Promise<bigint[]> {
  const hashes: bigint[] = [];
  const takeHashes = (lanes: Uint32Array, count: number): void => {
    for (let i = 0; i < count; i++) hashes.push((BigInt(lanes[2 * i + 1]!) << 32n) | BigInt(lanes[2 * i]!));
  };
  const hasher = new modules.LineHasher({ takeHashes }, 7);
  let count = 0;
  for await (const batch of new modules.LineReader('keys.txt').readInto(hasher, Readable.from(chunks))) {
    count += batch.count;
  }
  hasher.flush();
  expect(hashes.length).toBe(count);
  return hashes;
}

const EVERY_LENGTH = Array.from({ length: 130 }, (_, i) => ''.padEnd(i + 1, `${i}/catalogue?page=`));

test('a line of any length up to 130 bytes has the hash that the library gives it', async () => {
  expect(await hashesOf([Buffer.from(`${EVERY_LENGTH.join('\n')}\n`)])).toEqual(
    EVERY_LENGTH.map((line) => xxh64(line)),
  );
});

test('the hashes are those of the lines that a reader returns, for any text and chunk boundaries', async () => {
  const unit = fc.constantFrom('a', 'é', 'x'.repeat(31), ' ', '\t', '\0', '\ufeff', '\r', '\n', '\n', '\r\n');
  const anyChunk = fc.string({ unit, minLength: 1, maxLength: 40, size: 'max' }).map((text) => Buffer.from(text));
  await fc.assert(
    fc.property(fc.array(anyChunk), async (chunks) => {
      const expected: bigint[] = [];
      for await (const lines of new LineReader('keys.txt').read(Readable.from(chunks))) {
        expected.push(...lines.map((line) => xxh64(line)));
      }
      expect(await hashesOf(chunks)).toEqual(expected);
    }),
    { seed: 1, numRuns: 40 },
  );
});

test('the hashes of the most lines that the fast path takes fit into its memory', { tags: 'extended' }, async () => {
  const hashes = await hashesOf([Buffer.from('a\n'.repeat(2 ** 19))]);
  expect([hashes.length, ...new Set(hashes)]).toEqual([2 ** 19, xxh64('a')]);
});

test('without WebAssembly, lines have the same hashes', { tags: 'extended' }, async () => {
  const expected = EVERY_LENGTH.map((line) => xxh64(line));
  vi.resetModules();
  const modules = { ...(await import('../src/shared/lines.ts')), ...(await import('../src/shared/line-hasher.ts')) };
  vi.stubGlobal('WebAssembly', undefined);
  onTestFinished(() => void vi.unstubAllGlobals());

  expect(await hashesOf([Buffer.from(EVERY_LENGTH.join('\n'))], modules)).toEqual(expected);
});
