import { type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { integer, renamedInteger } from '../option-checks.js';
import { MAX_ENTRY_BYTES, MAX_SLOTS } from './codec/limits.js';
import { MOST_STARTS } from './members.js';

/** How a node is set up. Plain data. Times are ms, sizes bytes. */
export interface MultiPaxosOptions {
  /** Counts the disks of this node, from 1. A disk votes once the members name it. */
  readonly incarnation?: number;
  /** The seed of the generator in the state: another on each node. Default 0. */
  readonly seed?: number;
  /** A node that hears no leader for so long stands for leader; drawn anew each time. Default 300 and 600. */
  readonly electionTimeoutMs?: { readonly min: number; readonly max: number };
  /** The time between a leader's heartbeats, less than half of the least election timeout. Default 60. */
  readonly heartbeatMs?: number;
  /** Most bytes of slots in one message; one alone may exceed it. A promise is cut into pages of this size. Default 128 KiB. */
  readonly appendBytes?: number;
  /** Most bytes of slots on their way to one follower. Default 4 MiB. */
  readonly windowBytes?: number;
  /** Most bytes that are proposed and not chosen; beyond, proposals are answered `busy`. Default 32 MiB. */
  readonly maxUnchosenBytes?: number;
  /** Most bytes of one command, up to 16 MiB. A `MultiPaxosNode` takes what fits its frames and records. Default 1 MiB. */
  readonly commandBytes?: number;
  /** A snapshot is taken when the log since the last is larger. Default 64 MiB; `null`: only when asked for. */
  readonly snapshotAfterBytes?: number | null;
  /** Bytes of slots that stay in memory behind a snapshot, for followers that are a little late. Default 4 MiB. */
  readonly keepBytes?: number;
  /** Most bytes of one chunk of a snapshot, up to 16 MiB. Default 256 KiB. */
  readonly chunkBytes?: number;
  /**
   * A leader answers reads without a round of heartbeats, as long as no other can lead by clocks that differ by so much. Set it on all nodes,
   * with the same election timeout. Default null: off.
   */
  readonly leaseReads?: { readonly maxDriftPpm: number } | null;
  /**
   * A change of members counts so many slots after its own, so that commands go on meanwhile. Slots that nobody uses are filled.
   * 1 to 65,536, default 1,000.
   */
  readonly reconfigurationDelaySlots?: number;
  /** A write that takes longer deposes a leader. Default: the least election timeout. */
  readonly hungDiskMs?: number;
  /** @deprecated Use `maxUnchosenBytes`. */
  readonly unchosenBytes?: number;
  /** @deprecated Use `reconfigurationDelaySlots`. */
  readonly changeSlots?: number;
}

export const LOG_OPTION_NAMES: OptionNames<MultiPaxosOptions> = {
  incarnation: true,
  seed: true,
  electionTimeoutMs: true,
  heartbeatMs: true,
  appendBytes: true,
  windowBytes: true,
  maxUnchosenBytes: true,
  commandBytes: true,
  snapshotAfterBytes: true,
  keepBytes: true,
  chunkBytes: true,
  leaseReads: true,
  reconfigurationDelaySlots: true,
  hungDiskMs: true,
  unchosenBytes: 'maxUnchosenBytes',
  changeSlots: 'reconfigurationDelaySlots',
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
export type LogSettings = Required<MultiPaxosOptions>;

/** A day: times that are added up stay far below 2^53. */
const MAX_MS = 86_400_000;

/** Fills in the defaults. Throws `RangeError` or `TypeError` naming the option. */
export function withDefaults(given: MultiPaxosOptions): LogSettings {
  const options = resolveOptions('multiPaxos', given, LOG_OPTION_NAMES, { suggestions: LOG_SUGGESTIONS });
  const renamed = renamedInteger(given, LOG_OPTION_NAMES);
  const { electionTimeoutMs = { min: 300, max: 600 }, snapshotAfterBytes = 64 << 20 } = options;
  if (typeof electionTimeoutMs !== 'object' || electionTimeoutMs === null)
    throw wrongType('electionTimeoutMs', '{ min, max }', electionTimeoutMs);
  const min = integer('electionTimeoutMs.min', electionTimeoutMs.min, 3, MAX_MS);
  const max = integer('electionTimeoutMs.max', electionTimeoutMs.max, min, MAX_MS);
  const { heartbeatMs = 60 } = options;
  const settings = {
    incarnation: integer('incarnation', options.incarnation ?? 1, 1, MOST_STARTS - 1),
    seed: integer('seed', options.seed ?? 0, 0),
    electionTimeoutMs: { min, max },
    heartbeatMs: integer('heartbeatMs', heartbeatMs, 1),
    appendBytes: integer('appendBytes', options.appendBytes ?? 128 << 10, 1, MAX_ENTRY_BYTES),
    windowBytes: integer('windowBytes', options.windowBytes ?? 4 << 20, 1),
    maxUnchosenBytes: renamed('maxUnchosenBytes', options.maxUnchosenBytes ?? 32 << 20, 1, 1 << 30),
    commandBytes: integer('commandBytes', options.commandBytes ?? 1 << 20, 0, MAX_ENTRY_BYTES),
    snapshotAfterBytes: snapshotAfterBytes === null ? null : integer('snapshotAfterBytes', snapshotAfterBytes, 1),
    keepBytes: integer('keepBytes', options.keepBytes ?? 4 << 20, 0),
    chunkBytes: integer('chunkBytes', options.chunkBytes ?? 256 << 10, 1, MAX_ENTRY_BYTES),
    leaseReads: leaseOf(options.leaseReads ?? null),
    reconfigurationDelaySlots: renamed(
      'reconfigurationDelaySlots',
      options.reconfigurationDelaySlots ?? 1_000,
      1,
      MAX_SLOTS,
    ),
    hungDiskMs: integer('hungDiskMs', options.hungDiskMs ?? min, 1),
  };
  if (heartbeatMs * 2 >= min)
    throw outOfRange('heartbeatMs', `less than half of electionTimeoutMs.min, which is ${min}`, heartbeatMs);
  return {
    ...settings,
    unchosenBytes: settings.maxUnchosenBytes,
    changeSlots: settings.reconfigurationDelaySlots,
  };
}

function leaseOf(lease: MultiPaxosOptions['leaseReads']): LogSettings['leaseReads'] {
  if (lease == null) return null;
  if (typeof lease !== 'object') throw wrongType('leaseReads', '{ maxDriftPpm } or null', lease);
  return { maxDriftPpm: integer('leaseReads.maxDriftPpm', lease.maxDriftPpm, 0, 999_999) };
}
