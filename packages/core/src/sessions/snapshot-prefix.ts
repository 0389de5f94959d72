/**
 * A snapshot that is prefixed with a table, such as the session table:
 *
 *     e4 73 73 74 │ version 1 │ length of the table, u32 little-endian │ table │ the state machine's own bytes
 */
import { DecodeError, isUint8Array, joinBytes, wrongType } from '@dsys/codec';
import { MAX_TABLE_BYTES } from './table.ts';

const HEAD = [0xe4, 0x73, 0x73, 0x74, 1] as const;
export const HEAD_BYTES = 9;

/** Returns the table with its header. */
export function frameTable(table: Uint8Array): Uint8Array {
  const framed = new Uint8Array(HEAD_BYTES + table.length);
  framed.set(HEAD);
  new DataView(framed.buffer).setUint32(5, table.length, true);
  framed.set(table, HEAD_BYTES);
  return framed;
}

/** Returns the table length from a header. Throws `DecodeError`. */
export function tableBytes(head: Uint8Array): number {
  for (let i = 0; i < HEAD.length; i++) {
    if (head[i] !== HEAD[i]) {
      throw refusal(i === 4 ? 'decode-unknown-version' : 'decode-invalid-value', i, 'head', `${HEAD[i]}`, `${head[i]}`);
    }
  }
  const length = new DataView(head.buffer, head.byteOffset).getUint32(5, true);
  if (length > MAX_TABLE_BYTES) {
    throw refusal('decode-too-large', 5, 'table', `at most ${MAX_TABLE_BYTES} bytes`, `${length}`);
  }
  return length;
}

const CHUNK_BYTES = 64 * 1024;

/**
 * Prefixes a state machine's snapshot with a table. The first `next()` of the result also calls the snapshot's first
 * `next()`, in which the state machine may capture its state.
 */
export function prependSessionTable(table: Uint8Array, snapshot: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
  if (!isUint8Array(table)) throw wrongType('table', 'a Uint8Array', table);
  checkChunks(snapshot);
  return joined(frameTable(table), snapshot);
}

async function* joined(table: Uint8Array, machine: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
  const chunks = machine[Symbol.asyncIterator]();
  try {
    // Request the first chunk immediately. A state machine may capture its state in that call, and further entries are
    // applied while the table is being read.
    const first = chunks.next();
    first.catch(() => undefined);
    for (let at = 0; at < table.length; at += CHUNK_BYTES) yield table.subarray(at, at + CHUNK_BYTES);
    for (let next = await first; next.done !== true; next = await chunks.next()) yield next.value;
  } finally {
    await chunks.return?.();
  }
}

/**
 * Reads the table that {@link prependSessionTable} wrote. `rest` yields the state machine's own bytes, and can be read
 * once.
 *
 * @throws DecodeError if the snapshot has no valid table.
 */
export async function readSessionTable(
  stream: AsyncIterable<Uint8Array>,
): Promise<{ readonly table: Uint8Array; readonly rest: AsyncIterable<Uint8Array> }> {
  checkChunks(stream);
  const chunks = stream[Symbol.asyncIterator]();

  // Grow the buffer by the bytes received, not by the untrusted length in the header.
  let pieces: Uint8Array[] = [];
  let length = 0;

  const fill = async (byteCount: number): Promise<Uint8Array> => {
    while (length < byteCount) {
      const next = await chunks.next();
      if (next.done === true) throw refusal('decode-truncated', length, 'table', `${byteCount} bytes`, `${length}`);
      pieces.push(next.value);
      length += next.value.length;
    }
    const all = pieces.length === 1 ? pieces[0]! : joinBytes(pieces);
    pieces = [all];
    return all;
  };

  const end = HEAD_BYTES + tableBytes(await fill(HEAD_BYTES));
  const all = await fill(end);
  return { table: all.subarray(HEAD_BYTES, end), rest: prepended(all.subarray(end), chunks) };
}

async function* prepended(first: Uint8Array, chunks: AsyncIterator<Uint8Array>): AsyncIterable<Uint8Array> {
  try {
    if (first.length > 0) yield first;
    for (let next = await chunks.next(); next.done !== true; next = await chunks.next()) yield next.value;
  } finally {
    await chunks.return?.();
  }
}

function checkChunks(chunks: AsyncIterable<Uint8Array>): void {
  if (typeof chunks?.[Symbol.asyncIterator] !== 'function') {
    throw wrongType('snapshot', 'an async iterable of Uint8Arrays', chunks);
  }
}

const refusal = (
  code: ConstructorParameters<typeof DecodeError>[0],
  offset: number,
  field: string,
  expected: string,
  found: string,
): DecodeError => new DecodeError(code, { offset, field, expected, found });
