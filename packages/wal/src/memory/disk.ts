import { integerWithin, outOfRange, resolveOptions } from '@dsys/codec';
/**
 * A simulated disk for tests and simulations. The caller drives each step.
 *
 *     append ─► staged ── flush() ─► in flight ── flushed() ─► durable
 *                  └─ crash: lost       └─ crash: the first `survivors` records survive
 *
 * A real disk may persist the sectors of a flush in any order, but recovery truncates the log at the first gap. One
 * number is therefore enough to describe the effect of a crash on a flush.
 */
import { checkRecords, DamagedLog, recordTooLarge, WalError } from '../errors.ts';
import type { Appended, AppendOptions, Position, StorageStatus, StoredRecord, TornTail } from '../storage.ts';
import { MemorySnapshots } from './snapshots.ts';

/** Limits of a `MemoryDisk`. */
export interface MemoryDiskOptions {
  /**
   * Maximum record size in bytes.
   *
   * @defaultValue 4 MiB
   */
  readonly maxRecordBytes?: number;
  /**
   * Maximum size of one append in bytes, counting 32 extra bytes per record.
   *
   * @defaultValue 16 MiB minus 8 KiB
   */
  readonly maxAppendBytes?: number;
}

/** The part of the flush in flight that survives a crash. */
export interface CrashOptions {
  /**
   * Number of in-flight records that reach the disk, counted from the first. At most `inFlight`.
   *
   * @defaultValue 0
   */
  readonly survivors?: number;
  /**
   * Whether the snapshots of the in-flight flush survive.
   *
   * @defaultValue `false`
   */
  readonly snapshotsSurvive?: boolean;
}

export const checkCrashOptions = (options: CrashOptions): CrashOptions =>
  resolveOptions('crash', options, { survivors: true, snapshotsSurvive: true });

interface PendingCompaction {
  readonly upTo: Position;
  readonly carriedTo: Position;
}

const SMALL_BYTES = 1_024;
let shared: Uint8Array<ArrayBuffer> = new Uint8Array(0);
let sharedEnd = 0;

/** Copies a record. Small records share a buffer, because allocating an `ArrayBuffer` takes half a microsecond. */
function copyOf(bytes: Uint8Array): Uint8Array {
  if (bytes.length > SMALL_BYTES) return new Uint8Array(bytes);
  if (sharedEnd + bytes.length > shared.length) {
    shared = new Uint8Array(16 * SMALL_BYTES);
    sharedEnd = 0;
  }
  const copy = shared.subarray(sharedEnd, sharedEnd + bytes.length);
  sharedEnd += bytes.length;
  copy.set(bytes);
  return copy;
}

/**
 * A synchronous simulated disk with fault injection: crashes, corruption, I/O errors and a full disk. Durable records
 * survive `close`, `crash` and `open`. Use {@link openMemory} to access it as a {@link Storage}.
 *
 * @example
 * ```ts
 * import { MemoryDisk } from '@dsys/wal';
 *
 * const disk = new MemoryDisk();
 * disk.open();
 * disk.append([Uint8Array.of(1), Uint8Array.of(2)]);
 * disk.flush();
 * disk.crash({ survivors: 1 }); // A torn write: only the first record reaches the disk.
 * disk.open();
 * console.log(disk.load().records.length); // → 1
 * ```
 */
