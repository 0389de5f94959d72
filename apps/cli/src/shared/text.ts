/** Turns the bytes of a stream into UTF-8. */
import { isAscii } from 'node:buffer';
import { inputError } from './exit.ts';
import { peekSource } from './peek.ts';

/** The remedy for a file that is not text, or is UTF-16 without a byte order mark. Both contain NUL bytes. */
export const NOT_TEXT_HINT =
  'Unpack an archive first, and save a document or UTF-16 text as UTF-8; Excel calls it CSV UTF-8.';

/**
 * Converts text that begins with the byte order mark of UTF-16, as programs of Windows and PowerShell's `>` write it.
 * Other bytes stay as they are.
 */
export async function* textOf(
  source: AsyncIterable<Uint8Array>,
  name: string,
): AsyncGenerator<Uint8Array, void, undefined> {
  const { head, all } = await peekSource(source);
  try {
    const encoding = await markedEncoding(head);
    yield* encoding === null || encoding === 'utf-8' ? all : decodedFrom(encoding, all, name);
  } finally {
    await all.return();
  }
}

/** No mark begins with ASCII, so most input does not wait for the library to load. */
async function markedEncoding(head: Uint8Array): Promise<string | null> {
  if (isAscii(head.subarray(0, 1))) return null;
  const { getBOMEncoding } = await import('@exodus/bytes/encoding-lite.js');
  return getBOMEncoding(head);
}

async function* decodedFrom(
  encoding: string,
  source: AsyncIterable<Uint8Array>,
  name: string,
): AsyncGenerator<Uint8Array, void, undefined> {
  const decoder = new TextDecoder(encoding, { fatal: true });
  try {
    for await (const chunk of source) yield Buffer.from(decoder.decode(chunk, { stream: true }));
    decoder.decode();
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    throw inputError(
      `${name} begins as UTF-16, but has half a character in it`,
      'Was the file cut short, or other text added to it? Save all of it as UTF-8.',
    );
  }
}

/** Returns the content of a whole file. Throws an input error if it is not text. */
export function checkedText(text: string, name: string): string {
  if (text.includes('\0')) throw inputError(`${name} has a NUL byte, so it is not text`, NOT_TEXT_HINT);
  return text;
}

/** Decodes the collected output of `textOf`, without a byte order mark. Throws an input error if it is not text. */
export const decodeUtf8 = (bytes: Uint8Array, name: string): string =>
  checkedText(new TextDecoder().decode(bytes), name);
