import { join } from 'node:path';
import { integerWithin, isError, joinBytes, resolveOptions } from '@dsys/codec';
import { WalError } from '../errors.ts';
import {
  decodeSnapshotTrailer,
  encodeSnapshotHeader,
  encodeSnapshotTrailer,
  openSnapshotBlock,
  SNAPSHOT_BLOCK_BYTES,
  SNAPSHOT_HEADER_BYTES,
  SNAPSHOT_TRAILER_BYTES,
  SnapshotDigest,
  snapshotBlockAt,
  snapshotHeaderFault,
} from '../format/snapshot-blocks.ts';
import {
  checkSnapshotName,
  type ReadSnapshotOptions,
  type SnapshotInfo,
  type SnapshotStore,
  type SnapshotWriter,
} from '../snapshot.ts';
import { type DiskFile, errorCode, type FileSystem, isDiskFull, removeIfExists, SYNC_BYTES } from './filesystem.ts';
import { SnapshotFolder } from './snapshot-folder.ts';

const SUFFIX = '.snap';
const UNFINISHED = '.snap.tmp';
/**
 * Each call to the file system takes a turn of the event loop, in which a busy log can grow by megabytes, so
 * a snapshot with smaller writes falls behind it.
 */
const BLOCKS_PER_WRITE = SYNC_BYTES / SNAPSHOT_BLOCK_BYTES;

/** Stores snapshots as files. Each is written under a temporary name, synced, and then renamed. */
export class FileSnapshots implements SnapshotStore {
  /** @internal */
  readonly directory: SnapshotFolder;
  private readonly files: FileSystem;
  private readonly folder: string;
  /** The unfinished snapshots by name; `null` when the file could not be made. */
  private readonly writing = new Map<string, Promise<FileSnapshotWriter | null>>();
  private isEnded = false;

  private constructor(files: FileSystem, folder: string) {
    this.files = files;
    this.folder = folder;
    this.directory = new SnapshotFolder(files, folder);
  }

  /** Opens a folder of snapshots, and removes unfinished ones. */
  static async open(files: FileSystem, folder: string): Promise<FileSnapshots> {
    const snapshots = new FileSnapshots(files, folder);
    for (const name of await files.list(folder)) {
      if (name.endsWith(UNFINISHED)) await removeIfExists(files, join(folder, name));
      if (name.endsWith(SUFFIX)) snapshots.directory.expected.add(name);
    }
    return snapshots;
  }

  /** Opens a folder of snapshots, and changes nothing. */
  static inspect(files: FileSystem, folder: string): FileSnapshots {
    return new FileSnapshots(files, folder);
  }

  async create(name: string): Promise<SnapshotWriter> {
    checkSnapshotName(name);
    this.throwIfEnded();
    const { files, folder, directory, writing } = this;
    if (writing.has(name) || (await files.list(folder)).includes(`${name}${SUFFIX}`) || writing.has(name)) {
      throw new WalError('snapshot-exists', `snapshot "${name}" already exists`);
    }

    this.throwIfEnded();
    if (directory.isLost) throw failed(name, 'its folder is being recreated');

    const path = join(folder, `${name}${UNFINISHED}`);
    const release = (): void => void writing.delete(name);
    const created = files
      .open(path, 'create')
      .then((file) => new FileSnapshotWriter({ files, folder, directory, name, file, path, release }));
    writing.set(
      name,
      created.catch(() => null),
    );

    try {
      return await created;
    } catch (error) {
      release();
      throw failed(name, error);
    }
  }

  /** Aborts all unfinished snapshots, because another process may soon own the directory. */
  async end(): Promise<void> {
    this.isEnded = true;
    for (const writer of [...this.writing.values()]) await (await writer)?.abort();
  }