export class MemoryDisk {
  /** Maximum record size in bytes. */
  readonly maxRecordBytes: number;
  /** Maximum size of one append in bytes, counting 32 extra bytes per record. */
  readonly maxAppendBytes: number;
  /** The snapshots. A completed snapshot becomes durable with the next flush. */
  snapshots: MemorySnapshots = new MemorySnapshots();
  /**
   * The contents of each `SideFile`. They survive a crash.
   *
   * @internal
   */
  sideFiles: Map<string, Uint8Array> | null = null;
  /** Clones share this array. Only the clone whose `end` is the array's length may push; any other copies it first. */
  private records: StoredRecord[] = [];
  private begin = 0;
  private end = 0;
  /** Position of the record at `begin`, or of the next record if the log is empty. */
  private start: Position = 1;
  private durable: Position = 0;
  private recorded: Position = 0;
  /** Last position of the flush in flight. Equals `durable` if no flush is in flight. */
  private issued: Position = 0;
  private compactions: readonly PendingCompaction[] = [];
  /** Positions of corrupted records, in ascending order. */
  private corrupted: readonly Position[] = [];
  private state: StorageStatus['state'] = 'closed';
  private boots = 0;
  private isFull = false;
  private willFail = false;
  private flushing = false;
  private flushes = 0;
  private torn: TornTail | null = null;
  private damaged: DamagedLog | null = null;
  private failed: WalError | null = null;

  constructor(options: MemoryDiskOptions = {}) {
    const { maxRecordBytes = 4 << 20, maxAppendBytes = 16 * 1024 * 1024 - 8192 } = resolveOptions(
      'MemoryDisk',
      options,
      { maxRecordBytes: true, maxAppendBytes: true },
    );
    this.maxRecordBytes = integerWithin('maxRecordBytes', maxRecordBytes, 1, 1 << 30);
    this.maxAppendBytes = integerWithin('maxAppendBytes', maxAppendBytes, 32, 1 << 30);
  }

  /** Number of times that the disk has been opened. */
  get boot(): number {
    return this.boots;
  }

  private get next(): Position {
    return this.start + (this.end - this.begin);
  }

  /**
   * Opens the log and runs crash recovery: increments the boot count, and truncates the log at the first corrupted
   * record above the recorded frontier.
   */
  open(): void {
    if (this.state !== 'closed') throw new WalError('log-in-use', 'this memory disk is already open');

    const unrecorded = this.corrupted.find((position) => position > this.recorded);
    if (unrecorded !== undefined) {
      this.cut(unrecorded);
      this.torn = { position: unrecorded, segment: null, offset: 0 };
    }

    this.boots++;
    this.flushes = 0;
    this.failed = null;
    this.state = 'open';
    this.damaged = null;
    this.firstDamage();
  }

  /**
   * Returns the records that `Storage.load` would yield, and the error that it would then throw. The bytes are not
   * copied.
   */
  load(): { readonly records: StoredRecord[]; readonly damage: DamagedLog | null } {
    const damage = this.firstDamage();
    const to = damage === null ? this.durable : damage.first - 1;
    return { records: this.records.slice(this.begin, this.begin + Math.max(0, to - this.start + 1)), damage };
  }

  /** Returns every intact durable record, including records after a corrupted one. */
  inspect(): StoredRecord[] {
    const durable = this.records.slice(this.begin, this.begin + (this.durable - this.start + 1));
    return durable.filter(({ position }) => !this.corrupted.includes(position));
  }

  /**
   * Copies records and stages them for the next flush.
   *
   * @throws WalError with the code `log-full`, `log-failed`, `log-damaged` or `log-closed`.
   */
  append(records: readonly Uint8Array[], options: AppendOptions = {}): Appended {
    const { essential = false } = resolveOptions('append', options, { essential: true });
    this.requireState('open');
    this.checkSizes(records);
    if (this.isFull && !essential) {
      throw new WalError('log-full', 'the memory disk is full; compact the log or call setFull(false)');
    }
    return this.stage(records);
  }

  /** Stages the `carry` records. The records before `upTo` are deleted when `carry` is durable. */
  compact(upTo: Position, carry: readonly Uint8Array[]): Appended {
    if (this.damaged === null) {
      this.requireState('open');
    } else {
      this.requireState('damaged');
    }

    integerWithin('upTo', upTo, 1, this.next);
    if (this.damaged !== null && upTo !== this.damaged.resumeAt) {
      throw outOfRange('upTo', `${this.damaged.resumeAt} (resumeAt), because the log is damaged`, upTo);
    }

    this.checkSizes(carry);
    const carried = this.stage(carry);
    this.compactions = [...this.compactions, { upTo, carriedTo: carried.last }];
    return carried;
  }

