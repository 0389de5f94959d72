import { join } from 'node:path';
import { integerWithin, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { DamagedLog } from '../errors.ts';
import { MARK_BYTES } from '../format/record.ts';
import type { SegmentFile } from '../format/walk.ts';
import type { SideFile } from '../side-file.ts';
import type { SnapshotStore } from '../snapshot.ts';
import type {
  Appended,
  AppendOptions,
  CloseOptions,
  Position,
  Storage,
  StorageStatus,
  StoredRecord,
  TornTail,
} from '../storage.ts';
import { errorCode } from './filesystem.ts';
import { ioThreads } from './io-scheduler.ts';
import { readRecords } from './load.ts';
import type { Site } from './open.ts';
import type { SegmentPool } from './pool.ts';
import type { Survey } from './scan.ts';
import { LogSegments } from './segments.ts';
import { sideFileAt } from './side-file.ts';
import type { FileSnapshots } from './snapshots.ts';
import type { LogTail } from './tail.ts';
import { closed, LogWriter } from './writer.ts';

export interface FileLogParts extends Site {
  readonly pool: SegmentPool;
  readonly tail: LogTail;
  /** `null` for a new log. */
  readonly survey: Survey | null;
  readonly snapshots: FileSnapshots;
  /** Segments of a corrupted log that contain no valid record. They are freed with the corrupted data. */
  readonly strays?: readonly SegmentFile[];
}

/** A file-based {@link Storage}, created by {@link openLog}. */
export class FileLog implements Storage {
  readonly maxRecordBytes: number;
  readonly maxAppendBytes: number;
  readonly boot: number;
  readonly snapshots: SnapshotStore;
  private readonly parts: FileLogParts;
  private readonly segments: LogSegments;
  private readonly writer: LogWriter;
  private damage: DamagedLog | null;
  private closing: Promise<void> | null = null;
  /** Number of compactions in progress, and a promise for the end of the last one. */
  private compactions = 0;
  private compaction: Promise<void> = Promise.resolve();
  /** Set if the disk was too full to record a compaction. Its segments are then freed after the next flush. */
  private hasDeferredFree = false;
  /** Whether the compaction that discards corrupted data is in progress. */
  private isRepairing = false;

  /** Use `openLog`. */
  constructor(parts: FileLogParts) {
    const { settings, survey, tail, snapshots } = parts;
    this.parts = parts;
    this.maxRecordBytes = settings.maxRecordBytes;
    this.maxAppendBytes = settings.maxAppendBytes;
    this.boot = tail.boot;
    this.snapshots = snapshots;
    this.damage = survey?.damage ?? null;
    this.segments = new LogSegments(parts);
    this.writer = new LogWriter(parts, this.segments, {
      areInProgress: () => this.compactions > 0,
      onFlushed: () => this.freeDeferred(),
    });
    if (parts.lock.shared !== undefined) parts.lock.shared.lease.onLost = (error) => this.writer.fail(error);
  }

  /**
   * Writes a mark (a metadata record) that makes the new boot count durable. `openLog` calls it.
   *
   * @internal
   */
  async begin(): Promise<void> {
    await this.writer.submit([], true);
    this.writer.provide();
  }

  /**
   * Starts to monitor the directory. `openLog` calls it last.
   *
   * @internal
   */
  startGuard(): void {
    const { guard, snapshots, tail } = this.parts;
    guard.directory.onPresent = async () => {
      if (await snapshots.directory.check()) guard.directory.notify();
    };
    guard.start({
      currentSegment: () => tail.end.segment,
      hasPendingRecords: () => this.writer.pendingRecords > 0 || this.compactions > 0,
    });
  }

  onDirectoryChange(listener: () => void): () => void {
    if (typeof listener !== 'function') throw wrongType('listener', 'a function', listener);
    const { listeners } = this.parts.guard.directory;
    listeners.add(listener);
    return () => void listeners.delete(listener);
  }

  /** @internal */
  sideFile(name: string): SideFile {
    return sideFileAt(join(this.parts.folder, name), ioThreads);
  }

  async *load(): AsyncGenerator<StoredRecord> {
    this.throwIfClosed();
    const { machine, folder, manifest } = this.parts;
    const upTo = this.writer.durable;
    this.segments.readers++;

    try {
      const segments = this.segments.used.map((segment) => ({ ...segment }));
      const fault = yield* readRecords(machine.files, folder, manifest, segments, {
        start: this.segments.start,
        upTo: this.damage === null ? upTo : this.damage.first - 1,
      });
      if (fault !== null && this.damage === null) {
        this.damage = new DamagedLog({ ...fault, resumeAt: this.parts.tail.nextPosition });
      }
      if (this.damage !== null) throw this.damage;
    } finally {
      this.segments.readers--;
    }
  }

  async append(records: readonly Uint8Array[], options: AppendOptions = {}): Promise<Appended> {
    const { essential = false } = resolveOptions('append', options, { essential: true });
    this.throwIfClosed();
    if (this.writer.failure !== null) throw this.writer.failure;
    if (this.damage !== null) throw this.damage;

    const appended = this.writer.submit(records, essential);
    if (this.compactions === 0) return await appended; // `return await` saves two microtasks.

    // To preserve call order, resolve only after the earlier compaction, even if the records are durable sooner.
    const before = this.compaction;
    const answer = await appended;
    await before;
    return answer;
  }

  async compact(upTo: Position, carry: readonly Uint8Array[]): Promise<Appended> {
    this.throwIfClosed();
    if (this.writer.failure !== null) throw this.writer.failure;

    // Wait for the compaction that repairs the log.
    if (this.isRepairing) return this.compaction.then(() => this.compact(upTo, carry));

    const { tail } = this.parts;
    const { damage } = this;
    integerWithin('upTo', upTo, 1, tail.nextPosition);

    if (damage !== null) {
      if (upTo !== damage.resumeAt) {
        throw outOfRange('upTo', `${damage.resumeAt} (resumeAt), because the log is damaged`, upTo);
      }
      tail.leaveSegment();
    }

    // Submit the carried records synchronously, so that they precede the records of any later `append`.
    const carried = this.writer.submit(carry, true, upTo > this.segments.start ? MARK_BYTES : 0);
    this.isRepairing = damage !== null;
    const before = this.compaction;
    this.compactions++;

    const done = this.truncatePrefix(
      upTo,
      carried.finally(() => before),
    );
    this.compaction = done.then(
      () => undefined,
      () => undefined,
    );
    return done;
  }

  status(): StorageStatus {
    const { damage, segments, writer } = this;
    const { folder, guard, lock, machine, manifest, pool, survey, tail } = this.parts;
    const { losses } = this.parts.snapshots.directory;
    const ready = pool.ready;
    const count = segments.used.length;
    return {
      state: writer.isClosed ? 'closed' : writer.failure !== null ? 'failed' : damage !== null ? 'damaged' : 'open',
      full: writer.refuses,
      firstPosition: segments.start,
      nextPosition: tail.nextPosition,
      durablePosition: writer.durable,
      recordedPosition: writer.recorded,
      pendingRecords: writer.pendingRecords,
      flushingMs: writer.flushingMs,
      ...(machine.files.sharesThreadPool === true && { sharesThreadPool: true }),
      ...(lock.shared !== undefined && { sharedVolume: lock.shared.volume }),
      ...(guard.directory.isMissing && { missingDirectory: folder }),
      ...(losses > 0 && { snapshotLosses: losses }),
      ...(guard.isOutOfDescriptors && { outOfDescriptors: true }),
      flushes: writer.flushes,
      segments: count,
      spareSegments: ready,
      bytes: (count + ready) * manifest.segmentBytes,
      tornTail: survey === null ? null : tornTailOf(survey),
      damage,
      failure: writer.failure,
    };
  }

  close(options: CloseOptions = {}): Promise<void> {
    const { abandon = false } = resolveOptions(
      'close',
      options,
      { abandon: true },
      { suggestions: { force: 'abandon' } },
    );

    this.parts.guard.stop();
    if (abandon && !this.writer.isClosed) {
      this.writer.abandon();
      this.closing ??= Promise.resolve();
      // Ignore errors: the disk may be failing, and with `abandon` no caller waits for the result.
      const released = this.releaseFiles().catch(() => undefined);
      this.parts.lock.expectRelease?.(released);
    }

    this.closing ??= this.closeCleanly();
    return abandon ? Promise.resolve() : this.closing;
  }

  /** Calls `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private async closeCleanly(): Promise<void> {
    this.writer.isClosed = true;
    if (this.parts.guard.directory.isMissing) this.writer.abandon();
    await this.compaction;
    if (this.damage === null) await this.writer.settle();
    await this.releaseFiles();
  }

  /** Waits for pending writes, then closes the files and releases the lock. */
  private async releaseFiles(): Promise<void> {
    const { lock, snapshots } = this.parts;
    await this.writer.atRest();
    await this.compaction; // A running compaction could rename the next owner's segments.
    await snapshots.end();
    try {
      await this.segments.close();
    } finally {
      await lock.release();
    }
  }

  /** Deletes the records before `upTo` once the `carry` records are durable. Runs after the previous compaction. */
  private async truncatePrefix(upTo: Position, carried: Promise<Appended>): Promise<Appended> {
    try {
      const appended = await carried;
      // A mark may advance `start` only after the carried records are durable.
      if (upTo > this.segments.start) {
        this.segments.start = upTo;
        await this.writer.submit([], true).catch((error: unknown) => {
          // The carried records are already in the log, so the compaction cannot be rejected. The next flush writes the
          // mark and frees the segments.
          if (errorCode(error) !== 'log-full') throw error;
          this.hasDeferredFree = true;
        });
      }

      if (this.isRepairing) this.damage = null;
      if (!this.hasDeferredFree) await this.freeSegments();
      return appended;
    } finally {
      this.compactions--;
      this.isRepairing = false;
    }
  }

  private async freeSegments(): Promise<void> {
    try {
      await this.segments.free();
    } catch (error) {
      throw this.writer.fail(error);
    }
    this.writer.provide();
  }

  /**
   * Frees the segments that a compaction on a full disk could not free. The flush that just completed has recorded that
   * compaction.
   */
  private freeDeferred(): void {
    if (!this.hasDeferredFree) return;
    this.hasDeferredFree = false;
    this.compaction = this.compaction.then(() => this.freeSegments()).catch(() => undefined);
  }

  private throwIfClosed(): void {
    if (this.writer.isClosed) throw closed();
  }
}

function tornTailOf({ end, segments }: Survey): TornTail | null {
  const last = segments.at(-1);
  return end.torn && last !== undefined ? { position: end.nextPosition, segment: last.name, offset: end.offset } : null;
}
