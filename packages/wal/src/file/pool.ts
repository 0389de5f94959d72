/**
 * Preallocates and recycles segment files. A flush that grows a file also waits for the file system's journal (1.4
 * times slower with one record per flush, measured), so files are zero-filled in advance and reused after compaction:
 *
 *     zeros written and synced ──► spare ──► header written, renamed: the next segment ──► in use ──► freed: spare again
 *
 * The pool keeps two segments ready. The last one is reserved for essential records, so that a term and a vote can be
 * stored on a full disk.
 *
 * btrfs and ZFS are copy-on-write, so even an overwrite needs free space. On those file systems, a spare provides space
 * only when it is deleted, so `makingRoom` deletes spares one at a time.
 */
import { join } from 'node:path';
import { BLOCK_BYTES, encodeSegmentHeader, RECORDS_OFFSET, type Seed, segmentSeed } from '../format/segment.ts';
import type { SegmentFile } from '../format/walk.ts';
import { type DiskFile, type FileSystem, isDiskFull, removeIfExists, SYNC_BYTES } from './filesystem.ts';
import { LOCK_RESERVE, segmentName } from './folder.ts';

/** A segment that can be written to. */
export interface OpenSegment extends SegmentFile {
  readonly file: DiskFile;
  readonly seed: Seed;
}

export interface PoolOptions {
  readonly files: FileSystem;
  readonly folder: string;
  readonly logId: Uint8Array;
  readonly segmentBytes: number;
  /** Maximum number of freed files kept for reuse. Further files are deleted. */
  readonly maxSpares: number;
  /** The number of the next segment. */
  readonly nextNumber: number;
  readonly spares: readonly string[];
}

const READY = 2;
const LOCK_RESERVE_BYTES = 512 * 1024;

export class SegmentPool {
  private readonly options: PoolOptions;
  private next: OpenSegment | null = null;
  private spares: string[];
  /** Freed segments that must not be overwritten yet, because a crash could undo their rename. */
  private freed: string[] = [];
  private nextNumber: number;
  private spareCount: number;
  private work: Promise<void> | null = null;
  /** Whether a spare is being made the next segment. */
  private isActivating = false;
  private hasLockReserve = false;
  /** Whether the last attempt to prepare a segment failed because the disk was full. */
  isFull = false;

  constructor(options: PoolOptions) {
    this.options = options;
    this.spares = [...options.spares];
    this.nextNumber = options.nextNumber;
    this.spareCount = Math.max(0, ...this.spares.map((name) => Number(/\d+/.exec(name)![0]))) + 1;
  }

  /** Segments that are ready to be used, the next one included. */
  get ready(): number {
    return this.spares.length + (this.next === null ? 0 : 1) + (this.isActivating ? 1 : 0);
  }

  /** Whether `take` would return a segment now. */
  get hasNext(): boolean {
    return this.next !== null;
  }

  /** Returns the next segment for the log. Call `provide` soon after. */
  take(): OpenSegment | null {
    const { next } = this;
    this.next = null;
    return next;
  }

  /** Prepares segments until `wanted` are ready or the disk is full. Any other error is fatal. */
  provide(wanted: number = READY): Promise<void> {
    this.work ??= this.makeReady(wanted).finally(() => {
      this.work = null;
    });
    return this.work;
  }

  /** Returns a segment to the pool. It can be reused after `settleFreed`. */
  async free({ name }: SegmentFile): Promise<void> {
    const { files, folder, maxSpares } = this.options;
    if (this.spares.length + this.freed.length >= maxSpares) return removeIfExists(files, join(folder, name));
    const spare = `spare-${this.spareCount++}.wal`;
    await files.rename(join(folder, name), join(folder, spare));
    this.freed.push(spare);
  }

  /**
   * Frees the segments after the end of the log, given in ascending order. The last goes first, and each step is
   * durable, so that a crash leaves no gap in the numbers. Recovery takes such a gap for a deleted segment.
   */
  async freeFromEnd(segments: readonly SegmentFile[]): Promise<void> {
    for (const segment of segments.toReversed()) {
      await this.free(segment);
      await this.settleFreed();
    }
  }

  /** Makes the new names of the freed segments durable, so that they can be used again. */
  async settleFreed(): Promise<void> {
    const { freed } = this;
    this.freed = [];
    await this.options.files.syncFolder(this.options.folder);
    this.spares.push(...freed);
  }

