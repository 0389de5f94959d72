import { describe, expect, test } from 'vitest';
import {
  ByteWriter,
  openEnvelope,
  sealEnvelope,
  writeBytes,
  writeF64,
  writeList,
  writeString,
  writeU8,
  writeU64Lanes,
  writeVarint,
  writeVarint64,
} from '../src/index.ts';
import { bytesOf } from './support.ts';

describe('from plain JavaScript', () => {
  test.each([
    ['a bigint as u8', writeU8, 3n, 'u8 must be 0..255, got 3'],
    ['text as varint', writeVarint, '3', 'varint must be 0..2^53-1, got "3"'],
    ['a number as varint64', writeVarint64, 3, 'varint64 must be 0..2^64-1, got 3'],
    ['null as f64', writeF64, null, 'f64 must be a number, got null'],
    ['a word as f64', writeF64, 'three', 'f64 must be a number, got "three"'],
    ['a list as text', writeString, [], 'value must be a string, got object'],
    ['text as bytes', writeBytes, 'abc', 'value must be a Uint8Array, got "abc"'],
    ['a hash as lanes', writeU64Lanes, 7n, 'lanes must be a Uint32Array, got 7'],
  ])('%s is rejected with a specific message', (_, write, value, message) => {
    expect(() => bytesOf(write as never, value)).toThrow(message);
  });

  test('an invalid list, payload or options object is rejected with its name', () => {
    expect(() => writeList(new ByteWriter(), new Set([1]) as never, writeU8)).toThrow('items must be an array');
    expect(() => sealEnvelope({ kind: 'x-a', version: 1 }, 'abc' as never)).toThrow('payload must be a Uint8Array');
    expect(() => openEnvelope(new Uint8Array(), { kind: 'x-a', versions: 1, maxBytes: 9 } as never)).toThrow(
      'versions',
    );
    expect(() => new ByteWriter(64 as never)).toThrow('options must be an object');
  });

  test('values that convert to the expected type are accepted', () => {
    expect(bytesOf(writeF64, new Date(1.5e12) as never)).toEqual(bytesOf(writeF64, 1.5e12));
    expect(bytesOf(writeF64, '2.5' as never)).toEqual(bytesOf(writeF64, 2.5));
    expect(bytesOf(writeBytes, [1, 2] as never)).toEqual(Uint8Array.of(2, 1, 2));
    expect(bytesOf(writeString, new String('ab') as never)).toEqual(bytesOf(writeString, 'ab'));
  });
});
