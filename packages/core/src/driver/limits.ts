import { outOfRange } from '@dsys/codec';
import type { Transport } from '@dsys/transport';
import type { ExecutorLimits } from '../host.js';
import { warnOfUnknownOptions } from '../options-or-index.js';

/** Limits of a node's memory and patience. */
export interface DriverLimits extends ExecutorLimits {
  /**
   * Largest command of `propose`, in bytes; at most the largest record of the storage, and the largest frame of the
   * transport. Default 1 MiB, or half of either where that is less: protocols put something round it. A record that is
   * too large ends the node. A frame that is too large is never sent, and may hold back the frames behind it.
   */
  readonly commandBytes?: number;
  /** Most refs that wait for their answer, and bytes of their commands; beyond, `propose` and `ask` are `busy`. Defaults 65,536 and 64 MiB. */
  readonly outstanding?: number;
  readonly outstandingBytes?: number;
  /** How far the state machine may fall behind, in entries and bytes, before `propose` is `busy`. Defaults 65,536 and 64 MiB. */
  readonly lagEntries?: number;
  readonly lagBytes?: number;
  /**
   * Most frames, and bytes of them, that wait to be verified and stepped. Frames beyond that are dropped and counted,
   * except one that is alone. A peer gets at most as much as is still free, so a single peer can fill half. Defaults
   * 65,536 and 64 MiB.
   */
  readonly inboxFrames?: number;
  readonly inboxBytes?: number;
  /** A flush that takes this long makes the node not ready. Default 1,000. */
  readonly slowFlushMs?: number;
  /** A flush that takes this long makes it not live: the disk hangs. Default 30,000. */
  readonly hungFlushMs?: number;
  /** How many of the last inputs an error carries, at most 65,536. Default 64. */
  readonly lastInputs?: number;
}

/** The same, checked and complete. */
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
  slowFlushMs: 1000,
  hungFlushMs: 30_000,
  lastInputs: 64,
};

/** The storage's limits. */
interface StorageLimits {
  readonly maxRecordBytes: number;
  readonly maxAppendBytes: number;
}

/** Fills in the defaults. Throws `RangeError` naming the limit. */
export function checkedLimits(
  limits: DriverLimits,
  storage: StorageLimits,
  { maxFrameBytes }: Pick<Transport, 'maxFrameBytes'>,
): CheckedLimits {
  warnOfUnknownOptions('limits', limits, {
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
    slowFlushMs: true,
    hungFlushMs: true,
    lastInputs: true,
  });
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
    if (!Number.isSafeInteger(value) || value < 1 || value > max)
      throw outOfRange(`limits.${name}`, `an integer 1..${max}`, value);
    checked[name] = value;
  }
  return checked;
}
