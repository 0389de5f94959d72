import { outOfRange, resolveOptions } from '@dsys/codec';
import { DamagedLog, integerWithin } from '../errors.js';
import { MARK_BYTES } from '../format/record.js';
import type { SegmentFile } from '../format/walk.js';
import type { SnapshotStore } from '../snapshot.js';
import type {
  Appended,
  AppendOptions,
  CloseOptions,
  Position,
  Storage,
  StorageStatus,
  StoredRecord,
  TornTail,
} from '../storage.js';
import { errorCode } from './filesystem.js';
import { readRecords } from './load.js';
import type { Site } from './open.js';
import type { SegmentPool } from './pool.js';
import type { Survey } from './scan.js';
import { LogSegments } from './segments.js';
import type { FileSnapshots } from './snapshots.js';
import type { LogTail } from './tail.js';
import { closed, LogWriter } from './writer.js';

export interface FileLogParts extends Site {
  readonly pool: SegmentPool;
  readonly tail: LogTail;
  /** `null` for a new log. */
  readonly survey: Survey | null;
  readonly snapshots: FileSnapshots;
  /** Segments of a damaged log that hold no record. They are freed together with the damage. */
  readonly strays?: readonly SegmentFile[];
}

/**
 * A log in files. `openLog` makes it. Its calls are those of `Storage`. `LogWriter` makes records durable and
 * `LogSegments` keeps track of their files; this class reads, compacts, handles damage, and closes.
 */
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
  /** How many compactions are under way, and when the last of them has ended. */
  private compactions = 0;
  private compaction: Promise<void> = Promise.resolve();
  /** The disk was full when a compaction wanted to record its end: segments are freed after the next flush. */
  private owesFreeing = false;
  /** The compaction that leaves the damage behind is under way. */
  private isHealing = false;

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
      areUnderWay: () => this.compactions > 0,
      onFlushed: () => this.freeOwed(),
    });
  }

  /**
   * Writes the mark of this boot. `openLog` calls it.
   *
   * @internal
   */
  async begin(): Promise<void> {
    await this.writer.submit([], true);
    this.writer.provide();
  }

  async *load(): AsyncGenerator<StoredRecord> {
    this.refuseWhenClosed();
    const { machine, folder, manifest } = this.parts;
    const upTo = this.writer.durable;
    this.segments.readers++;
    try {
      const segments = this.segments.used.map((segment) => ({ ...segment }));
      const fault = yield* readRecords(machine.files, folder, manifest, segments, {
        start: this.segments.start,
        upTo: this.damage === null ? upTo : this.damage.first - 1,
      });
      if (fault !== null && this.damage === null)
        this.damage = new DamagedLog({ ...fault, resumeAt: this.parts.tail.nextPosition });
      if (this.damage !== null) throw this.damage;
    } finally {
      this.segments.readers--;
    }
  }

  async append(records: readonly Uint8Array[], options: AppendOptions = {}): Promise<Appended> {
    const { essential = false } = resolveOptions('append', options, { essential: true });
    this.refuseWhenClosed();
    if (this.writer.failure !== null) throw this.writer.failure;
    if (this.damage !== null) throw this.damage;
    const appended = this.writer.submit(records, essential);
    if (this.compactions === 0) return await appended; // A promise that is returned as it is waits for two microtasks more.
    // The records are durable before the earlier compaction has ended, but the caller is answered behind it.
    const before = this.compaction;
    const answer = await appended;
    await before;
    return answer;
  }

  async compact(upTo: Position, carry: readonly Uint8Array[]): Promise<Appended> {
    this.refuseWhenClosed();
    if (this.writer.failure !== null) throw this.writer.failure;
    // This compaction waits for the one that leaves the damage behind. After that the log is sound.
    if (this.isHealing) return this.compaction.then(() => this.compact(upTo, carry));
    const { tail } = this.parts;
    const { damage } = this;
    integerWithin('upTo', upTo, 1, tail.nextPosition);
    if (damage !== null) {
      if (upTo !== damage.resumeAt) throw outOfRange('upTo', `${damage.resumeAt}, to leave the damage behind`, upTo);
      tail.leaveSegment();
    }
    // The carried records are submitted within this call, so that records of a later `append` lie behind them.
    const carried = this.writer.submit(carry, true, upTo > this.segments.start ? MARK_BYTES : 0);
    this.isHealing = damage !== null;
    const before = this.compaction;
    this.compactions++;
    const done = this.letGoBefore(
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
    const { manifest, pool, survey, tail } = this.parts;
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
    if (abandon && !this.writer.isClosed) {
      this.writer.abandon();
      this.closing ??= Promise.resolve();
      // An abandoned disk may fail here as well, and no caller waits for the error.
      this.letGo().catch(() => undefined);
    }
    this.closing ??= this.closeTidily();
    return abandon ? Promise.resolve() : this.closing;
  }

  /** As `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private async closeTidily(): Promise<void> {
    this.writer.isClosed = true;
    await this.compaction;
    if (this.damage === null) await this.writer.settle();
    await this.letGo();
  }

  /** Closes the files and gives the lock back, once no write is under way. */
  private async letGo(): Promise<void> {
    const { lock, snapshots } = this.parts;
    await this.writer.atRest();
    await this.compaction; // or it would rename segments that the next owner has in use
    await snapshots.end();
    try {
      await this.segments.close();
    } finally {
      await lock.release();
    }
  }

  /** The second half of a compaction, once the carried records are durable and the compaction before it has ended. */
  private async letGoBefore(upTo: Position, carried: Promise<Appended>): Promise<Appended> {
    try {
      const appended = await carried;
      // Only now are the records before `upTo` no longer needed, so only now may a mark say so.
      if (upTo > this.segments.start) {
        this.segments.start = upTo;
        await this.writer.submit([], true).catch((error: unknown) => {
          // The carried records are in the log, so the compaction can't be refused any more. The next flush writes the
          // mark, and then frees.
          if (errorCode(error) !== 'log-full') throw error;
          this.owesFreeing = true;
        });
      }
      if (this.isHealing) this.damage = null;
      if (!this.owesFreeing) await this.freeSegments();
      return appended;
    } finally {
      this.compactions--;
      this.isHealing = false;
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
   * Frees the segments that a compaction on a full disk had to leave. The flush that has just ended has recorded that
   * compaction.
   */
  private freeOwed(): void {
    if (!this.owesFreeing) return;
    this.owesFreeing = false;
    this.compaction = this.compaction.then(() => this.freeSegments()).catch(() => undefined);
  }

  private refuseWhenClosed(): void {
    if (this.writer.isClosed) throw closed();
  }
}

function tornTailOf({ end, segments }: Survey): TornTail | null {
  const last = segments.at(-1);
  return end.torn && last !== undefined ? { position: end.nextPosition, segment: last.name, offset: end.offset } : null;
}
