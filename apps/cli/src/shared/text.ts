import { inputError } from './exit.js';
import { notText } from './not-text.js';

/**
 * Turns text into UTF-8. Programs of Windows, and PowerShell's `>`, write UTF-16 with a mark:
 *
 *     ff fe 61 00 0a 00      "a" and a line end, the lower byte first
 *     fe ff 00 61 00 0a      the same, the upper byte first
 *     61 00 0a 00            the same without a mark: every second byte is 0
 *
 * Other bytes stay as they are, since a key may be any bytes. Throws an input error for a file that is no
 * text, such as a ZIP archive, and names its kind. `warning` gets a sentence when the encoding had to be guessed.
 */
export async function* textOf(
  source: AsyncIterable<Uint8Array>,
  name: string,
  warning: (text: string) => void,
): AsyncGenerator<Uint8Array, void, undefined> {
  const { head, all } = await peekSource(source);
  try {
    const refusal = notText(name, head);
    if (refusal !== undefined) throw refusal;
    const marked = markedEncoding(head);
    const encoding = marked ?? unmarkedEncoding(head);
    if (encoding === undefined) return yield* all;
    if (marked === undefined) warning(`${name} was read as UTF-16: every second byte is 0`);
    yield* decodedFrom(encoding, all, name);
  } finally {
    await all.return();
  }
}

/** Like `textOf`, for the whole of a small file. A byte order mark is dropped. */
export function decodeText(bytes: Uint8Array, name: string): string {
  const refusal = notText(name, bytes);
  if (refusal !== undefined) throw refusal;

  const encoding = markedEncoding(bytes) ?? unmarkedEncoding(bytes);
  try {
    return new TextDecoder(encoding, { fatal: encoding !== undefined }).decode(bytes);
  } catch {
    throw brokenUtf16(name);
  }
}

async function* decodedFrom(
  encoding: Utf16,
  source: AsyncIterable<Uint8Array>,
  name: string,
): AsyncGenerator<Uint8Array, void, undefined> {
  const decoder = new TextDecoder(encoding, { fatal: true });
  try {
    for await (const chunk of source) yield Buffer.from(decoder.decode(chunk, { stream: true }));
    decoder.decode();
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    throw brokenUtf16(name);
  }
}

const brokenUtf16 = (name: string): Error =>
  inputError(
    `${name} begins as UTF-16, but has half a character in it`,
    'Was the file cut short, or other text added to it? Save all of it as UTF-8.',
  );

type Utf16 = 'utf-16le' | 'utf-16be';

function markedEncoding(head: Uint8Array): Utf16 | undefined {
  if (head[0] === 0xff && head[1] === 0xfe) return 'utf-16le';
  return head[0] === 0xfe && head[1] === 0xff ? 'utf-16be' : undefined;
}

/**
 * Guesses UTF-16 without a mark. Text of mostly Latin letters has a 0 in each pair of bytes, always on the same side.
 */
function unmarkedEncoding(head: Uint8Array): Utf16 | undefined {
  if (!head.includes(0)) return undefined;

  const pairs = head.length >> 1;
  let [first, second] = [0, 0];
  for (let i = 0; i < 2 * pairs; i += 2) {
    first += +(head[i] === 0);
    second += +(head[i + 1] === 0);
  }
  if (pairs < 2) return undefined;
  if (first === 0 && second > pairs / 2) return 'utf-16le';
  return second === 0 && first > pairs / 2 ? 'utf-16be' : undefined;
}

/** The first bytes of a source, and the whole source. */
export interface PeekedSource {
  /** The first bytes: at least a line or eight bytes, unless the source is shorter. */
  readonly head: Uint8Array;
  /** All bytes, the first ones included. Read them to the end, or call `return()`, which closes the source. */
  readonly all: Required<Pick<AsyncIterableIterator<Uint8Array, undefined>, 'next' | 'return'>> &
    AsyncIterable<Uint8Array>;
}

/**
 * Reads only enough bytes to detect the encoding, because an interactive user may wait for output after each line.
 * Reads at least `least` bytes if that many are available.
 */
export async function peekSource(source: AsyncIterable<Uint8Array>, least = 0): Promise<PeekedSource> {
  const chunks = source[Symbol.asyncIterator]();
  let head: Uint8Array = new Uint8Array(0);
  while (head.length < least || (head.length < 8 && !head.includes(0x0a))) {
    const { done, value } = await chunks.next();
    if (done) break;
    // This also copies the first chunk, whose buffer the source may reuse.
    head = Buffer.concat([head, value]);
  }

  let first: Uint8Array | undefined = head.length > 0 ? head : undefined;
  return {
    head,
    all: {
      [Symbol.asyncIterator]() {
        return this;
      },
      async next() {
        if (first === undefined) return chunks.next();
        const value = first;
        first = undefined;
        return { done: false, value };
      },
      async return() {
        await chunks.return?.();
        return { done: true, value: undefined };
      },
    },
  };
}
