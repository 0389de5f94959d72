import { expect, test } from 'vitest';
import { readText, textOfFile } from '../demos/kit/file-text.ts';

test('UTF-8, and UTF-16 with its mark, give the same text without the mark and with one kind of line end', async () => {
  const text = '\uFEFFa\r\né\r\uFFFD😀';
  const utf16 = (): Buffer => Buffer.from(text, 'utf16le');
  for (const bytes of [Buffer.from(text.slice(1)), Buffer.from(text), utf16(), utf16().swap16()]) {
    expect(await readText(new File([Uint8Array.from(bytes)], 'keys.txt'))).toBe('a\né\n\uFFFD😀');
  }
});

test.each([
  ['Windows-1252', Buffer.from('José\nJosè', 'latin1'), 'is not UTF-8 text'],
  ['a PNG', Buffer.from('89504e470d0a1a0a0000000d', 'hex'), 'is not UTF-8 text'],
  ['UTF-8 that is cut short', Buffer.from('café').subarray(0, -1), 'is not UTF-8 text'],
  ['UTF-16 that is cut short', Buffer.from('\uFEFFab', 'utf16le').subarray(0, -1), 'begins as UTF-16'],
  ['UTF-16 with a lone surrogate', Buffer.from('\uFEFF\uD83Da', 'utf16le'), 'begins as UTF-16'],
  ['UTF-16 without its mark', Buffer.from('ab', 'utf16le'), 'has a NUL byte'],
  ['UTF-32', Buffer.from('fffe000061000000', 'hex'), 'has a NUL byte'],
])('%s is refused with the name of the file and the cause', (_, bytes, cause) => {
  expect(() => textOfFile('keys.txt', bytes)).toThrow(`keys.txt ${cause}`);
});
