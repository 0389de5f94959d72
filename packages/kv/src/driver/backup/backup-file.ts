/** Reads and verifies a backup file, with or without the trailer of `backup-trailer.ts`, or a snapshot of etcd. */
import { Buffer } from 'node:buffer';
import { createHash } from 'node:crypto';
import { isUint8Array, peekEnvelope, wrongType } from '@dsys/codec';
import { type Backup, openBackup, WrongBackup } from '@dsys/raft';
import { decodeMeta, isBbolt, META_BYTES } from '../../etcd/snapshot/bbolt-format.ts';
import { DIGEST_BYTES, paddingAfter } from './backup-trailer.ts';

/** The bbolt file in a snapshot of etcd. */
export interface EtcdDatabase {
  readonly format: 'etcd';
  readonly byteLength: number;
  readonly bytes: AsyncIterable<Uint8Array>;
}

type BackupFile = (Backup & { readonly format: 'dsys' }) | EtcdDatabase;

const START_BYTES = 20;

/** Splits chunks at given lengths, and hashes the bytes that it has returned. */
class ChunkReader {
  readonly digest: ReturnType<typeof createHash> = createHash('sha256');
  position = 0;
  private readonly chunks: AsyncIterator<Uint8Array>;
  private held: Uint8Array = new Uint8Array(0);

  constructor(chunks: AsyncIterator<Uint8Array>) {
    this.chunks = chunks;
  }

  /** Returns the next bytes without consuming them. There are fewer only at the end. */
  async peek(byteCount: number): Promise<Buffer> {
    while (this.held.length < byteCount) {
      const { done, value } = await this.chunks.next();
      if (done) break;
      if (!isUint8Array(value)) throw wrongType('a chunk of backup', 'a Uint8Array', value);
      this.held = this.held.length === 0 ? value : Buffer.concat([this.held, value]);
    }
    return Buffer.from(this.held.subarray(0, byteCount));
  }

  /** Yields the next bytes. There are fewer only at the end. */
  async *read(byteCount: number): AsyncGenerator<Uint8Array> {
    const end = this.position + byteCount;
    while (this.position < end && (await this.peek(1)).length > 0) {
      const chunk = this.held.subarray(0, end - this.position);
      this.held = this.held.subarray(chunk.length);
      this.position += chunk.length;
      this.digest.update(chunk);
      yield chunk;
    }
  }
}

/**
 * Reads the header. The result's `bytes` throws at the end if the snapshot or the trailer is wrong.
 *
 * @throws WrongBackup
 */
export async function openBackupFile(chunks: AsyncIterator<Uint8Array>): Promise<BackupFile> {
  const reader = new ChunkReader(chunks);
  const start = await reader.peek(START_BYTES);
  if (isBbolt(start)) return openEtcdSnapshot(reader);

  const headBytes = headLengthOf(start);
  let snapshotBytes = 0;

  async function* withoutTrailer(): AsyncGenerator<Uint8Array> {
    yield* reader.read(headBytes);
    // `openBackup` has returned by now, unless the file ends within its header.
    yield* reader.read(snapshotBytes);
    await checkTrailer(reader);
  }

  const backup = await openBackup(withoutTrailer());
  snapshotBytes = backup.snapshot.bytes;
  return { ...backup, format: 'dsys' };
}

/** etcd sends its database and then the SHA-256 (`Snapshot` in etcd's `server/etcdserver/api/v3rpc/maintenance.go`). */
async function openEtcdSnapshot(reader: ChunkReader): Promise<EtcdDatabase> {
  const { pageBytes, pageCount } = decodeMeta(await reader.peek(META_BYTES));
  const byteLength = pageBytes * pageCount;

  async function* verified(): AsyncGenerator<Uint8Array> {
    yield* reader.read(byteLength);
    if (reader.position < byteLength) throw new WrongBackup('it is cut short');
    if ((await reader.peek(DIGEST_BYTES + 1)).length !== DIGEST_BYTES) {
      throw new WrongBackup(
        "it does not end with the checksum that etcdctl snapshot save writes. A file from etcd's data directory has none, and may lack the latest writes",
      );
    }
    await checkTrailer(reader);
  }

  return { format: 'etcd', byteLength, bytes: verified() };
}

function headLengthOf(start: Buffer): number {
  if (start.length < START_BYTES) throw new WrongBackup(start.length === 0 ? 'it is empty' : 'it is cut short');
  const envelope = peekEnvelope(start);
  if (envelope?.kind !== 'raft') throw new WrongBackup('it does not start with the header of a backup');
  return envelope.totalBytes;
}

async function checkTrailer(reader: ChunkReader): Promise<void> {
  const paddingBytes = paddingAfter(reader.position).length;
  const expected = paddingBytes + DIGEST_BYTES;
  const trailer = await reader.peek(expected + 1);
  if (trailer.length === 0) return;
  if (trailer.length > expected) throw new WrongBackup('it has trailing bytes');
  if (trailer.length < expected) throw new WrongBackup('its SHA-256 trailer is cut short');
  if (!reader.digest.update(trailer.subarray(0, paddingBytes)).digest().equals(trailer.subarray(paddingBytes))) {
    throw new WrongBackup('its SHA-256 checksum does not match');
  }
}
