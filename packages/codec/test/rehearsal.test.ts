import { expect, test } from 'vitest';
import { isDecodeError } from '../src/index.ts';
import { NEXT_VERSION, needsNewer, toVersion, toVersion1 } from '../src/upgrade-testing.ts';

const FIRST = Uint8Array.of(1, 250, 7);

test('bytes round-trip through the mock version', () => {
  const next = toVersion(NEXT_VERSION, FIRST);
  expect([...next]).toEqual([2, 250, 7, 3]);
  expect(toVersion1(next)).toEqual(FIRST);
  expect(FIRST[0]).toBe(1);
});

test('version 1 bytes are unchanged', () => {
  for (const version of [undefined, 1]) expect(toVersion(version, FIRST)).toBe(FIRST);
  expect(toVersion1(FIRST)).toBe(FIRST);
});

test('a flipped bit is rejected', () => {
  const next = toVersion(NEXT_VERSION, FIRST);
  next[1] ^= 1;
  expect(() => toVersion1(next)).toThrow(expect.toSatisfy(isDecodeError));
});

test('needsNewer detects a log with one record in the mock version', () => {
  expect(needsNewer([{ bytes: FIRST }])).toBe(false);
  expect(needsNewer([{ bytes: FIRST }, { bytes: toVersion(NEXT_VERSION, FIRST) }])).toBe(true);
  expect(() => needsNewer([{}])).toThrow(TypeError);
});