  /** Runs `work`. While it fails because the disk is full, deletes a spare and retries. */
  async makingRoom<T>(work: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await work();
      } catch (error) {
        if (!isDiskFull(error) || !(await this.giveUp())) throw error;
      }
    }
  }

  /** Deletes one ready segment to free its space. Returns `false` if there is none. */
  async giveUp(): Promise<boolean> {
    const { files, folder } = this.options;
    let name = this.spares.pop();
    if (name === undefined && this.next !== null) {
      const { next } = this;
      this.next = null;
      this.nextNumber = next.number;
      await next.file.close();
      name = next.name;
    }

    if (name === undefined) return false;

    await files.remove(join(folder, name));
    await files.syncFolder(folder);
    return true;
  }

  /** Resolves when no segment is being made ready. */
  async atRest(): Promise<void> {
    await this.work?.catch(() => undefined);
  }

  /**
   * Returns segments that have no acknowledged records to the pool. Numbering resumes at the first of these segments.
   */
  async takeBack(segments: readonly OpenSegment[]): Promise<void> {
    if (segments.length === 0) return;
    const { next } = this;
    this.next = null;
    const unused = next === null ? segments : [...segments, next];
    for (const { file } of unused) await file.close();
    await this.freeFromEnd(unused);
    this.nextNumber = Math.min(...segments.map(({ number }) => number));
  }

  async close(): Promise<void> {
    await this.atRest();
    await this.next?.file.close();
    this.next = null;
  }

  private async makeReady(wanted: number): Promise<void> {
    for (;;) {
      if (this.next === null && this.spares.length > 0) {
        this.isActivating = true;
        const isDone = await this.activate(this.spares.shift()!).finally(() => (this.isActivating = false));
        if (!isDone) return;
      } else if (this.ready >= wanted) {
        break;
      } else if (!(await this.preallocate())) {
        return;
      }
    }

    this.isFull = false;
    await this.reserveSpaceForLock();
  }

  /**
   * Reserves space for the next lock in a placeholder file. XFS cannot create any file on a full disk (freeing 256 KiB
   * was enough, measured).
   */
  private async reserveSpaceForLock(): Promise<void> {
    if (this.hasLockReserve) return;

    this.hasLockReserve = true;
    const { files, folder, segmentBytes } = this.options;
    if ((await files.list(folder)).includes(LOCK_RESERVE)) return;

    try {
      const file = await files.open(join(folder, LOCK_RESERVE), 'create');
      try {
        await file.write(new Uint8Array(Math.min(LOCK_RESERVE_BYTES, segmentBytes)), 0);
      } finally {
        await file.close();
      }
    } catch (error) {
      if (!isDiskFull(error)) throw error;
    }
  }

  /**
   * Turns a spare into the next segment by writing its header and then renaming it. Returns `false` if the disk is
   * full.
   */
  private async activate(spare: string): Promise<boolean> {
    const { files, folder, logId, segmentBytes } = this.options;
    const path = join(folder, spare);
    const file = await files.open(path, 'write');
    if ((await file.size()) !== segmentBytes) {
      await file.close();
      await files.remove(path); // the file has the wrong size; another will be made
      return true;
    }

    const number = this.nextNumber;
    const head = new Uint8Array(RECORDS_OFFSET + BLOCK_BYTES); // the header, and zeros where the first record will be
    head.set(encodeSegmentHeader({ logId, number, segmentBytes }));

    try {
      await this.makingRoom(() => durably(file, head, 0));
      await files.rename(path, join(folder, segmentName(number)));
    } catch (error) {
      await file.close();
      if (!isDiskFull(error)) throw error;
      this.spares.unshift(spare);
      this.isFull = true;
      return false;
    }

    await files.syncFolder(folder);
    this.nextNumber++;
    this.next = { name: segmentName(number), number, file, seed: segmentSeed(logId, number) };
    return true;
  }

  private async preallocate(): Promise<boolean> {
    const { files, folder, segmentBytes } = this.options;
    const name = `spare-${this.spareCount++}`;
    const draft = join(folder, `${name}.tmp`);
    try {
      const file = await files.open(draft, 'create');
      try {
        const zeros = new Uint8Array(Math.min(SYNC_BYTES, segmentBytes));
        for (let at = 0; at < segmentBytes; at += zeros.length) {
          await file.write(zeros.subarray(0, Math.min(zeros.length, segmentBytes - at)), at);
          await file.sync();
        }
      } finally {
        await file.close();
      }

      await files.rename(draft, join(folder, `${name}.wal`));
      await files.syncFolder(folder);
    } catch (error) {
      if (!isDiskFull(error)) throw error;
      await removeIfExists(files, draft);
      this.isFull = true;
      return false;
    }

    this.spares.push(`${name}.wal`);
    return true;
  }
}

/** `writeDurably` as a promise. */
export function durably(file: DiskFile, bytes: Uint8Array, position: number): Promise<void> {
  return new Promise((resolve, reject) => {
    file.writeDurably(bytes, position, (error) => (error === null ? resolve() : reject(error)));
  });
}
