import { expect, test } from 'vitest';
import { decodeBase64, encodeBase64 } from '../src/index.ts';

test.each([0, 1, 2, 3, 8191, 8192, 8193, 300_000])(
  '%d bytes are encoded as Node.js encodes them, and decoded',
  (length) => {
    const bytes = Uint8Array.from({ length }, (_, i) => i * 7);
    const text = Buffer.from(bytes).toString('base64');
    expect(encodeBase64(bytes)).toBe(text);
    expect(Buffer.from(decodeBase64(text)!).equals(bytes)).toBe(true);
  },
);

test.each(['A', 'AA=A', 'AA-_', 'é==='])('%s is not base64', (text) => {
  expect(decodeBase64(text)).toBeNull();
});

test.each(['YQ==', 'YQ', 'YR==', ' Y\nQ = =\t'])(
  '%j is decoded although it may not be canonical, as by atob',
  (text) => {
    expect(decodeBase64(text)).toEqual(Uint8Array.of(0x61));
  },
);