  async *read(name: string, options: ReadSnapshotOptions = {}): AsyncGenerator<Uint8Array> {
    const { from = 0 } = resolveOptions(
      'snapshots.read',
      options,
      { from: true },
      { suggestions: { offset: 'from', start: 'from' } },
    );

    checkSnapshotName(name);
    const file = await this.openSnapshot(name);
    try {
      const trailer = await readTrailer(file);
      const head = new Uint8Array(SNAPSHOT_HEADER_BYTES);
      await file.read(head, 0);

      const fault = trailer === null ? 'its end is missing or bad' : snapshotHeaderFault(head);
      if (fault !== null) throw damaged(name, fault);

      const { bytes } = trailer!;
      integerWithin('from', from, 0, bytes);
      for (let index = Math.floor(from / SNAPSHOT_BLOCK_BYTES); index * SNAPSHOT_BLOCK_BYTES < bytes; index++) {
        const { offset, length } = snapshotBlockAt(index, bytes);
        const sealed = new Uint8Array(length);
        const count = await file.read(sealed, offset);
        const block = count === length ? openSnapshotBlock(sealed, index) : null;
        if (block === null) throw damaged(name, `checksum mismatch in bytes ${offset}..${offset + length - 1}`);
        const skipped = Math.max(0, from - index * SNAPSHOT_BLOCK_BYTES);
        if (skipped < block.length) yield block.subarray(skipped);
      }
    } finally {
      await file.close();
    }
  }

  async list(): Promise<SnapshotInfo[]> {
    const fileNames = (await this.files.list(this.folder)).filter((name) => name.endsWith(SUFFIX));
    const names = fileNames.map((fileName) => fileName.slice(0, -SUFFIX.length)).sort();
    const infos: SnapshotInfo[] = [];
    for (const name of names) {
      // A snapshot can be removed between the listing of the folder and this call.
      const file = await this.files
        .open(join(this.folder, `${name}${SUFFIX}`), 'read')
        .catch((error: unknown) => (errorCode(error) === 'ENOENT' ? null : Promise.reject(error)));
      if (file === null) continue;

      try {
        const trailer = await readTrailer(file);
        infos.push(
          trailer === null ? { name, bytes: 0, checksum: '', damaged: true } : { name, ...trailer, damaged: false },
        );
      } finally {
        await file.close();
      }
    }
    return infos;
  }

  async remove(name: string): Promise<void> {
    checkSnapshotName(name);
    this.throwIfEnded();
    this.directory.expected.delete(`${name}${SUFFIX}`);
    try {
      await this.files.remove(join(this.folder, `${name}${SUFFIX}`));
    } catch (error) {
      throw errorCode(error) === 'ENOENT' ? missing(name) : error;
    }
    await this.files.syncFolder(this.folder);
  }

  private throwIfEnded(): void {
    if (this.isEnded) throw new WalError('log-closed', 'the log is closed');
  }

  private async openSnapshot(name: string): Promise<DiskFile> {
    try {
      return await this.files.open(join(this.folder, `${name}${SUFFIX}`), 'read');
    } catch (error) {
      throw errorCode(error) === 'ENOENT' ? missing(name) : error;
    }
  }
}

interface WriterParts {
  readonly files: FileSystem;
  readonly folder: string;
  readonly directory: SnapshotFolder;
  readonly name: string;
  readonly file: DiskFile;
  readonly path: string;
  readonly release: () => void;
}

class FileSnapshotWriter implements SnapshotWriter {
  private readonly parts: WriterParts;
  private readonly digest = new SnapshotDigest();
  private offset = 0;
  /** The pieces of the next write, which starts at `offset`. */
  private readonly buffered: Uint8Array[] = [encodeSnapshotHeader()];
  private state: 'open' | 'finished' | 'ended' = 'open';
  /** Whether `finish` has been called. Later chunks are rejected. */
  private isComplete = false;
  private discarding: Promise<void> | null = null;
  /** Serializes the calls. */
  private queue: Promise<unknown> = Promise.resolve();

  constructor(parts: WriterParts) {
    this.parts = parts;
  }

