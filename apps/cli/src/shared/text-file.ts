import { readFileSync } from 'node:fs';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { cannotRead } from './file.ts';
import { checkedText } from './text.ts';

/** Reads a small text file, such as a certificate, in the encodings that `Source` reads. Throws an input error if that fails. */
export function readText(path: string): string {
  try {
    return checkedText(legacyHookDecode(readFileSync(path)), path);
  } catch (error) {
    throw cannotRead(path, error);
  }
}
