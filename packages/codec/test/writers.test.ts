import { describe, expect, test } from 'vitest';
import { joinBytes, keepFrom, writeBytes, writerPool } from '../src/index.ts';

describe('writerPool', () => {
  test('small messages share one writer, which is reset after an abandoned message', () => {
    const writerFor = writerPool();
    const first = writerFor();
    writeBytes(first, Uint8Array.of(1));
    const message = first.finish();
    writeBytes(writerFor(), Uint8Array.of(9, 9));
    const last = writerFor();
    writeBytes(last, Uint8Array.of(2));
    expect(last).toBe(first);
    expect([[...message], [...last.finish()]]).toEqual([
      [1, 1],
      [1, 2],
    ]);
  });

  test('a large message gets a dedicated writer, and two pools are independent', () => {
    const [one, other] = [writerPool(), writerPool()];
    expect(one(100_000).buffer.length).toBe(100_000);
    expect(one()).not.toBe(other());
  });
});

test('keepFrom does not retain the original buffer for a small slice', () => {
  const frames = new Uint8Array(64 * 1024).fill(7);
  const small = keepFrom(frames.subarray(0, 100), 90);
  expect(small.buffer).not.toBe(frames.buffer);
  expect([...new Uint8Array(small.buffer, small.shift + 90, 10)]).toEqual(Array(10).fill(7));
  expect(keepFrom(frames, 10)).toEqual({ buffer: frames.buffer, shift: 0 });
});

test('joinBytes concatenates in order, and accepts an empty list', () => {
  expect([...joinBytes([Uint8Array.of(1), new Uint8Array(0), Uint8Array.of(2, 3)])]).toEqual([1, 2, 3]);
  expect(joinBytes([]).length).toBe(0);
});
