/**
 * A backup for protocols without a log: all that several nodes have, one node behind the other. The file is a row of envelopes, and each
 * holds how many of the node's records came before, and the next ones:
 *
 *     0 │ records …      970 │ records …      1730 │ none: the end of the node      0 │ records … of the next node
 *
 * A key may stand in it as often as nodes have it. The protocol merges them when it reads the file, as its nodes would.
 */
import {
  ByteReader,
  ByteWriter,
  isDecodeError,
  openEnvelope,
  peekEnvelope,
  readBytes,
  readList,
  readVarint,
  requireOptions,
  sealEnvelope,
  writeBytes,
  writeList,
  writeVarint,
  wrongType,
} from '@dsys/codec';
import { atLeast, type ErrorFactory } from './backup.js';

/** The files of a protocol. */
export interface PartsFormat {
  /** The envelopes' kind, and the version of their payload. */
  readonly kind: string;
  readonly version: number;
  /** The error for a file that is no whole backup. */
  readonly wrong: ErrorFactory;
}

/** An envelope ends with the record that reaches this. */
const PIECE_BYTES = 64 * 1024;

/** One node's part, in pieces as they are asked for. */
export async function* encodeBackupPart(
  format: Pick<PartsFormat, 'kind' | 'version'>,
  records: Iterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  const { kind, version } = requireOptions(format);
  let before = 0;
  let piece: Uint8Array[] = [];
  let bytes = 0;
  const seal = (): Uint8Array => {
    const writer = new ByteWriter();
    writeVarint(writer, before);
    writeList(writer, piece, writeBytes);
    before += piece.length;
    piece = [];
    bytes = 0;
    return sealEnvelope({ kind, version }, writer.finish());
  };
  for (const record of records) {
    piece.push(record);
    bytes += record.length;
    if (bytes >= PIECE_BYTES) yield seal();
  }
  if (piece.length > 0) yield seal();
  yield seal();
}

/**
 * Reads the parts of all nodes, in chunks of any size. `take` gets each record with its place in the part of its node; the bytes stay as
 * they are. Rejects with `format.wrong`, also for a `DecodeError` of `take`, and with any other error as it is.
 */
export async function readParts(
  chunks: AsyncIterable<Uint8Array>,
  format: PartsFormat,
  take: (record: Uint8Array, place: number) => void,
): Promise<void> {
  if (typeof chunks?.[Symbol.asyncIterator] !== 'function')
    throw wrongType('chunks', 'an async iterable of Uint8Arrays', chunks);
  const { wrong } = requireOptions(format);
  let place = 0;
  let isWhole = false;
  for await (const sealed of envelopesIn(chunks[Symbol.asyncIterator](), format))
    try {
      const { before, records } = pieceIn(sealed, format);
      isWhole = records.length === 0;
      if (before !== place || (isWhole && place === 0)) throw wrong('a piece of it is missing');
      for (const record of records) take(record, place++);
      if (isWhole) place = 0;
    } catch (error) {
      throw isDecodeError(error) ? wrong(error.message, { cause: error }) : error;
    }
  if (!isWhole) throw wrong('it is cut short');
}

async function* envelopesIn(
  source: AsyncIterator<Uint8Array>,
  { kind, wrong }: PartsFormat,
): AsyncGenerator<Uint8Array> {
  try {
    for (let held: Uint8Array = new Uint8Array(0); ; ) {
      while (held.length === 0) {
        const next = await source.next();
        if (next.done) return;
        held = next.value;
      }
      held = await atLeast(16, held, source, wrong);
      const head = peekEnvelope(held);
      if (head === null || head.kind !== kind) throw wrong('there is something else in it');
      held = await atLeast(head.totalBytes, held, source, wrong);
      // The records are kept. A chunk may be the whole file, and may be its caller's to use again.
      yield new Uint8Array(held.subarray(0, head.totalBytes));
      held = held.subarray(head.totalBytes);
    }
  } finally {
    await source.return?.();
  }
}

function pieceIn(
  sealed: Uint8Array,
  { kind, version }: PartsFormat,
): { readonly before: number; readonly records: readonly Uint8Array[] } {
  const { payload } = openEnvelope(sealed, { kind, versions: [version], maxBytes: sealed.length });
  const reader = new ByteReader(payload);
  const before = readVarint(reader, 'before');
  const limits = { maxCount: PIECE_BYTES, minItemBytes: 2 };
  const records = readList(reader, 'records', limits, (of, field) => readBytes(of, field, payload.length));
  reader.end();
  return { before, records };
}
