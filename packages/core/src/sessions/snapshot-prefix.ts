/**
 * A state machine's snapshot with a table in front of it, such as that of the clients' sessions:
 *
 *     e4 73 73 74 │ version 1 │ length of the table, u32 little-endian │ table │ the state machine's own bytes
 */
import { DecodeError, joinBytes, wrongType } from '@dsys/codec';
import { MAX_TABLE_BYTES } from './table.js';

const HEAD = [0xe4, 0x73, 0x73, 0x74, 1] as const;
export const HEAD_BYTES = 9;

/** The table as it stands in front of a snapshot. */
export function frameTable(table: Uint8Array): Uint8Array {
  const framed = new Uint8Array(HEAD_BYTES + table.length);
  framed.set(HEAD);
  new DataView(framed.buffer).setUint32(5, table.length, true);
  framed.set(table, HEAD_BYTES);
  return framed;
}

/** The length of the table behind this head. Throws `DecodeError`. */
export function tableBytes(head: Uint8Array): number {
  for (let i = 0; i < HEAD.length; i++)
    if (head[i] !== HEAD[i])
      throw refusal(i === 4 ? 'decode-unknown-version' : 'decode-invalid-value', i, 'head', `${HEAD[i]}`, `${head[i]}`);
  const length = new DataView(head.buffer, head.byteOffset).getUint32(5, true);
  if (length > MAX_TABLE_BYTES)
    throw refusal('decode-too-large', 5, 'table', `at most ${MAX_TABLE_BYTES} bytes`, `${length}`);
  return length;
}

const PIECE_BYTES = 64 * 1024;

/** The snapshot of a state machine, with this table in front. The state machine captures its state in the first `next()`. */
export function prependSessionTable(table: Uint8Array, snapshot: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
  if (!(table instanceof Uint8Array)) throw wrongType('table', 'a Uint8Array', table);
  checkChunks(snapshot);
  return joined(frameTable(table), snapshot);
}

async function* joined(table: Uint8Array, machine: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
  const chunks = machine[Symbol.asyncIterator]();
  try {
    // The first chunk is asked for at once: a state machine may capture its state in the first `next`, and entries are
    // applied while the table is read.
    const first = chunks.next();
    first.catch(() => undefined);
    for (let at = 0; at < table.length; at += PIECE_BYTES) yield table.subarray(at, at + PIECE_BYTES);
    for (let next = await first; next.done !== true; next = await chunks.next()) yield next.value;
  } finally {
    await chunks.return?.();
  }
}

/**
 * Reads the table off the front of a snapshot by `prependSessionTable`; `rest` has the state machine's own chunks, to be read once. Rejects
 * with a `DecodeError` where there is no table.
 */
export async function readSessionTable(
  stream: AsyncIterable<Uint8Array>,
): Promise<{ readonly table: Uint8Array; readonly rest: AsyncIterable<Uint8Array> }> {
  checkChunks(stream);
  const chunks = stream[Symbol.asyncIterator]();
  // The buffer grows by the bytes that are really there, not by the length that the head claims.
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
  return { table: all.subarray(HEAD_BYTES, end), rest: following(all.subarray(end), chunks) };
}

async function* following(first: Uint8Array, chunks: AsyncIterator<Uint8Array>): AsyncIterable<Uint8Array> {
  try {
    if (first.length > 0) yield first;
    for (let next = await chunks.next(); next.done !== true; next = await chunks.next()) yield next.value;
  } finally {
    await chunks.return?.();
  }
}

function checkChunks(chunks: AsyncIterable<Uint8Array>): void {
  if (typeof chunks?.[Symbol.asyncIterator] !== 'function')
    throw wrongType('snapshot', 'an async iterable of Uint8Arrays', chunks);
}

const refusal = (
  code: ConstructorParameters<typeof DecodeError>[0],
  offset: number,
  field: string,
  expected: string,
  found: string,
): DecodeError => new DecodeError(code, { offset, field, expected, found });
