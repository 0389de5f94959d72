import { BrandedError, checkBytes, mustBe, wrongType } from '@dsys/codec';
import type { Position } from './storage.ts';

/**
 * Error codes of {@link WalError}. They are stable.
 */
export type WalErrorCode =
  /** The disk is full. Compact the log or free disk space, then retry. */
  | 'log-full'
  /** A write or fsync failed, and the log is unusable. Reopen it to find out which records are on disk. */
  | 'log-failed'
  /** The log was closed before the operation ended. Await your writes before `close()`, or open the log again. */
  | 'log-closed'
  /**
   * Durable data is corrupted, so the node may have lost records that it acknowledged. Bring it up to date from its
   * peers before it votes, or restore a backup. {@link DamagedLog} identifies the lost records.
   */
  | 'log-damaged'
  /** The log is already open, in this process or another. Close it there, or give each node its own directory. */
  | 'log-in-use'
  /** The directory contains something other than a log. Correct the path, or use an empty directory for a new log. */
  | 'log-other-kind'
  /** The log was written by a newer release. Upgrade to open it. */
  | 'log-newer-version'
  /**
   * The directory has no log, and the call may not create one. Check the path and its volume, or change the `create`
   * option for a new node.
   */
  | 'log-missing'
  /**
   * The `create` option requires a new log, but the directory already has one. Open the existing log, or use an empty
   * directory.
   */
  | 'log-exists'
  /** No finished snapshot has this name. List the stored snapshots, and use one of their names. */
  | 'snapshot-missing'
  /** A snapshot with this name already exists. Choose another name, or remove the old snapshot first. */
  | 'snapshot-exists'
  /** A finished snapshot is corrupted. Write a new one if the state is still in memory, or else replace the disk. */
  | 'snapshot-damaged'
  /**
   * Writing a snapshot failed. The partial snapshot was removed, and the log is still usable. Check the disk, and write
   * the snapshot again with a new writer.
   */
  | 'snapshot-failed';

/**
 * A failed log or snapshot operation. Invalid arguments cause a `RangeError` or `TypeError` instead.
 *
 * @example
 * ```ts
 * import type { Storage, WalError } from '@dsys/wal';
 *
 * declare const log: Storage;
 * await log.append([Uint8Array.of(1)]).catch((error: WalError) => {
 *   if (error.code !== 'log-full') throw error;
 *   console.log('The disk is full. Compact the log and retry.');
 * });
 * ```
 */
export class WalError extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/wal WalError';
  override readonly name: string = 'WalError';
  /** The reason for the failure. */
  readonly code: WalErrorCode;

  constructor(code: WalErrorCode, message: string, options?: { readonly cause?: unknown }) {
    super(message, options);
    this.code = code;
  }
}

/** A corrupted region of a log. */
export interface Damage {
  /** Name of the segment file, or `null` for storage without files. */
  readonly segment: string | null;
  /** Offset of the first corrupted byte in that file. */
  readonly offset: number;
  /** Offset after the last corrupted byte. */
  readonly endOffset: number;
  /** Position of the first lost record. */
  readonly first: Position;
  /** Position of the last lost record. It is `first − 1` if the corruption lies between two records. */
  readonly last: Position;
  /** The `upTo` argument with which `compact` discards all corrupted data. */
  readonly resumeAt: Position;
  /** Human-readable explanation. */
  readonly reason: string;
}

/**
 * Thrown when durable records are corrupted. `load` yields the intact records before them first. `inspectLog` and
 * `MemoryDisk.inspect` also return the records after them.
 *
 * The node may have lost data that it has acknowledged to its peers, so it must not vote until they have brought it up
 * to date.
 *
 * @example
 * ```ts
 * import { DamagedLog, type Storage } from '@dsys/wal';
 *
 * declare const log: Storage;
 * try {
 *   for await (const { position } of log.load()) console.log(position);
 * } catch (error) {
 *   if (!(error instanceof DamagedLog)) throw error;
 *   console.log(`Records ${error.first} to ${error.last} are lost.`);
 * }
 * ```
 */
export class DamagedLog extends WalError implements Damage {
  protected static override readonly errorBrand: string = '@dsys/wal DamagedLog';
  override readonly name: string = 'DamagedLog';
  readonly segment: string | null;
  readonly offset: number;
  readonly endOffset: number;
  readonly first: Position;
  readonly last: Position;
  readonly resumeAt: Position;
  readonly reason: string;

  constructor(damage: Damage) {
    const { segment, offset, endOffset, first, last, resumeAt, reason } = damage;
    const where = segment === null ? '' : ` in ${segment}, bytes ${offset}..${endOffset - 1}`;
    const what = last < first ? `between records ${first - 1} and ${first}` : `records ${first}..${last} are lost`;
    super(
      'log-damaged',
      `damaged log${where}: ${what} (${reason}). Bring the node up to date from its peers, then compact(${resumeAt}, …)`,
    );
    this.segment = segment;
    this.offset = offset;
    this.endOffset = endOffset;
    this.first = first;
    this.last = last;
    this.resumeAt = resumeAt;
    this.reason = reason;
  }
}

/** Fields of the `RangeError` for a record or an append that exceeds the size limit. */
export interface RecordTooLarge {
  /**
   * A record, or all records of one append, exceed the limit in the message. Split the data into smaller records or
   * several appends.
   */
  readonly code: 'record-too-large';
  /** `record` if one record is too large, or `records` if the whole append is. */
  readonly option: string;
}

/**
 * Creates an error such as `record must be at most 1048576 bytes, got 1048577`. It has a dedicated code because it
 * depends on the data and is not a programming error.
 */
export function recordTooLarge(
  option: 'record' | 'records',
  range: string,
  byteCount: number,
): RangeError & RecordTooLarge {
  const error = new RangeError(mustBe(option, range, byteCount));
  return Object.assign(error, { code: 'record-too-large' as const, option });
}

/** Throws unless `records` is an array of byte arrays. Without this check, a string would be stored as zeros. */
export function checkRecords(option: string, records: readonly Uint8Array[]): void {
  if (!Array.isArray(records)) throw wrongType(option, 'an array of Uint8Arrays', records);
  for (const record of records as readonly Uint8Array[]) checkBytes('record', record);
}
