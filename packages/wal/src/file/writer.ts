/**
 * Group commit: many `append` calls share one flush. Each call is a batch, which passes through these states:
 *
 *     submit ─► waiting ───────► gathered ─────► in flight ─────► resolved
 *               no segment       encoded in      being written    durable
 *               is ready yet     the tail
 *
 * Batches are never reordered. A batch skips the first state if a segment is ready.
 */
import { isError } from '@dsys/codec';
import { checkRecords, recordTooLarge, WalError } from '../errors.ts';
import { bytesOnDisk } from '../format/record.ts';
import type { Appended, Position } from '../storage.ts';
import { isDiskFull } from './filesystem.ts';
import type { FileLogParts } from './log.ts';
import type { LogSegments } from './segments.ts';
import { eraseFlush, type Flush } from './tail.ts';

const DISK_FULL_RETRY_MS = 1000;

/** The records of one call. */
interface Batch {
  readonly records: readonly Uint8Array[];
  readonly essential: boolean;
  /** The bytes that must be free for the batch. */
  readonly bytes: number;
  readonly resolve: (appended: Appended) => void;
  readonly reject: (error: unknown) => void;
  appended: Appended;
}

/** The flush in progress. */
interface InFlight {
  readonly flush: Flush;
  /** The durable frontier at the start of the flush, as recorded in its mark. */
  readonly frontier: Position;
  readonly batches: readonly Batch[];
  readonly since: number;
}

/** The writer's view of the log's compactions. */
interface Compactions {
  areInProgress(): boolean;
  /** Called after each flush. */
  onFlushed(): void;
}

/** Makes records durable, in the order in which they were submitted. */
export class LogWriter {
  private readonly parts: FileLogParts;
  private readonly segments: LogSegments;
  private readonly compactions: Compactions;
  durable: Position;
  /** The highest frontier recorded in a mark on disk. */
  recorded: Position;
  failure: WalError | null = null;
  /** A closed log writes only its pending records and its last marks. */
  isClosed = false;
  /** Whether the last records were rejected because the disk was full, and no space has been found since. */
  refuses = false;
  flushes = 0;
  private isAbandoned = false;
  /** Batches that are waiting for a segment, and all batches after them. */
  private waiting: Batch[] = [];
  /** Batches that are encoded for the next flush. */
  private gathered: Batch[] = [];
  private inFlight: InFlight | null = null;
  private isScheduled = false;
  private isProviding = false;
  /** Whether the latest `provide` prepared only the reserve, because the log was almost empty. */
  private hasDeferredSpare = false;
  /**
   * Whether a flush has run out of space. Until that is resolved, no records are encoded and no segments are prepared,
   * because both need space.
   */
  private isShort = false;
  /** Whether rolling back that flush has also run out of space. */
  private isStuck = false;
  private cancelIdle: (() => void) | null = null;
  /** When the last flush ended. */
  private idleSince = 0;
  private idleWaiters: (() => void)[] = [];

  constructor(parts: FileLogParts, segments: LogSegments, compactions: Compactions) {
    const { survey, tail } = parts;
    this.parts = parts;
    this.segments = segments;
    this.compactions = compactions;
    this.durable = tail.nextPosition - 1;
    this.recorded = survey?.end.frontier ?? 0;
  }

  get pendingRecords(): number {
    const waiting = this.waiting.reduce((sum, { records }) => sum + records.length, 0);
    return this.parts.tail.nextPosition - 1 - this.durable + waiting;
  }

  /** Elapsed time of the flush in progress. */
  get flushingMs(): number {
    return this.inFlight === null ? 0 : this.parts.machine.now() - this.inFlight.since;
  }

  /**
   * Resolves when the records are durable. An empty list writes only a mark. `reservedBytes` is the number of bytes
   * that must be free after the records.
   */
  submit(records: readonly Uint8Array[], essential: boolean, reservedBytes = 0): Promise<Appended> {
    if (this.isAbandoned) throw closed();
    if (this.isStuck) return Promise.reject(full());
    const bytes = this.measure(records) + reservedBytes;
    return new Promise((resolve, reject) => {
      const batch: Batch = { records, essential, bytes, resolve, reject, appended: { first: 0, last: -1 } };
      if (!this.isShort && this.waiting.length === 0 && this.place(batch)) return;
      // The batch has to wait, so copy its records: the caller may modify them after this returns.
      // A Buffer's `slice` would not copy.
      this.waiting.push({ ...batch, records: records.map((record) => new Uint8Array(record)) });
      this.provide();
    });
  }

