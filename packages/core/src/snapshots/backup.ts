/**
 * The backup file of a replicated log: the records of a node that has just taken a snapshot, followed by that snapshot.
 *
 *     envelope of the protocol's kind: count │ length-prefixed records
 *     the snapshot, whose length is in its record
 */
import {
  assert,
  ByteReader,
  ByteWriter,
  isError,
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
import type { SnapshotHead } from './snapshot-head.ts';

/** The protocol-specific parts of the backup format. */
export interface BackupFormat<Head extends { readonly snapshot: SnapshotHead }> {
  /** The envelope's kind. */
  readonly kind: string;
  /** The format version of the envelope's payload. */
  readonly version: number;
  /** Maximum size of the header, in bytes. */
  readonly maxHeadBytes: number;
  /**
   * Extracts the log's identity and snapshot metadata from the records. Returns null if they are missing. It may throw.
   */
  readonly read: (records: readonly StoredRecord[]) => Head | null;
  /** Creates the error for an invalid or incomplete backup. */
  readonly wrong: (what: string, options?: { readonly cause: unknown }) => Error;
}

/** A backup whose header has been read. */
export interface BackupFile<Head> {
  /** The result of the format's `read`. */
  readonly head: Head;
  /** The records in the header. */
  readonly records: readonly StoredRecord[];
  /** The snapshot. Iteration throws at the end if its size or checksum is wrong. */
  readonly bytes: AsyncIterable<Uint8Array>;
}

const MAX_RECORDS = 3;

/** Encodes the header that precedes the snapshot in a backup file. It holds at most three records. */
export function sealBackupHead(
  format: Pick<BackupFormat<never>, 'kind' | 'version' | 'maxHeadBytes'>,
  records: readonly Uint8Array[],
): Uint8Array<ArrayBuffer> {
  const { kind, version, maxHeadBytes } = requireOptions(format);
  const writer = new ByteWriter();
  writeList(writer, records, (to, record) => writeBytes(to, record, maxHeadBytes));
  return sealEnvelope({ kind, version }, writer.finish());
}

/**
 * Reads the header of a backup from chunks of any size. It rejects with the error from `format.wrong` if the file is
 * invalid, and passes on read errors.
 *
 * @example
 * ```ts
 * import { createReadStream } from 'node:fs';
 * import { type BackupFormat, openBackupFile, type SnapshotHead } from '@dsys/core/snapshots';
 *
 * declare const format: BackupFormat<{ snapshot: SnapshotHead }>;
 * const { head, bytes } = await openBackupFile(createReadStream('cluster.backup'), format);
 * for await (const chunk of bytes) console.log(head.snapshot.index, chunk.length);
 * ```
 */
export async function openBackupFile<Head extends { readonly snapshot: SnapshotHead }>(
  chunks: AsyncIterable<Uint8Array>,
  format: BackupFormat<Head>,
): Promise<BackupFile<Head>> {
  if (typeof chunks?.[Symbol.asyncIterator] !== 'function') {
    throw wrongType('chunks', 'an async iterable of Uint8Arrays', chunks);
  }

  const { kind, maxHeadBytes, wrong } = requireOptions(format);
  const source = chunks[Symbol.asyncIterator]();
  try {
    const start = await atLeast(16, new Uint8Array(0), source, wrong);
    const found = peekEnvelope(start);
    if (found === null || found.kind !== kind) throw wrong('it does not start with the expected header');
    if (found.payloadBytes > maxHeadBytes) throw wrong(`its header is too large: ${found.payloadBytes} bytes`);
    const held = await atLeast(found.totalBytes, start, source, wrong);
    const { records, head } = recordsIn(held.subarray(0, found.totalBytes), format);
    return { head, records, bytes: checked(held.subarray(found.totalBytes), source, head.snapshot, wrong) };
  } catch (error) {
    await source.return?.();
    throw error;
  }
}

/** Creates the error for an invalid or incomplete backup. */
export type ErrorFactory = BackupFormat<never>['wrong'];

/**
 * Extends `held` with chunks until it has at least `byteCount` bytes. Rejects with `wrong` if the source ends first.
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
    const limits = { maxCount: MAX_RECORDS, minItemBytes: 1 };
    const each = readList(reader, 'records', limits, (of, field) => readBytesCopy(of, field, maxHeadBytes));
    reader.end();
    records = each.map((bytes, i) => ({ position: i + 1, bytes }));
    head = read(records);
  } catch (error) {
    throw wrong(isError(error) ? error.message : String(error), { cause: error });
  }

  if (head === null) throw wrong('its header does not identify a log and a snapshot');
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
    for (let chunk: Uint8Array | null = rest; chunk !== null;) {
      if (digest.bytes + chunk.length > bytes) throw wrong('it has trailing bytes');
      digest.update(chunk, ignore);
      if (chunk.length > 0) yield chunk;
      const next: IteratorResult<Uint8Array> = await source.next();
      chunk = next.done ? null : next.value;
    }
    assert(digest.bytes <= bytes, 'an oversized snapshot must have been rejected');
    if (digest.bytes < bytes) throw wrong(`its end is missing, ${bytes - digest.bytes} of ${bytes} bytes`);
    if (digest.finish(ignore) !== checksum) throw wrong('its checksum does not match');
  } finally {
    await source.return?.();
  }
}
