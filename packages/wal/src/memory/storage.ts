import { resolveOptions, wrongType } from '@dsys/codec';
import { WalError } from '../errors.ts';
import { SNAPSHOT_BLOCK_BYTES } from '../format/snapshot-blocks.ts';
import type { SideFile } from '../side-file.ts';
import type { ReadSnapshotOptions, SnapshotInfo, SnapshotStore, SnapshotWriter } from '../snapshot.ts';
import type {
  Appended,
  AppendOptions,
  CloseOptions,
  Position,
  Storage,
  StorageStatus,
  StoredRecord,
} from '../storage.ts';
import { type CrashOptions, checkCrashOptions, MemoryDisk } from './disk.ts';

/** Options of `openMemory`. */
export interface MemoryStorageOptions {
  /**
   * Simulates flush latency. It is called when a flush starts, and the flush completes shortly after the promise
   * resolves.
   *
   * @defaultValue no delay
   */
  readonly flushTakes?: () => Promise<void>;
}

/**
 * Opens an in-memory {@link Storage} for tests and demos. The disk outlives the storage, so you can reopen it to
 * simulate a restart.
 *
 * @example
 * ```ts
 * import { MemoryDisk, openMemory } from '@dsys/wal';
 *
 * const disk = new MemoryDisk();
 * const storage = openMemory(disk);
 * await storage.append([Uint8Array.of(1)]);
 * storage.crash();
 * for await (const { position } of openMemory(disk).load()) console.log(position);
 * ```
 */
export function openMemory(disk: MemoryDisk = new MemoryDisk(), options: MemoryStorageOptions = {}): MemoryStorage {
  if (typeof disk?.open !== 'function') throw wrongType('disk', 'a MemoryDisk', disk);
  resolveOptions('openMemory', options, { flushTakes: true });
  disk.open();
  return new MemoryStorage(disk, options);
}

interface Waiter {
  readonly appended: Appended;
  readonly resolve: (appended: Appended) => void;
  readonly reject: (error: unknown) => void;
}

/** A {@link Storage} on a {@link MemoryDisk}. It flushes automatically, one flush at a time, in microtasks. */
export class MemoryStorage implements Storage {
  /** The underlying disk, for fault injection. */
  readonly disk: MemoryDisk;
  readonly snapshots: SnapshotStore;
  private waiters: Waiter[] = [];
  private pumping = false;
  private hangsAt = Number.POSITIVE_INFINITY;
  private resume: (() => void) | null = null;
  private isClosed = false;
  private readonly flushTakes: (() => Promise<void>) | null;

  /** Use `openMemory`, which also opens the disk. */
  constructor(disk: MemoryDisk, { flushTakes }: MemoryStorageOptions = {}) {
    this.disk = disk;
    this.flushTakes = flushTakes ?? null;
    this.snapshots = new MemorySnapshotStore(disk, () => this.flushed());
  }

  get maxRecordBytes(): number {
    return this.disk.maxRecordBytes;
  }

  get maxAppendBytes(): number {
    return this.disk.maxAppendBytes;
  }

  get boot(): number {
    return this.disk.boot;
  }

  async *load(): AsyncGenerator<StoredRecord> {
    this.throwIfClosed();
    const { records, damage } = this.disk.load();
    yield* records;
    if (damage !== null) throw damage;
  }

  async append(records: readonly Uint8Array[], options?: AppendOptions): Promise<Appended> {
    this.throwIfClosed();
    const appended = this.disk.append(records, options);
    return this.flushed(appended);
  }

  async compact(upTo: Position, carry: readonly Uint8Array[]): Promise<Appended> {
    this.throwIfClosed();
    const carried = this.disk.compact(upTo, carry);
    return this.flushed(carried);
  }

  status(): StorageStatus {
    return this.isClosed ? { ...this.disk.status(), state: 'closed' } : this.disk.status();
  }

  /** @internal */
  sideFile(name: string): SideFile {
    const files = (this.disk.sideFiles ??= new Map<string, Uint8Array>());
    return {
      read: async () => files.get(name)?.slice() ?? new Uint8Array(0),
      write: (bytes, offset) => {
        if (this.isClosed) return; // The disk may belong to the next process.
        const file = grown(files.get(name) ?? new Uint8Array(0), offset + bytes.length);
        file.set(bytes, offset);
        files.set(name, file);
      },
      close: () => undefined,
    };
  }

  async close(options: CloseOptions = {}): Promise<void> {
    const { abandon = false } = resolveOptions(
      'close',
      options,
      { abandon: true },
      { suggestions: { force: 'abandon' } },
    );
    if (this.isClosed) return;

    if (!abandon && this.disk.status().state !== 'failed') await this.flushed();
    if (this.isClosed) return;

    if (abandon) {
      this.crash();
    } else {
      this.end(() => this.disk.close());
    }
  }