  private measure(records: readonly Uint8Array[]): number {
    const { maxRecordBytes, maxAppendBytes } = this.parts.settings;
    checkRecords('records', records);
    let bytes = 0;
    let total = 0;
    for (const { length } of records) {
      bytes += bytesOnDisk(length);
      total += length + 32;
      if (length > maxRecordBytes) throw recordTooLarge('record', `at most ${maxRecordBytes} bytes`, length);
    }

    if (total > maxAppendBytes && records.length > 0) {
      throw recordTooLarge('records', `at most ${maxAppendBytes} bytes together`, total);
    }
    return bytes;
  }

  /** Encodes a batch if there is space. A non-essential batch must leave one segment in reserve. */
  private place(batch: Batch): boolean {
    const { tail, pool } = this.parts;
    const needsNext = !tail.fits(batch.bytes);
    if (needsNext && !pool.hasNext) return false;

    const left = pool.ready - (needsNext ? 1 : 0);
    if (!batch.essential && left < 1) return false;

    const first = tail.nextPosition;
    const hasEnteredSegment = this.segments.place(batch.records);
    if (hasEnteredSegment || (this.hasDeferredSpare && !this.isAlmostEmpty)) this.provide();
    batch.appended = { first, last: tail.nextPosition - 1 };
    this.gathered.push(batch);
    if (!batch.essential) this.refuses = false;
    this.schedule();
    return true;
  }

  /** Prepares segments, then encodes the batches that are waiting for them. */
  provide(): void {
    if (this.isProviding || this.isShort || this.failure !== null) return;

    this.isProviding = true;
    this.hasDeferredSpare = this.isAlmostEmpty && this.waiting.length === 0;
    this.parts.pool.provide(this.hasDeferredSpare ? 1 : undefined).then(
      () => {
        this.isProviding = false;
        this.placeWaiting();
      },
      (error: unknown) => {
        this.isProviding = false;
        this.fail(error);
      },
    );
  }

  /** Such a log needs no third segment for a while, and filling one with zeros would slow down its first flushes. */
  private get isAlmostEmpty(): boolean {
    const { segment, offset } = this.parts.tail.end;
    return segment?.number === 1 && offset < this.parts.manifest.segmentBytes / 16;
  }

  private placeWaiting(): void {
    const { pool } = this.parts;
    if (this.isShort) return;
    if (!pool.isFull) this.refuses = false;
    while (this.waiting.length > 0 && this.place(this.waiting[0]!)) this.waiting = this.waiting.slice(1);
    if (this.waiting.length === 0) return;
    if (!pool.isFull) return this.provide();
    // Reject the later batches too, because no record may become durable before an earlier one.
    this.refuse([]);
  }

  /** Rejects these batches and all waiting ones with `log-full`. */
  private refuse(batches: readonly Batch[]): void {
    const refused = [...batches, ...this.waiting];
    this.waiting = [];
    this.refuses = true;
    for (const { reject } of refused) reject(full());
  }

  /** Schedules a flush in a microtask, so that batches submitted together share it. Only one flush runs at a time. */
  private schedule(): void {
    if (this.isScheduled || this.inFlight !== null) return;
    this.isScheduled = true;
    // Jest's fake timers replace `queueMicrotask`, but they cannot hold back a promise.
    void Promise.resolve().then(() => {
      this.isScheduled = false;
      if (this.inFlight === null) this.issue();
    });
  }

  private issue(): void {
    const { tail, machine } = this.parts;
    if (!tail.isGathering || this.failure !== null || this.isAbandoned) return;
    const frontier = this.durable;
    const flush = tail.seal({ frontier, start: this.segments.start });
    const batches = this.gathered;
    this.gathered = [];
    this.inFlight = { flush, frontier, batches, since: machine.now() };
    tail.write(flush, this.written);
  }

  private readonly written = (error: Error | null): void => {
    if (!isDiskFull(error) || this.isAbandoned) {
      this.ended(error);
    } else {
      this.handleDiskFull(this.inFlight!).catch(this.ended);
    }
  };

  private readonly ended = (error: Error | null): void => {
    const finished = this.inFlight!;
    if (error !== null) this.fail(error);
    this.inFlight = null;
    this.isShort = false;
    if (error === null) this.completed(finished);
    if (this.waiting.length > 0) this.provide();
    if (this.idleWaiters.length > 0) for (const resolve of this.idleWaiters.splice(0)) resolve();
  };

