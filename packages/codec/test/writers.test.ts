import { describe, expect, test } from 'vitest';
import { joinBytes, keepFrom, writeBytes, writerPool } from '../src/index.js';

describe('writerPool', () => {
  test('small messages share one writer, and each is whole though the one before was given up half way', () => {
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

  test('a large message has memory of its own, and two codecs don’t write into each other', () => {
    const [one, other] = [writerPool(), writerPool()];
    expect(one(100_000).buffer.length).toBe(100_000);
    expect(one()).not.toBe(other());
  });
});

test('bytes that are kept for long don’t keep the memory alive in which they came', () => {
  const frames = new Uint8Array(64 * 1024).fill(7);
  const small = keepFrom(frames.subarray(0, 100), 90);
  expect(small.buffer).not.toBe(frames.buffer);
  expect([...new Uint8Array(small.buffer, small.shift + 90, 10)]).toEqual(Array(10).fill(7));
  expect(keepFrom(frames, 10)).toEqual({ buffer: frames.buffer, shift: 0 });
});

test('pieces are joined in their order, also none', () => {
  expect([...joinBytes([Uint8Array.of(1), new Uint8Array(0), Uint8Array.of(2, 3)])]).toEqual([1, 2, 3]);
  expect(joinBytes([]).length).toBe(0);
});