  /** Calls `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Simulates a killed process. Pending calls reject with `log-closed`. */
  crash(options: CrashOptions = {}): void {
    checkCrashOptions(options);
    if (!this.isClosed) this.end(() => this.disk.crash(options));
  }

  /** Makes the disk hang after this many more flushes. Later flushes then begin but don't complete, until `unhang`. */
  hang(afterFlushes = 0): void {
    if (typeof afterFlushes !== 'number') throw wrongType('afterFlushes', 'a number', afterFlushes);
    this.hangsAt = this.disk.status().flushes + afterFlushes;
  }

  /** Cancels `hang`, so that the pending flush completes. */
  unhang(): void {
    this.hangsAt = Number.POSITIVE_INFINITY;
    this.resume?.();
  }

  private end(how: () => void): void {
    this.isClosed = true;
    how();
    this.resume?.();
    this.rejectAll(new WalError('log-closed', 'the log was closed before the write was durable'));
  }

  /** Resolves once all records staged by now are durable. */
  private flushed(appended: Appended = { first: 1, last: 0 }): Promise<Appended> {
    return new Promise((resolve, reject) => {
      this.waiters.push({ appended, resolve, reject });
      if (!this.pumping) void this.pump();
    });
  }

  private async pump(): Promise<void> {
    this.pumping = true;
    await null; // so that other records of this turn join the flush
    while (this.waiters.length > 0 && !this.isClosed) {
      const flushing = this.waiters;
      this.waiters = [];
      this.disk.flush();
      await (this.flushTakes?.() ?? null);
      if (this.disk.status().flushes >= this.hangsAt) await new Promise<void>((resolve) => (this.resume = resolve));

      if (this.isClosed) {
        this.waiters = [...flushing, ...this.waiters];
        break;
      }

      try {
        if (this.disk.isFlushing) this.disk.flushed();
        for (const { resolve, appended } of flushing) resolve(appended);
      } catch (error) {
        this.waiters = [...flushing, ...this.waiters];
        this.rejectAll(error);
      }
    }

    this.pumping = false;
    if (this.isClosed) {
      this.rejectAll(new WalError('log-closed', 'the log was closed before the write was durable'));
    } else if (this.waiters.length === 0) {
      this.disk.settle();
    }
  }

  private rejectAll(error: unknown): void {
    const rejected = this.waiters;
    this.waiters = [];
    for (const { reject } of rejected) reject(error);
  }

  private throwIfClosed(): void {
    if (this.isClosed) throw new WalError('log-closed', 'the log is closed');
  }
}

/** Extends a file with zeros. Its buffer has spare room, so that appending takes amortized constant time. */
function grown(file: Uint8Array, length: number): Uint8Array {
  if (length <= file.length) return file;
  if (length <= file.buffer.byteLength) return new Uint8Array(file.buffer, 0, length);

  const larger = new Uint8Array(new ArrayBuffer(2 * length), 0, length);
  larger.set(file);
  return larger;
}

/** A `SnapshotStore` over `MemorySnapshots`. */
class MemorySnapshotStore implements SnapshotStore {
  private readonly disk: MemoryDisk;
  private readonly flushed: () => Promise<unknown>;

  constructor(disk: MemoryDisk, flushed: () => Promise<unknown>) {
    this.disk = disk;
    this.flushed = flushed;
  }

  async create(name: string): Promise<SnapshotWriter> {
    const { disk, flushed } = this;
    disk.snapshots.begin(name);
    let bytes = 0;
    return {
      get bytes() {
        return bytes;
      },
      async write(chunk) {
        disk.snapshots.write(name, chunk);
        bytes += chunk.length;
      },
      async finish() {
        // A failed disk starts no flush, so the snapshot would never become durable.
        if (disk.status().state === 'failed') throw new WalError('log-failed', 'the memory disk has failed');
        const info = disk.snapshots.finish(name);
        await flushed();
        return info;
      },
      async abort() {
        disk.snapshots.abort(name);
      },
    };
  }

  async *read(name: string, options: ReadSnapshotOptions = {}): AsyncGenerator<Uint8Array> {
    const { from = 0 } = resolveOptions(
      'snapshots.read',
      options,
      { from: true },
      { suggestions: { offset: 'from', start: 'from' } },
    );

    // The stream reads a copy, so that later changes under this name don't affect it.
    const snapshots = this.disk.snapshots.clone();
    for (let at = from; ; at += SNAPSHOT_BLOCK_BYTES) {
      const chunk = snapshots.read(name, at);
      if (chunk.length === 0) return;
      yield chunk;
      if (chunk.length < SNAPSHOT_BLOCK_BYTES) return;
    }
  }

  async list(): Promise<SnapshotInfo[]> {
    return this.disk.snapshots.list();
  }

  async remove(name: string): Promise<void> {
    this.disk.snapshots.remove(name);
  }
}
