/**
 * A backup of a log as a file: records of a node that has just taken a snapshot, and the snapshot.
 *
 *     envelope of the protocol's kind: count │ records, each behind its length
 *     the snapshot's bytes, as many as its record says
 */
import {
  assert,
  ByteReader,
  ByteWriter,
  joinBytes,
  openEnvelope,
  peekEnvelope,
  readBytesCopy,
  readList,
  requireOptions,
  sealEnvelope,
  writeBytes,
  writeList,
  wrongType,
} from '@dsys/codec';
import { SnapshotDigest, type StoredRecord } from '@dsys/wal';
import type { SnapshotHead } from './snapshot-head.js';

/** The parts of a backup that differ between protocols. */
export interface BackupFormat<Head extends { readonly snapshot: SnapshotHead }> {
  /** The envelope's kind, and the version of its payload. */
  readonly kind: string;
  readonly version: number;
  /** The largest head that is read. */
  readonly maxHeadBytes: number;
  /** Finds in the records of which log the backup is, and its snapshot; null where they don't say. May throw. */
  readonly read: (records: readonly StoredRecord[]) => Head | null;
  /** The error for a file that is no whole backup. */
  readonly wrong: (what: string, options?: { readonly cause: unknown }) => Error;
}

/** A backup whose head has been read. */
export interface BackupFile<Head> {
  readonly head: Head;
  readonly records: readonly StoredRecord[];
  /** The snapshot's bytes. Reading throws at the end when they are not those that were backed up. */
  readonly bytes: AsyncIterable<Uint8Array>;
}

const MOST_RECORDS = 3;

/** The head of a backup, which stands before the snapshot's bytes. At most three records. */
export function sealBackupHead(
  format: Pick<BackupFormat<never>, 'kind' | 'version' | 'maxHeadBytes'>,
  records: readonly Uint8Array[],
): Uint8Array<ArrayBuffer> {
  const { kind, version, maxHeadBytes } = requireOptions(format);
  const writer = new ByteWriter();
  writeList(writer, records, (to, record) => writeBytes(to, record, maxHeadBytes));
  return sealEnvelope({ kind, version }, writer.finish());
}

/** Begins to read a backup, in chunks of any size. Rejects with `format.wrong`, and with the error of a chunk that can't be read. */
export async function openBackupFile<Head extends { readonly snapshot: SnapshotHead }>(
  chunks: AsyncIterable<Uint8Array>,
  format: BackupFormat<Head>,
): Promise<BackupFile<Head>> {
  if (typeof chunks?.[Symbol.asyncIterator] !== 'function')
    throw wrongType('chunks', 'an async iterable of Uint8Arrays', chunks);
  const { kind, maxHeadBytes, wrong } = requireOptions(format);
  const source = chunks[Symbol.asyncIterator]();
  try {
    const start = await atLeast(16, new Uint8Array(0), source, wrong);
    const found = peekEnvelope(start);
    if (found === null || found.kind !== kind) throw wrong('it begins otherwise');
    if (found.payloadBytes > maxHeadBytes) throw wrong(`its head has ${found.payloadBytes} bytes`);
    const held = await atLeast(found.totalBytes, start, source, wrong);
    const { records, head } = recordsIn(held.subarray(0, found.totalBytes), format);
    return { head, records, bytes: checked(held.subarray(found.totalBytes), source, head.snapshot, wrong) };
  } catch (error) {
    await source.return?.();
    throw error;
  }
}

/** Makes the error for a file that is no whole backup. */
export type ErrorFactory = BackupFormat<never>['wrong'];

/**
 * The bytes in `held`, and behind them as many chunks as it takes; `held` itself where that is enough. Rejects with `wrong` where they end
 * before that.
 */
export async function atLeast(
  byteCount: number,
  held: Uint8Array,
  source: AsyncIterator<Uint8Array>,
  wrong: ErrorFactory,
): Promise<Uint8Array> {
  if (held.length >= byteCount) return held;
  const parts = [held];
  let length = held.length;
  while (length < byteCount) {
    const next = await source.next();
    if (next.done) throw wrong('it is cut short');
    parts.push(next.value);
    length += next.value.length;
  }
  return joinBytes(parts);
}

function recordsIn<Head extends { readonly snapshot: SnapshotHead }>(
  sealed: Uint8Array,
  { kind, version, maxHeadBytes, read, wrong }: BackupFormat<Head>,
): Pick<BackupFile<Head>, 'head' | 'records'> {
  let head: Head | null;
  let records: readonly StoredRecord[];
  try {
    const { payload } = openEnvelope(sealed, { kind, versions: [version], maxBytes: maxHeadBytes });
    const reader = new ByteReader(payload);
    const limits = { maxCount: MOST_RECORDS, minItemBytes: 1 };
    const each = readList(reader, 'records', limits, (of, field) => readBytesCopy(of, field, maxHeadBytes));
    reader.end();
    records = each.map((bytes, i) => ({ position: i + 1, bytes }));
    head = read(records);
  } catch (error) {
    throw wrong(error instanceof Error ? error.message : String(error), { cause: error });
  }
  if (head === null) throw wrong('its head doesn’t say of what it is one');
  return { head, records };
}

async function* checked(
  rest: Uint8Array,
  source: AsyncIterator<Uint8Array>,
  { bytes, checksum }: SnapshotHead,
  wrong: ErrorFactory,
): AsyncGenerator<Uint8Array> {
  const digest = new SnapshotDigest();
  const ignore = () => undefined;
  try {
    for (let chunk: Uint8Array | null = rest; chunk !== null; ) {
      if (digest.bytes + chunk.length > bytes) throw wrong('there is more behind it');
      digest.update(chunk, ignore);
      if (chunk.length > 0) yield chunk;
      const next: IteratorResult<Uint8Array> = await source.next();
      chunk = next.done ? null : next.value;
    }
    assert(digest.bytes <= bytes, 'what is too long was refused');
    if (digest.bytes < bytes) throw wrong(`its end is missing, ${bytes - digest.bytes} of ${bytes} bytes`);
    if (digest.finish(ignore) !== checksum) throw wrong('its bytes are not those that were backed up');
  } finally {
    await source.return?.();
  }
}
