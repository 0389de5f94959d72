/** Decodes the reader's files. A lenient decoder would turn different keys or values into the same text. */
import { getBOMEncoding } from '@exodus/bytes/encoding-browser.js';

/**
 * Decodes UTF-8, or UTF-16 with a byte order mark, and ends all lines with `\n`.
 *
 * @throws RangeError with the cause and the remedy, if the bytes are anything else.
 */
export function textOfFile(name: string, bytes: Uint8Array): string {
  const encoding = getBOMEncoding(bytes) ?? 'utf-8';
  let text: string;
  try {
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (cause) {
    const problem =
      encoding === 'utf-8'
        ? 'is not UTF-8 text. It may have another encoding, such as Windows-1252, or be a binary file'
        : 'begins as UTF-16, but has half a character in it. It may have been cut short';
    throw new RangeError(`${name} ${problem}. Save the text as UTF-8.`, { cause });
  }

  if (text.includes('\0')) {
    throw new RangeError(
      `${name} has a NUL byte, so it is a binary file, or UTF-16 without a byte order mark. Save the text as UTF-8.`,
    );
  }
  return text.replace(/\r\n?/g, '\n');
}

/** Reads a file that was chosen or dropped. Rejects with a message that names the file. */
export async function readBytes(file: File): Promise<Uint8Array> {
  try {
    return new Uint8Array(await file.arrayBuffer());
  } catch (cause) {
    throw new RangeError(`${file.name} could not be read. It may be a folder, or have been moved.`, { cause });
  }
}

/** Reads a file with {@link readBytes}, and decodes it with {@link textOfFile}. */
export const readText = async (file: File): Promise<string> => textOfFile(file.name, await readBytes(file));
