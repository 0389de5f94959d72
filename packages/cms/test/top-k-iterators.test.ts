import { describe, expect, test } from 'vitest';
import { TopK } from '../src/index.ts';

/** Yields every other key in one buffer, as a database cursor may, and strings and numbers between them. */
function* cursor(keyBytes: number, count: number) {
  const buffer = Buffer.alloc(keyBytes);
  for (let i = 0; i < count / 2; i++) {
    buffer.writeUInt32BE(i % 3 === 0 ? 7 : i % 50);
    yield buffer;
    yield i % 2 === 0 ? `user:${i % 5}` : i % 5;
  }
}

describe.each([
  ['Space-Saving', () => TopK.spaceSaving({ capacity: 20 })],
  ['count-min', () => TopK.countMin({ k: 20, epsilon: 0.01, delta: 0.01 })],
])('addMany of a %s list', (_, create) => {
  test.each([
    [4, 5_000],
    [65_536, 6],
  ])('counts an iterator that reuses a buffer of %i bytes as single calls of add do', (keyBytes, count) => {
    const [batched, single] = [create(), create()];
    expect(batched.addMany(cursor(keyBytes, count))).toBe(count);
    for (const key of cursor(keyBytes, count)) single.add(key);
    expect(Buffer.compare(batched.toBytes(), single.toBytes())).toBe(0);
  });

  test("refuses an iterator's keys that are too long without copying them", () => {
    const key = new Uint8Array(1 << 20);
    let copiedBytes = 0;
    function* keys() {
      const before = process.memoryUsage().arrayBuffers;
      yield* Array(50).fill(key);
      copiedBytes = process.memoryUsage().arrayBuffers - before;
    }
    expect(() => create().addMany(keys())).toThrow('at most 65536 bytes');
    expect(copiedBytes).toBeLessThan(key.length);
  });
});
