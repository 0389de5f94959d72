import { afterEach, expect, test, vi } from 'vitest';
import { encodeBackupPart, readParts } from '../../src/snapshots/index.ts';

const FORMAT = { kind: 'test', version: 1, wrong: (what) => new Error(what) };

afterEach(() => vi.restoreAllMocks());

test('a backup that arrives in one chunk is not copied once per envelope', async () => {
  const pieces = [];
  const records = Array.from({ length: 100 }, (_, i) => new Uint8Array(50_000).fill(i));
  for await (const piece of encodeBackupPart(FORMAT, records)) pieces.push(piece);
  const all = Buffer.concat(pieces);
  let copied = 0;
  const { set } = Uint8Array.prototype;
  vi.spyOn(Uint8Array.prototype, 'set').mockImplementation(function (from, at) {
    copied += from.length;
    return set.call(this, from, at);
  });
  const read = [];
  async function* chunks() {
    yield all;
    all.fill(0); // The caller may reuse the chunk.
  }
  await readParts(chunks(), FORMAT, (record) => read.push(record));
  expect(copied).toBeLessThan(4 * all.length);
  expect(Buffer.concat(read).equals(Buffer.concat(records))).toBe(true);
});
