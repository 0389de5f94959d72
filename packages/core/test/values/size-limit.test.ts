import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { MAX_COMMAND_BYTES, memberCallLimit, tooLarge } from '../../src/replicated/call-limit.ts';
import { ValueTooLarge } from '../../src/values/value-too-large.ts';
import { encodeValue } from '../../src/values/values.ts';

const encodeWithin = (maxBytes: number, value: unknown) => encodeValue(value, 'value', false, undefined, maxBytes);

test('a value of exactly maxBytes is serialized as without a limit, and a larger one is refused', async () => {
  await fc.assert(
    fc.property(fc.anything({ withMap: true, withSet: true, withBigInt: true, maxDepth: 3 }), (value) => {
      const bytes = encodeValue(value, 'value');
      expect(encodeWithin(bytes.length, value)).toEqual(bytes);
      expect(() => encodeWithin(bytes.length - 1, value)).toThrow(ValueTooLarge);
    }),
  );
});

test.each([
  ['many items', 0, Array(10_001).fill(0)],
  ['many small containers', 0, Array.from({ length: 200 }, () => Array(100).fill(0))],
  ['many short strings', 1, Array(5_000).fill('abcdefgh')],
  ['a long string', 1, 'x'.repeat(10_001)],
  ['a long byte array', 1, new Uint8Array(10_001)],
])('after %s above the limit, %i of the two passes reach the next value', (_, passes, oversized) => {
  let reads = 0;
  const next = {
    get field() {
      return ++reads;
    },
  };
  expect(() => encodeWithin(10_000, [oversized, next])).toThrow('exceeds the limit of 10000 bytes');
  expect(reads).toBe(passes);
});

test.each([
  [/1000 bytes.*raise maxCommandBytes/, 1_000, 2_000, 3_000],
  [/2000 bytes.*raise maxRecordBytes/, 4_000, 2_000, 3_000],
  [/3000 bytes.*raise its maxFrameBytes/, 4_000, 5_000, 3_000],
  [/No maxCommandBytes allows more/, MAX_COMMAND_BYTES, 2 ** 24, 2 ** 24],
])("a member's error names its lowest limit: %s", (message, option, recordBytes, frameBytes) => {
  expect(tooLarge(memberCallLimit(option, recordBytes, frameBytes)).message).toMatch(message);
});
