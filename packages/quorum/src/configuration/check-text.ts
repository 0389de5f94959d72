import { ByteWriter, outOfRange, writeString, wrongType } from '@dsys/codec';
import { isPlain } from '../records/record.ts';

/** Throws if the string is empty, is too long, or contains a lone surrogate. */
export function checkText(option: string, text: string, maxBytes: number): void {
  if (typeof text !== 'string') throw wrongType(option, 'a string', text);
  if (text !== '' && text.length <= maxBytes && isPlain(text)) return;
  const expected = `1 to ${maxBytes} bytes of UTF-8`;
  if (text === '' || text.length > maxBytes) throw outOfRange(option, expected, text.slice(0, 100));
  try {
    writeString(new ByteWriter(), text, maxBytes);
  } catch {
    throw outOfRange(option, expected, text.slice(0, 100));
  }
}
