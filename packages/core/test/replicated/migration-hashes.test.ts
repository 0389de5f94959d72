import { expect, test } from 'vitest';
import { hashOf } from '../../src/replicated/releases/hash-multiset.ts';

test.each([0, 9, -5, 2 ** 40, 1.5])('the number %d has the hash of its text', (number) => {
  expect(hashOf(number)).toBe(hashOf(String(number)));
});

test('values that resemble one integer have different hashes', () => {
  const values = [1, 1.5, 2 ** 32 + 1, '01', '1st', Uint8Array.of(1), Uint8Array.of(2)];
  expect(new Set(values.map(hashOf)).size).toBe(values.length);
});

test('instances of registered classes have one hash, whatever their text', () => {
  expect(hashOf(new URL('a:b'))).toBe(hashOf(new URL('c:d')));
});
