import { expect, test } from 'vitest';
import { ByteWriter, joinBytes, sealEnvelope, writeBytes, writeFixedBytes } from '../src/index.ts';

const NOT_BYTES = [
  ['a'],
  [['a']],
  [[256]],
  [[-1]],
  [[1n]],
  [{ length: 1 }],
  [Uint16Array.of(256)],
  [new DataView(new ArrayBuffer(1))],
];

test.each(NOT_BYTES as unknown as [Uint8Array][])('%o is refused, because writing it would change it', (value) => {
  expect(() => writeBytes(new ByteWriter(), value)).toThrow('Uint8Array');
  expect(() => writeFixedBytes(new ByteWriter(), value, 1)).toThrow('Uint8Array');
  expect(() => sealEnvelope({ kind: 'test', version: 1 }, value)).toThrow('Uint8Array');
  expect(() => joinBytes([value])).toThrow('Uint8Array');
});

test('an array of bytes is written intact', () => {
  const writer = new ByteWriter();
  writeFixedBytes(writer, [0, 255] as never, 2);
  expect([...writer.view()]).toEqual([0, 255]);
});
