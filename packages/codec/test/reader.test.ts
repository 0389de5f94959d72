import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { ByteReader, DecodeError, isDecodeError, type Read, readU8, readVarint } from '../src/index.ts';
import { refusal } from './support.ts';

test('end rejects trailing bytes', () => {
  const reader = new ByteReader(Uint8Array.of(1, 2, 3));
  readU8(reader, 'type');
  expect(reader.offset).toBe(1);
  expect(reader.remaining).toBe(2);
  expect(refusal(() => reader.end())).toMatchObject({
    code: 'decode-trailing-bytes',
    message: 'end at byte 1: expected no more bytes, found 2',
  });
  readU8(reader, 'a');
  readU8(reader, 'b');
  reader.end();
});

test('invalid reports the offset of the field that was read last', () => {
  const readType: Read<number> = (reader, field) => {
    const type = readVarint(reader, field);
    if (type === 0 || type > 6) throw reader.invalid(field, 'a message type 1..6', type);
    return type;
  };
  const reader = new ByteReader(Uint8Array.of(1, 0x81, 0x02));
  expect(readType(reader, 'type')).toBe(1);
  expect(refusal(() => readType(reader, 'type'))).toMatchObject({
    code: 'decode-invalid-value',
    offset: 1,
    message: 'type at byte 1: expected a message type 1..6, found 257',
  });
});

test('the actual value is truncated and escaped in errors', () => {
  const reader = new ByteReader(new Uint8Array());
  expect(reader.invalid('id', 'a node', `\u001b[31m"${'x'.repeat(100)}`).found).toBe(`\\u001b[31m\\"${'x'.repeat(54)}`);
  expect(reader.invalid('id', 'a node', '').found).toBe('nothing');
  expect(reader.invalid('id', 'a node', 5n).found).toBe('5');
  expect(reader.invalid('id', 'a node', null).found).toBe('null');
});

test('an error exposes the parts of its message as fields', () => {
  const error = new DecodeError('decode-damaged', { offset: 7, field: 'a.b', expected: 'x', found: 'y' });
  expect(error.message).toBe('a.b at byte 7: expected x, found y');
  expect({ ...error }).toEqual({
    name: 'DecodeError',
    code: 'decode-damaged',
    offset: 7,
    field: 'a.b',
    expected: 'x',
    found: 'y',
  });
  expect(error).toBeInstanceOf(Error);
});

test('isDecodeError uses the code, so it accepts errors from another copy of the package', () => {
  expect(isDecodeError(new DecodeError('decode-truncated', { offset: 0, field: '', expected: '', found: '' }))).toBe(
    true,
  );
  expect(isDecodeError(Object.assign(new Error('x'), { code: 'decode-of-a-later-release' }))).toBe(true);
  for (const other of [
    new Error('decode-truncated'),
    Object.assign(new Error('x'), { code: 'ENOENT' }),
    { code: 1 },
    null,
    undefined,
    'decode-truncated',
  ])
    expect(isDecodeError(other)).toBe(false);
});

test('input that is not a Uint8Array causes a TypeError', () => {
  for (const wrong of [
    undefined,
    null,
    'text',
    [1, 2],
    {},
    new ArrayBuffer(4),
    new Uint16Array(2),
    new DataView(new ArrayBuffer(4)),
  ]) {
    expect(() => new ByteReader(wrong as never)).toThrow(TypeError);
    expect(() => new ByteReader(wrong as never)).toThrow(
      expect.objectContaining({ code: 'bad-option', option: 'bytes' }),
    );
  }
});

test('a Uint8Array from another realm and a Node.js Buffer are accepted', () => {
  const foreign = runInNewContext('Uint8Array.of(5)') as Uint8Array;
  expect(foreign).not.toBeInstanceOf(Uint8Array);
  expect(readU8(new ByteReader(foreign), 'x')).toBe(5);
  expect(readU8(new ByteReader(Buffer.from([6])), 'x')).toBe(6);
});

test('a view into a larger buffer is read only within its bounds', () => {
  const all = Uint8Array.of(1, 2, 3, 4, 5);
  const reader = new ByteReader(all.subarray(1, 3));
  expect([readU8(reader, 'a'), readU8(reader, 'b')]).toEqual([2, 3]);
  expect(refusal(() => readU8(reader, 'c')).code).toBe('decode-truncated');
  expect(refusal(() => readVarint(reader, 'c')).code).toBe('decode-truncated');
});
