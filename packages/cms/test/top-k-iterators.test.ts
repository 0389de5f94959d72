import { describe, expect, test } from 'vitest';
import { TopK } from '../src/index.js';

/** Yields every other key in one buffer, as a database cursor may, and strings and numbers between them. */
function* cursor(keyBytes: number) {
  const buffer = Buffer.alloc(keyBytes);
  for (let i = 0; i < 2_500; i++) {
    buffer.writeUInt32BE(i % 3 === 0 ? 7 : i % 50);
    yield buffer;
    yield i % 2 === 0 ? `user:${i % 5}` : i % 5;
  }
}

describe.each([
  ['Space-Saving', () => TopK.spaceSaving({ capacity: 20 })],
  ['count-min', () => TopK.countMin({ k: 20, epsilon: 0.01, delta: 0.01 })],
])('addMany of a %s list', (_, create) => {
  test.each([4, 1_000])('counts an iterator that reuses a buffer of %i bytes as single calls of add do', (keyBytes) => {
    const [batched, single] = [create(), create()];
    expect(batched.addMany(cursor(keyBytes))).toBe(5_000);
    for (const key of cursor(keyBytes)) single.add(key);
    expect(batched.top()).toEqual(single.top());
  });

  test("refuses an iterator's key that is too long before it copies another, and keeps the earlier keys", () => {
    const list = create();
    let isResumed = false;
    function* keys() {
      yield new Uint8Array(65_536);
      yield 'earlier';
      yield new Uint8Array(65_537);
      isResumed = true;
    }
    expect(() => list.addMany(keys())).toThrow('at most 65536 bytes');
    expect([isResumed, list.total]).toEqual([false, 2]);
  });
});