  /**
   * Starts a flush of all staged records. Returns `false` if nothing is staged, the disk has failed, or a flush is
   * already in flight.
   */
  flush(): boolean {
    if (this.flushing || this.failed !== null) return false;
    const nothing = this.issued === this.next - 1 && this.compactions.length === 0 && !this.snapshots.hasStaged;
    if (nothing) return false;
    this.flushing = true;
    this.issued = this.next - 1;
    this.snapshots.issue();
    return true;
  }

  /** Completes the flush in flight, and returns the durable frontier. Throws `log-failed` after `failNextFlush`. */
  flushed(): Position {
    if (!this.flushing) throw outOfRange('flushed', 'called while a flush is in flight', 'none');

    this.flushing = false;
    if (this.willFail) throw this.fail();

    this.recorded = this.durable; // A flush stores the frontier as of its start.
    this.durable = this.issued;
    this.flushes++;
    this.snapshots.complete();
    if (this.compactions.length === 0) return this.durable;

    for (const { upTo, carriedTo } of this.compactions) if (carriedTo <= this.durable) this.drop(upTo);
    this.compactions = this.compactions.filter(({ carriedTo }) => carriedTo > this.durable);
    return this.durable;
  }

  /** Records the frontier, as a log does when it has been idle for a moment. */
  settle(): void {
    if (this.state === 'open' && !this.flushing) this.recorded = this.durable;
  }

  /** Closes the log cleanly. Flush any staged records first, or they are lost. */
  close(): void {
    this.settle();
    this.crash();
  }

  /** Simulates a power failure or a killed process. */
  crash(options: CrashOptions = {}): void {
    const { survivors = 0, snapshotsSurvive = false } = checkCrashOptions(options);
    const inFlight = this.issued - this.durable;
    integerWithin('survivors', survivors, 0, inFlight);
    if (survivors > 0) this.recorded = this.durable;

    const last = this.durable + survivors;
    this.torn = inFlight > survivors ? { position: last + 1, segment: null, offset: 0 } : null;
    this.cut(last + 1);
    this.snapshots.crash(snapshotsSurvive);
    this.compactions = [];
    this.flushing = false;
    this.willFail = false;
    this.state = 'closed';
  }

  /** Whether a flush is in flight. */
  get isFlushing(): boolean {
    return this.flushing;
  }

  /** Number of records in the in-flight flush, which is the maximum `survivors` of `crash`. */
  get inFlight(): number {
    return this.issued - this.durable;
  }

  /**
   * Corrupts a durable record. Above the recorded frontier, this looks like a torn write and is truncated by the next
   * `open`.
   */
  damage(position: Position): void {
    integerWithin('position', position, this.start, this.durable);
    this.corrupted = [...new Set([...this.corrupted, position])].sort((a, b) => a - b);
  }

  /** Sets whether the disk is full. A full disk accepts only essential records. */
  setFull(full: boolean): void {
    this.isFull = full;
  }

  /** Makes the next flush fail, and the log with it. */
  failNextFlush(): void {
    this.willFail = true;
  }

  /**
   * Returns an independent disk in the same state. Record bytes are shared, so the cost does not depend on the size of
   * the log.
   */
  clone(): MemoryDisk {
    // Copy the fields one by one: model checking clones hundreds of thousands of disks, and `Object.assign` is six
    // times slower.
    const copy = new MemoryDisk({ maxRecordBytes: this.maxRecordBytes, maxAppendBytes: this.maxAppendBytes });
    copy.snapshots = this.snapshots.clone();
    copy.sideFiles = this.sideFiles && new Map(Array.from(this.sideFiles, ([name, bytes]) => [name, bytes.slice()]));
    copy.records = this.records;
    copy.begin = this.begin;
    copy.end = this.end;
    copy.start = this.start;
    copy.durable = this.durable;
    copy.recorded = this.recorded;
    copy.issued = this.issued;
    copy.compactions = this.compactions;
    copy.corrupted = this.corrupted;
    copy.state = this.state;
    copy.boots = this.boots;
    copy.isFull = this.isFull;
    copy.willFail = this.willFail;
    copy.flushing = this.flushing;
    copy.flushes = this.flushes;
    copy.torn = this.torn;
    copy.damaged = this.damaged;
    copy.failed = this.failed;
    return copy;
  }

