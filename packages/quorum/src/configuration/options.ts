import type { OptionNames } from '@dsys/codec';
import { checkInteger } from '@dsys/codec/schema';
import { MAX_COPIES, MAX_SIBLINGS, MAX_VALUE_BYTES } from '../codec/limits.ts';
import { checkOptions } from './option-names.ts';

/** Settings of one node. */
export interface QuorumOptions {
  /**
   * Generation number of this node's storage. The store detects a replaced disk by itself, so you must increase this
   * number only before the first epoch, which needs every member to have started. It also accepts the loss if
   * more than half of the disks are replaced at once.
   *
   * @defaultValue 1
   */
  readonly incarnation?: number;
  /**
   * Random ID to give the disk if it is empty, below 2^48. With 0, the ID is derived from `incarnation`, which must then
   * increase with every replaced disk.
   *
   * @defaultValue a random number for a `QuorumNode`, and 0 for the protocol without I/O
   */
  readonly diskId?: number;
  /**
   * Seed of this node's random choices. Use a different seed on each node.
   *
   * @defaultValue 0
   */
  readonly seed?: number;
  /**
   * Timeout for each phase of a request, in milliseconds. After half of it, the coordinator resends to replicas that
   * have not responded, and a sloppy write also goes to fallback nodes.
   *
   * @defaultValue 2,000
   */
  readonly requestTimeoutMs?: number;
  /**
   * Interval between anti-entropy rounds, in milliseconds. Each round covers one peer.
   *
   * @defaultValue 5,000
   */
  readonly antiEntropyIntervalMs?: number;
  /**
   * Interval between hinted-handoff attempts, in milliseconds.
   *
   * @defaultValue 2,000
   */
  readonly handoffIntervalMs?: number;
  /**
   * Interval between tombstone collections, in milliseconds.
   *
   * @defaultValue 60,000
   */
  readonly tombstoneGcIntervalMs?: number;
  /**
   * Maximum size of a value, and of all siblings of a key after a write, in bytes. At most 16 MiB.
   * If you lower it, a `QuorumNode` still reads, replicates and removes the larger values that are already stored.
   *
   * @defaultValue 256 KiB, or less if the limits of the transport or storage require it
   */
  readonly maxValueBytes?: number;
  /**
   * Maximum number of siblings of a key after a write. At most 128.
   *
   * @defaultValue 16
   */
  readonly maxSiblings?: number;
  /**
   * Maximum number of hints that this node holds for other replicas.
   *
   * @defaultValue 100,000
   */
  readonly maxHints?: number;
  /**
   * Quota for the estimated JavaScript heap that keys and hints need, in bytes. The estimate of about 1 kB per key
   * includes a restart. The bytes of values are outside the heap.
   * `health()` warns at 80 % of it. At 100 % the node refuses new keys and values, but still accepts deletes.
   *
   * @defaultValue half of the heap limit for a `QuorumNode`, and unlimited for the protocol without I/O
   */
  readonly quotaBytes?: number;
  /**
   * Log compaction starts when the log exceeds twice the live data plus this many bytes.
   *
   * @defaultValue 4 MiB
   */
  readonly compactAfterBytes?: number;
}

/** All options of `QuorumOptions`. */
export const QUORUM_OPTION_NAMES: OptionNames<QuorumOptions> = {
  incarnation: true,
  diskId: true,
  quotaBytes: true,
  seed: true,
  requestTimeoutMs: true,
  antiEntropyIntervalMs: true,
  handoffIntervalMs: true,
  tombstoneGcIntervalMs: true,
  maxValueBytes: true,
  maxSiblings: true,
  maxHints: true,
  compactAfterBytes: true,
};

/** A node's settings, with defaults applied. */
export type Settings = Required<QuorumOptions>;

/** One day, so that sums of times stay far below 2^53. */
const MAX_MS = 86_400_000;

const DEFAULTS: Settings = {
  incarnation: 1,
  diskId: 0,
  quotaBytes: Number.MAX_SAFE_INTEGER,
  seed: 0,
  requestTimeoutMs: 2_000,
  antiEntropyIntervalMs: 5_000,
  handoffIntervalMs: 2_000,
  tombstoneGcIntervalMs: 60_000,
  maxValueBytes: 256 << 10,
  maxSiblings: 16,
  maxHints: 100_000,
  compactAfterBytes: 4 << 20,
};

const RANGES: Readonly<Record<keyof Settings, readonly [least: number, most: number]>> = {
  incarnation: [1, Number.MAX_SAFE_INTEGER],
  diskId: [0, 2 ** 48 - 1],
  quotaBytes: [1, Number.MAX_SAFE_INTEGER],
  seed: [0, Number.MAX_SAFE_INTEGER],
  requestTimeoutMs: [2, MAX_MS],
  antiEntropyIntervalMs: [1, MAX_MS],
  handoffIntervalMs: [1, MAX_MS],
  tombstoneGcIntervalMs: [1, MAX_MS],
  maxValueBytes: [0, MAX_VALUE_BYTES],
  maxSiblings: [1, MAX_SIBLINGS / MAX_COPIES],
  maxHints: [0, 10_000_000],
  compactAfterBytes: [0, Number.MAX_SAFE_INTEGER],
};

/** Validates the settings and applies the defaults. Throws a `RangeError` or `TypeError` that names the option. */
export const withDefaults = (options: QuorumOptions): Settings =>
  settingsOf(checkOptions('quorum', options, QUORUM_OPTION_NAMES));

/** Like `withDefaults`, for options whose names are already checked. Ignores other properties. */
export function settingsOf(given: QuorumOptions): Settings {
  const all = { ...DEFAULTS };
  for (const name of Object.keys(DEFAULTS) as (keyof Settings)[]) {
    const value = given[name];
    if (value !== undefined) all[name] = checkInteger(name, value, ...RANGES[name]);
  }
  return all;
}