  get bytes(): number {
    return this.digest.bytes;
  }

  write(chunk: Uint8Array): Promise<void> {
    if (this.isComplete) return Promise.reject(this.closedError());
    const pieces: Uint8Array[] = [];
    this.digest.update(chunk, (sealed) => pieces.push(sealed.slice()));
    return this.enqueue(() => this.put(pieces));
  }

  finish(): Promise<SnapshotInfo> {
    this.isComplete = true;
    return this.enqueue(async () => {
      const { files, folder, directory, name, file, path, release } = this.parts;
      const pieces: Uint8Array[] = [];
      const checksum = this.digest.finish((sealed) => pieces.push(sealed.slice()));
      await this.put([...pieces, encodeSnapshotTrailer(this.bytes, checksum)]);
      await this.flush();
      await file.close();
      await files.rename(path, join(folder, `${name}${SUFFIX}`));

      try {
        await files.syncFolder(folder);
      } catch (error) {
        await removeIfExists(files, join(folder, `${name}${SUFFIX}`));
        throw error;
      }

      this.state = 'finished';
      directory.expected.add(`${name}${SUFFIX}`);
      release();
      return { name, bytes: this.bytes, checksum, damaged: false };
    });
  }

  async abort(): Promise<void> {
    await this.queue.catch(() => undefined);
    await this.discard();
  }

  /** Buffers the pieces. Each full buffer is synced, so that the log's flushes never queue behind more than one. */
  private async put(pieces: readonly Uint8Array[]): Promise<void> {
    for (const piece of pieces) {
      if (this.buffered.length === BLOCKS_PER_WRITE) await this.flush();
      this.buffered.push(piece);
    }
  }

  private async flush(): Promise<void> {
    const { file } = this.parts;
    const bytes = joinBytes(this.buffered.splice(0));
    await file.write(bytes, this.offset);
    this.offset += bytes.length;
    await file.sync();
  }

  private enqueue<T>(work: () => Promise<T>): Promise<T> {
    const done = this.queue.then(async () => {
      if (this.state !== 'open') throw this.closedError();
      try {
        return await work();
      } catch (error) {
        await this.discard();
        throw failed(this.parts.name, error);
      }
    });

    this.queue = done.catch(() => undefined);
    return done;
  }

  private closedError(): WalError {
    return new WalError('snapshot-failed', `the writer of snapshot "${this.parts.name}" is closed`);
  }

  /** Resolves, for every caller, once the file has been removed and its name can be reused. */
  private async discard(): Promise<void> {
    if (this.state !== 'finished') await (this.discarding ??= this.removeFile());
  }

  /** Removes the partial file. A failed write or sync is never retried. */
  private async removeFile(): Promise<void> {
    this.state = 'ended';
    const { files, file, path, release } = this.parts;
    await file.close().catch(() => undefined);
    await removeIfExists(files, path).catch(() => undefined);
    release();
  }
}

async function readTrailer(file: DiskFile): Promise<{ readonly bytes: number; readonly checksum: string } | null> {
  const size = await file.size();
  if (size < SNAPSHOT_HEADER_BYTES + SNAPSHOT_TRAILER_BYTES) return null;
  const bytes = new Uint8Array(SNAPSHOT_TRAILER_BYTES);
  await file.read(bytes, size - bytes.length);
  return decodeSnapshotTrailer(bytes, size);
}

const missing = (name: string): WalError => new WalError('snapshot-missing', `snapshot "${name}" does not exist`);

const damaged = (name: string, what: string): WalError =>
  new WalError('snapshot-damaged', `snapshot "${name}" is damaged: ${what}`);

function failed(name: string, error: unknown): WalError {
  const message = isError(error) ? error.message : String(error);
  const code = isDiskFull(error) ? 'log-full' : 'snapshot-failed';
  return new WalError(code, `snapshot "${name}" could not be written: ${message}. The partial file was discarded`, {
    cause: error,
  });
}