  /** Returns the status, like `Storage.status`. Segment counts, sizes and durations are always 0. */
  status(): StorageStatus {
    return {
      state: this.state,
      full: this.isFull,
      firstPosition: this.start,
      nextPosition: this.next,
      durablePosition: this.durable,
      recordedPosition: this.recorded,
      pendingRecords: this.next - 1 - this.durable,
      flushingMs: 0,
      flushes: this.flushes,
      segments: 0,
      spareSegments: 0,
      bytes: 0,
      tornTail: this.torn,
      damage: this.damaged,
      failure: this.failed,
    };
  }

  private stage(records: readonly Uint8Array[]): Appended {
    const first = this.next;
    if (this.end !== this.records.length) {
      this.records = this.records.slice(this.begin, this.end);
      this.end -= this.begin;
      this.begin = 0;
    }

    for (const bytes of records) {
      this.records.push({ position: this.next, bytes: copyOf(bytes) });
      this.end++;
    }
    return { first, last: first + records.length - 1 };
  }

  /** Truncates the log at `from`. */
  private cut(from: Position): void {
    this.end = this.begin + Math.max(0, from - this.start);
    this.durable = Math.min(this.next - 1, Math.max(this.durable, from - 1));
    this.issued = this.durable;
    this.recorded = Math.min(this.recorded, this.durable);
    this.corrupted = this.corrupted.filter((position) => position < from);
  }

  /** Deletes the records before `upTo`. */
  private drop(upTo: Position): void {
    if (upTo <= this.start) return;

    this.begin += upTo - this.start;
    this.start = upTo;
    this.corrupted = this.corrupted.filter((position) => position >= upTo);

    if (this.damaged !== null) {
      this.damaged = null;
      this.state = 'open';
    }

    // Shrink the array early, while the deleted records are still in the young generation, where they are cheap to
    // collect.
    if (this.begin > 64 && this.begin > this.end - this.begin) {
      this.records = this.records.slice(this.begin, this.end);
      this.end -= this.begin;
      this.begin = 0;
    }
  }

  private firstDamage(): DamagedLog | null {
    const [first] = this.corrupted;
    if (this.damaged !== null || first === undefined) return this.damaged;
    let last = first;
    while (this.corrupted.includes(last + 1)) last++;
    const place = { segment: null, offset: 0, endOffset: 0 };
    this.damaged = new DamagedLog({ ...place, first, last, resumeAt: this.next, reason: 'the record rotted' });
    this.state = 'damaged';
    return this.damaged;
  }

  private fail(): WalError {
    this.failed = new WalError('log-failed', 'the flush failed: reopen the log to recover the durable records');
    this.state = 'failed';
    return this.failed;
  }

  private requireState(wanted: StorageStatus['state']): void {
    if (this.failed !== null) throw this.failed;
    if (this.state === wanted) return;
    if (this.state === 'closed') throw new WalError('log-closed', 'the log is closed');
    throw this.damaged ?? new WalError('log-closed', `the log is ${this.state}`);
  }

  private checkSizes(records: readonly Uint8Array[]): void {
    checkRecords('records', records);
    let total = 0;
    for (const { length } of records) {
      total += length + 32;
      if (length > this.maxRecordBytes) throw recordTooLarge('record', `at most ${this.maxRecordBytes} bytes`, length);
    }
    if (total > this.maxAppendBytes) {
      throw recordTooLarge('records', `at most ${this.maxAppendBytes} bytes together`, total);
    }
  }
}
