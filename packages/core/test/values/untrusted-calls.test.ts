/** The checks of a client's arguments. */
import { expect, test } from 'vitest';
import {
  decodeCall,
  encodeLevelEntry,
  HEADER_BYTES,
  isLevelEntry,
  PAYLOAD_KIND,
  prefixed,
} from '../../src/replicated/log-format.ts';
import { checkExpansion } from '../../src/values/expansion.ts';
import { encodeValue } from '../../src/values/values.ts';

const MIB = 2 ** 20;
const text = 'x'.repeat(MIB);
const repeated = (value: unknown, times = 20) => new Array(times).fill(value);

test.each<[string, unknown]>([
  ['an object', { text }],
  ['an array', [text]],
  ['a set', new Set([text])],
  ['a map', new Map([[1, text]])],
  ['bytes', new Uint8Array(MIB)],
  ['a bigint', [1n << BigInt(4 * MIB)]],
])('20 references to a mebibyte in %s are refused', (_, value) => {
  expect(() => checkExpansion(repeated(value))).toThrow('Pass IDs in place of references');
});

test.each<[string, unknown]>([
  ['large values that are not shared', [null, ...repeated(text), ...repeated(0).map(() => ({ text }))]],
  ['exactly 16 MiB of repetition', repeated([text.slice(32)], 17)],
])('%s passes', (_, value) => expect(() => checkExpansion(value)).not.toThrow());

test.each([
  [PAYLOAD_KIND.system, ['add']],
  [PAYLOAD_KIND.call, 'add'],
  [PAYLOAD_KIND.call, [1]],
])('a payload of kind %i with %j is not a call', (kind, value) => {
  expect(() => decodeCall(prefixed(kind, encodeValue(value, 'call')))).toThrow('not a call');
});

test('a truncated entry and one of a later version do not raise the level', () => {
  const entry = encodeLevelEntry(2, 0);
  expect([entry, entry.subarray(0, HEADER_BYTES), entry.with(0, 9)].map(isLevelEntry)).toEqual([true, false, false]);
});
