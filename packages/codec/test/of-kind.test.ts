import { expect, test } from 'vitest';
import { decodeOfKind, readU8 } from '../src/index.ts';

const read = (reader, kind) => ({ kind, value: readU8(reader, 'value') });

test('decodeOfKind reads the version and kind, and rejects trailing bytes', () => {
  expect(decodeOfKind(Uint8Array.of(1, 4, 9), 1, read)).toEqual({ kind: 4, value: 9 });
  const refused = [
    [[2, 4, 9], 'decode-unknown-version'],
    [[1, 4, 9, 0], 'decode-trailing-bytes'],
    [[1], 'decode-truncated'],
  ];
  for (const [bytes, code] of refused)
    expect(() => decodeOfKind(Uint8Array.from(bytes), 1, read)).toThrow(expect.objectContaining({ code }));
  expect(() => decodeOfKind(Uint8Array.of(1, 4), 1, null)).toThrow(expect.objectContaining({ code: 'bad-option' }));
});
