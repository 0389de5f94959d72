import { type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { electionRangeOf, MAX_GROWN_CHUNK_BYTES, READ_OVERLAP_MS } from '@dsys/core';
import { DEFAULT_SNAPSHOT_AFTER_ENTRIES } from '@dsys/core/snapshots';
import { checkNestedNames, integer, RANGE_NAMES } from '../option-checks.ts';
import { MAX_ENTRY_BYTES, MAX_SLOTS } from './codec/limits.ts';
import { MAX_INCARNATION } from './membership/disk-generation.ts';

/** Per-node settings of Multi-Paxos. */
export interface MultiPaxosOptions {
  /**
   * Generation number of this node's storage. Increase it when you replace the disk. The node votes again once a
   * membership change lists the new incarnation.
   *
   * @defaultValue 1
   */
  readonly incarnation?: number;
  /**
   * Seed of this node's random delays. Use a different seed on each node.
   *
   * @defaultValue 0
   */
  readonly seed?: number;
  /**
   * Range of the randomized election timeout in milliseconds. A node campaigns after this long without a message from a
   * leader. A number `n` stands for `{ min: n, max: 2 * n }`.
   *
   * @defaultValue `{ min: 300, max: 600 }`
   */
  readonly electionTimeoutMs?: number | { readonly min: number; readonly max: number };
  /**
   * Heartbeat interval in milliseconds. Must be less than half of `electionTimeoutMs.min`.
   *
   * @defaultValue 60
   */
  readonly heartbeatMs?: number;
  /**
   * Delay in ms before an idle leader sends a heartbeat early to announce a commit. Under load, the next entries are sent
   * sooner and carry the index, so no message is added. A value of `heartbeatMs` or more disables it.
   *
   * @defaultValue 2
   */
  readonly commitAnnounceMs?: number;
  /**
   * Maximum entry bytes per `accept` message or page of a promise. A single entry may exceed it.
   *
   * @defaultValue 128 KiB
   */
  readonly appendBytes?: number;
  /**
   * Maximum entry bytes in flight per follower.
   *
   * @defaultValue 4 MiB
   */
  readonly windowBytes?: number;
  /**
   * Maximum bytes that are proposed but not chosen. Further proposals return `busy`.
   *
   * @defaultValue 32 MiB
   */
  readonly maxUnchosenBytes?: number;
  /**
   * Maximum size of a command in bytes, up to 16 MiB. `MultiPaxosNode` lowers it to fit the transport's frames and the
   * storage's records.
   *
   * @defaultValue 1 MiB
   */
  readonly commandBytes?: number;
  /**
   * Log growth in bytes that triggers a snapshot. `null` disables automatic snapshots.
   *
   * @defaultValue 64 MiB
   */
  readonly snapshotAfterBytes?: number | null;
  /**
   * Number of new entries that triggers a snapshot, even below `snapshotAfterBytes`. Each entry takes about 200 bytes of
   * heap in addition to its command. For a large state, `snapshotAfterPercent` raises this number up to fourfold.
   *
   * @defaultValue As many as fill a sixteenth of the heap, or 250,000 in a bare core or if the heap's size is unknown
   */
  readonly snapshotAfterEntries?: number;
  /**
   * Log growth that a new snapshot also requires, as a percentage of the latest snapshot's size, from 0 to 100. It keeps
   * a large state from being rewritten too often. A lower value saves memory, which holds the log since the snapshot.
   *
   * @defaultValue 100
   */
  readonly snapshotAfterPercent?: number;
  /**
   * Entry bytes kept in memory after compaction, so that a slightly lagging follower needs no snapshot. At most half of
   * `snapshotAfterEntries` stay.
   *
   * @defaultValue 4 MiB
   */
  readonly keepBytes?: number;
  /**
   * Maximum size of a snapshot chunk in bytes, up to 16 MiB.
   *
   * @defaultValue 256 KiB, which nodes and services raise up to 4 MiB on a fast link to a distant member
   */
  readonly chunkBytes?: number;
  /**
   * Enables lease reads, which the leader serves without a heartbeat round. They are safe only if clock rates differ by
   * at most `maxDriftPpm` parts per million. Set this option and the same election timeout on all nodes. Do not use
   * lease reads in a virtual machine whose host pauses its clocks, which is not detected.
   *
   * @defaultValue `null` (disabled)
   */
  readonly leaseReads?: { readonly maxDriftPpm: number } | null;
  /**
   * Number of slots after which a membership change takes effect (Lamport's α), from 1 to 65,536. Commands can use
   * these slots while the change is being chosen. Unused slots are filled with no-ops.
   *
   * @defaultValue 1000
   */
  readonly reconfigurationDelaySlots?: number;
  /**
   * Duration of a disk write in milliseconds after which a leader steps down.
   *
   * @defaultValue `electionTimeoutMs.min`
   */
  readonly hungDiskMs?: number;
  /**
   * Longest flush that the timeouts adapt to, in ms. While its flushes are slow, a node extends its election timeout and
   * `hungDiskMs` by a multiple of their duration. 0 keeps the timeouts fixed.
   *
   * @defaultValue 10,000
   */
  readonly maxDiskBackoffMs?: number;
}

/** Settings of a bare Multi-Paxos core. `MultiPaxosNode` does not accept the additional ones. */
export interface MultiPaxosCoreOptions extends MultiPaxosOptions {
  /**
   * Time in ms after which a heartbeat round or read-index request in flight no longer delays the next one. With `null`,
   * one is in flight at a time, which costs a read up to one more round trip for each.
   *
   * @defaultValue 4
   */
  readonly readOverlapMs?: number | null;
  /**
   * Size up to which chunks grow beyond `chunkBytes` while the round trip limits a transfer, in bytes, up to 16 MiB.
   * The default fits every driver whose frames can hold a command. `MultiPaxosNode` derives it from its frames instead.
   *
   * @defaultValue Half of `commandBytes`, and at most 4 MiB. If `chunkBytes` is given, chunks do not grow.
   */
  readonly maxChunkBytes?: number;
}

export const LOG_OPTION_NAMES: OptionNames<MultiPaxosOptions> = {
  incarnation: true,
  seed: true,
  electionTimeoutMs: true,
  heartbeatMs: true,
  commitAnnounceMs: true,
  appendBytes: true,
  windowBytes: true,
  maxUnchosenBytes: true,
  commandBytes: true,
  snapshotAfterBytes: true,
  snapshotAfterEntries: true,
  snapshotAfterPercent: true,
  keepBytes: true,
  chunkBytes: true,
  leaseReads: true,
  reconfigurationDelaySlots: true,
  hungDiskMs: true,
  maxDiskBackoffMs: true,
};

const CORE_OPTION_NAMES: OptionNames<MultiPaxosCoreOptions> = {
  ...LOG_OPTION_NAMES,
  readOverlapMs: true,
  maxChunkBytes: true,
};

/** Corrections for likely mistakes that do not resemble the right name. */
export const LOG_SUGGESTIONS: Readonly<Record<string, string>> = {
  alpha: 'reconfigurationDelaySlots',
  uncommittedBytes: 'maxUnchosenBytes',
};

/**
 * All options, with the defaults filled in.
 *
 * @internal
 */
export type LogSettings = Required<Omit<MultiPaxosCoreOptions, 'electionTimeoutMs'>> & {
  readonly electionTimeoutMs: { readonly min: number; readonly max: number };
};

/** One day, which keeps sums of times far below 2^53. */
const MAX_MS = 86_400_000;

/** Fills in the defaults. Throws `RangeError` or `TypeError` naming the option. */
export function withDefaults(given: MultiPaxosCoreOptions): LogSettings {
  const options = resolveOptions('multiPaxos', given, CORE_OPTION_NAMES, { suggestions: LOG_SUGGESTIONS });
  const { electionTimeoutMs: timeout = 300, snapshotAfterBytes = 64 << 20 } = options;
  const electionTimeoutMs = electionRangeOf(timeout);
  if (typeof electionTimeoutMs !== 'object' || electionTimeoutMs === null) {
    throw wrongType('electionTimeoutMs', 'a number or { min, max }', electionTimeoutMs);
  }
  checkNestedNames('electionTimeoutMs', electionTimeoutMs, RANGE_NAMES);

  const min = integer('electionTimeoutMs.min', electionTimeoutMs.min, 3, MAX_MS);
  const max = integer('electionTimeoutMs.max', electionTimeoutMs.max, min, MAX_MS);
  const commandBytes = integer('commandBytes', options.commandBytes ?? 1 << 20, 0, MAX_ENTRY_BYTES);
  const { heartbeatMs = 60, readOverlapMs = READ_OVERLAP_MS } = options;
  const maxChunkBytes = options.maxChunkBytes ?? defaultMaxChunkBytes(options, commandBytes);
  const settings = {
    incarnation: integer('incarnation', options.incarnation ?? 1, 1, MAX_INCARNATION),
    seed: integer('seed', options.seed ?? 0, 0),
    electionTimeoutMs: { min, max },
    heartbeatMs: integer('heartbeatMs', heartbeatMs, 1),
    commitAnnounceMs: integer('commitAnnounceMs', options.commitAnnounceMs ?? 2, 1),
    appendBytes: integer('appendBytes', options.appendBytes ?? 128 << 10, 1, MAX_ENTRY_BYTES),
    windowBytes: integer('windowBytes', options.windowBytes ?? 4 << 20, 1),
    maxUnchosenBytes: integer('maxUnchosenBytes', options.maxUnchosenBytes ?? 32 << 20, 1, 1 << 30),
    commandBytes,
    snapshotAfterBytes: snapshotAfterBytes === null ? null : integer('snapshotAfterBytes', snapshotAfterBytes, 1),
    snapshotAfterEntries: integer(
      'snapshotAfterEntries',
      options.snapshotAfterEntries ?? DEFAULT_SNAPSHOT_AFTER_ENTRIES,
      1,
    ),
    snapshotAfterPercent: integer('snapshotAfterPercent', options.snapshotAfterPercent ?? 100, 0, 100),
    keepBytes: integer('keepBytes', options.keepBytes ?? 4 << 20, 0),
    chunkBytes: integer('chunkBytes', options.chunkBytes ?? 256 << 10, 1, MAX_ENTRY_BYTES),
    maxChunkBytes: integer('maxChunkBytes', maxChunkBytes, 0, MAX_ENTRY_BYTES),
    leaseReads: leaseOf(options.leaseReads ?? null),
    readOverlapMs: readOverlapMs === null ? null : integer('readOverlapMs', readOverlapMs, 1),
    reconfigurationDelaySlots: integer(
      'reconfigurationDelaySlots',
      options.reconfigurationDelaySlots ?? 1_000,
      1,
      MAX_SLOTS,
    ),
    hungDiskMs: integer('hungDiskMs', options.hungDiskMs ?? min, 1),
    maxDiskBackoffMs: integer('maxDiskBackoffMs', options.maxDiskBackoffMs ?? 10_000, 0, MAX_MS),
  };
  if (heartbeatMs * 2 >= min) {
    throw outOfRange('heartbeatMs', `less than half of electionTimeoutMs.min, which is ${min}`, heartbeatMs);
  }

  return settings;
}

/** Returns the size up to which chunks grow in frames of `frameBytes`. Half of a frame is left for the snapshot's metadata. */
export function defaultMaxChunkBytes({ chunkBytes }: MultiPaxosOptions, frameBytes: number): number {
  return chunkBytes === undefined ? Math.min(MAX_GROWN_CHUNK_BYTES, Math.floor(frameBytes / 2)) : 0;
}

function leaseOf(lease: MultiPaxosOptions['leaseReads']): LogSettings['leaseReads'] {
  if (lease == null) return null;
  if (typeof lease !== 'object') throw wrongType('leaseReads', '{ maxDriftPpm } or null', lease);
  checkNestedNames('leaseReads', lease, { maxDriftPpm: true });
  return { maxDriftPpm: integer('leaseReads.maxDriftPpm', lease.maxDriftPpm, 0, 999_999) };
}