  /**
   * Handles `ENOSPC` during a flush, which copy-on-write file systems (btrfs, ZFS) can return even in a preallocated
   * segment. For essential records, it deletes a spare and repeats the whole flush. Otherwise it rolls the flush back
   * and rejects it, so that none of its records appears after a restart.
   */
  private async handleDiskFull({ flush, batches }: InFlight): Promise<void> {
    const { tail, pool } = this.parts;
    this.isShort = true;
    await pool.atRest();

    const isNeeded = flush.records > 0 || this.compactions.areInProgress() || this.flushes === 0; // otherwise the flush is only the mark of an idle log
    if (isNeeded && batches.every(({ essential }) => essential) && (await pool.giveUp())) {
      tail.write(flush, this.written);
      return;
    }

    const wasOnDisk = await this.eraseFlushWithRetry(flush);
    await this.segments.rollBack(flush, wasOnDisk);
    this.isShort = false;
    this.inFlight = null;
    this.refuse([...batches, ...this.gathered.splice(0)]);
    for (const resolve of this.idleWaiters.splice(0)) resolve();
  }

  /**
   * Erases the flush from disk, waiting for free space if necessary. Its callers can be rejected only after that. Later
   * records are rejected immediately.
   */
  private async eraseFlushWithRetry(flush: Flush): Promise<boolean> {
    const { machine, pool } = this.parts;
    for (;;) {
      try {
        const wasOnDisk = await pool.makingRoom(() => eraseFlush(flush));
        this.isStuck = false;
        return wasOnDisk;
      } catch (error) {
        if (!isDiskFull(error) || this.isClosed) throw error;
        this.isStuck = true;
        this.refuse([]);
        await new Promise<void>((resolve) => machine.after(DISK_FULL_RETRY_MS, resolve));
      }
    }
  }

  private completed({ flush, frontier, batches }: InFlight): void {
    const { machine, settings } = this.parts;
    this.durable = Math.max(this.durable, flush.last);
    this.recorded = Math.max(this.recorded, frontier);
    this.flushes++;
    this.compactions.onFlushed();
    for (const { file } of this.segments.completedBy(flush)) file.close().catch((error: unknown) => this.fail(error));
    this.issue();
    for (const { resolve, appended } of batches) resolve(appended);
    if (this.inFlight !== null || this.recorded === this.durable || this.isClosed) return;

    this.idleSince = machine.now();
    if (this.cancelIdle === null) this.markWhenIdle(settings.idleMs);
  }

  /**
   * Writes a mark that records the frontier once the log is idle. A flush does not reset the timer; the timer re-arms
   * itself for the remaining time instead. A new timer per flush cost 3 % of a busy node's time (measured).
   */
  private markWhenIdle(afterMs: number): void {
    const { tail, machine, settings } = this.parts;
    this.cancelIdle = machine.after(afterMs, () => {
      this.cancelIdle = null;
      const isQuiet = this.inFlight === null && !tail.isGathering && this.recorded < this.durable;
      if (!isQuiet || !tail.fits(0) || this.failure !== null || this.isClosed) return;
      const leftMs = this.idleSince + settings.idleMs - machine.now();
      if (leftMs > 0) {
        this.markWhenIdle(leftMs);
      } else {
        this.submit([], true).catch(() => undefined);
      }
    });
  }

  /** Puts the log into the failed state. A failed write is never retried. */
  fail(error: unknown): WalError {
    const message = isError(error) ? error.message : String(error);
    const what = isDiskFull(error) ? 'the disk ran out of space in a preallocated segment' : message;
    this.failure ??= new WalError(
      'log-failed',
      `the log has failed: ${what}. Reopen it to recover the durable records`,
      {
        cause: error,
      },
    );

    this.rejectAll(this.failure);
    return this.failure;
  }

  private rejectAll(error: WalError): void {
    const rejected = [...(this.inFlight?.batches ?? []), ...this.gathered, ...this.waiting];
    this.gathered = [];
    this.waiting = [];
    for (const { reject } of rejected) reject(error);
    for (const resolve of this.idleWaiters.splice(0)) resolve();
  }

  /** Waits until all pending records are durable and a mark has recorded that. */
  async settle(): Promise<void> {
    const { tail } = this.parts;
    const isSettled = this.recorded === tail.nextPosition - 1 && this.waiting.length === 0;
    if (this.failure !== null || this.isAbandoned || isSettled) return;
    await this.submit([], true).catch(() => undefined); // Flushes the pending records.
    if (this.failure === null && this.recorded < this.durable && tail.fits(0)) {
      await this.submit([], true).catch(() => undefined); // Records the new frontier.
    }
  }

  /** Rejects all pending records, and writes nothing more. */
  abandon(): void {
    this.isClosed = true;
    this.isAbandoned = true;
    this.rejectAll(closed());
  }

  /** Resolves when no flush is in progress. */
  async atRest(): Promise<void> {
    this.cancelIdle?.();
    while (this.inFlight !== null) await new Promise<void>((resolve) => this.idleWaiters.push(resolve));
  }
}

function full(): WalError {
  return new WalError('log-full', 'the disk is full; compact the log or free disk space');
}

export function closed(): WalError {
  return new WalError('log-closed', 'the log is closed');
}
