import { outOfRange, resolveOptions } from '@dsys/codec';
import type { Transport } from '@dsys/transport';
import type { ExecutorLimits } from '../../executor/host.ts';

/** Limits on a node's memory use and flush duration. All are positive integers. */
export interface DriverLimits extends ExecutorLimits {
  /**
   * Maximum size of a command, in bytes. It cannot exceed the storage's record limit or the transport's frame limit.
   * Leave space for the protocol's headers: an oversized record stops the node, and an oversized frame is never sent
   * and may block the frames after it.
   *
   * @defaultValue 1 MiB, or half of the record or frame limit if that is less
   */
  readonly commandBytes?: number;
  /**
   * Maximum number of pending requests. At this limit, `propose` and `ask` return `busy`.
   *
   * @defaultValue 65,536
   */
  readonly outstanding?: number;
  /**
   * Maximum total size of pending requests, in bytes. At this limit, `propose` and `ask` return `busy`.
   *
   * @defaultValue 64 MiB
   */
  readonly outstandingBytes?: number;
  /**
   * Maximum number of unapplied entries. Above it, `propose` returns `busy`.
   *
   * @defaultValue 65,536
   */
  readonly lagEntries?: number;
  /**
   * Maximum total size of unapplied entries, in bytes. Above it, `propose` returns `busy`.
   *
   * @defaultValue 64 MiB
   */
  readonly lagBytes?: number;
  /**
   * Maximum number of incoming frames that are waiting to be verified or stepped. Further frames are dropped and
   * counted. A peer may queue only as much as remains free, so a single peer can fill half.
   *
   * @defaultValue 65,536
   */
  readonly inboxFrames?: number;
  /**
   * Maximum total size of waiting incoming frames, in bytes. A single frame may exceed it if no other is waiting.
   *
   * @defaultValue 64 MiB
   */
  readonly inboxBytes?: number;
  /**
   * Average duration of recent flushes at which the node's health has a `disk-slow` warning, in milliseconds.
   *
   * @defaultValue 200
   */
  readonly warnFlushMs?: number;
  /**
   * Flush duration at which the node reports that it is not ready, in milliseconds.
   *
   * @defaultValue 1,000
   */
  readonly slowFlushMs?: number;
  /**
   * Flush duration at which the disk counts as hung and the node reports that it is not live, in milliseconds.
   *
   * @defaultValue 30,000
   */
  readonly hungFlushMs?: number;
  /**
   * Number of recent inputs that a {@link NodeFailed} error contains, at most 65,536.
   *
   * @defaultValue 64
   */
  readonly lastInputs?: number;
}

/** Validated limits, with all defaults filled in. */
export type CheckedLimits = Required<DriverLimits>;

const DEFAULTS: CheckedLimits = {
  flushBytes: 4 << 20,
  applyEntries: 1024,
  applyBytes: 1 << 20,
  commandBytes: 1 << 20,
  outstanding: 65_536,
  outstandingBytes: 64 << 20,
  lagEntries: 65_536,
  lagBytes: 64 << 20,
  inboxFrames: 65_536,
  inboxBytes: 64 << 20,
  warnFlushMs: 200,
  slowFlushMs: 1000,
  hungFlushMs: 30_000,
  lastInputs: 64,
};

/** The storage's limits. */
interface StorageLimits {
  readonly maxRecordBytes: number;
  readonly maxAppendBytes: number;
}

/** Throws `RangeError` for an unknown limit. */
export function checkLimitNames(limits: DriverLimits): void {
  resolveOptions('limits', limits, {
    flushBytes: true,
    applyEntries: true,
    applyBytes: true,
    commandBytes: true,
    outstanding: true,
    outstandingBytes: true,
    lagEntries: true,
    lagBytes: true,
    inboxFrames: true,
    inboxBytes: true,
    warnFlushMs: true,
    slowFlushMs: true,
    hungFlushMs: true,
    lastInputs: true,
  });
}

/** Fills in the defaults. Throws `RangeError` naming the limit. */
export function checkedLimits(
  limits: DriverLimits,
  storage: StorageLimits,
  { maxFrameBytes }: Pick<Transport, 'maxFrameBytes'>,
): CheckedLimits {
  checkLimitNames(limits);

  const largestCommand = Math.min(storage.maxRecordBytes, maxFrameBytes);
  const checked: Record<keyof CheckedLimits, number> = {
    ...DEFAULTS,
    flushBytes: Math.min(DEFAULTS.flushBytes, storage.maxAppendBytes),
    commandBytes: Math.min(DEFAULTS.commandBytes, Math.ceil(largestCommand / 2)),
  };
  const largest: Partial<Record<keyof CheckedLimits, number>> = {
    flushBytes: storage.maxAppendBytes,
    commandBytes: largestCommand,
    lastInputs: 65_536,
  };

  for (const name of Object.keys(DEFAULTS) as (keyof CheckedLimits)[]) {
    const value = limits[name];
    if (value === undefined) continue;
    const max = largest[name] ?? Number.MAX_SAFE_INTEGER;
    if (!Number.isSafeInteger(value) || value < 1 || value > max) {
      throw outOfRange(`limits.${name}`, `an integer 1..${max}`, value);
    }
    checked[name] = value;
  }

  return checked;
}
