/**
 * The backup file of a protocol without a log: the records of several nodes, concatenated. The file is a sequence of
 * envelopes. Each holds the number of that node's preceding records, and the next records:
 *
 *     0 │ records …      970 │ records …      1730 │ none: end of this node      0 │ records … of the next node
 *
 * A key appears once for each node that stores it. The protocol merges the copies on restore, as its replicas would.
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
import { atLeast, type ErrorFactory } from './backup.ts';

/** The protocol-specific parts of the multi-node backup format. */
export interface PartsFormat {
  /** The envelopes' kind. */
  readonly kind: string;
  /** The format version of the envelopes' payload. */
  readonly version: number;
  /** Creates the error for an invalid or incomplete backup. */
  readonly wrong: ErrorFactory;
}

/** An envelope ends with the record that reaches this size. */
const PIECE_BYTES = 64 * 1024;

/** Lazily encodes one node's records as its part of a backup. The parts of several nodes can be concatenated. */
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
 * Reads the concatenated parts of all nodes, from chunks of any size. It rejects with the error from `format.wrong` if
 * the file is invalid or `take` throws a `DecodeError`, and passes on other errors.
 *
 * @param take - Receives each record and its position in its node's part. It may retain the bytes.
 */
export async function readParts(
  chunks: AsyncIterable<Uint8Array>,
  format: PartsFormat,
  take: (record: Uint8Array, place: number) => void,
): Promise<void> {
  if (typeof chunks?.[Symbol.asyncIterator] !== 'function') {
    throw wrongType('chunks', 'an async iterable of Uint8Arrays', chunks);
  }

  const { wrong } = requireOptions(format);
  let place = 0;
  let isComplete = false;
  for await (const sealed of envelopesIn(chunks[Symbol.asyncIterator](), format)) {
    try {
      const { before, records } = pieceIn(sealed, format);
      isComplete = records.length === 0;
      if (before !== place || (isComplete && place === 0)) throw wrong('a piece of it is missing');
      for (const record of records) take(record, place++);
      if (isComplete) place = 0;
    } catch (error) {
      throw isDecodeError(error) ? wrong(error.message, { cause: error }) : error;
    }
  }

  if (!isComplete) throw wrong('it is cut short');
}

async function* envelopesIn(
  source: AsyncIterator<Uint8Array>,
  { kind, wrong }: PartsFormat,
): AsyncGenerator<Uint8Array> {
  try {
    for (let held: Uint8Array = new Uint8Array(0); ;) {
      while (held.length === 0) {
        const next = await source.next();
        if (next.done) return;
        held = next.value;
      }

      held = await atLeast(16, held, source, wrong);
      const head = peekEnvelope(held);
      if (head === null || head.kind !== kind) throw wrong('it contains data of another kind');

      held = await atLeast(head.totalBytes, held, source, wrong);

      // Copy, because the records are retained, and a chunk may be the whole file or a buffer that the caller reuses.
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
