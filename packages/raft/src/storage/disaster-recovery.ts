/**
 * Builds a new cluster from one survivor's disk after the permanent loss of a majority. Raft cannot do this safely: the
 * survivor may be missing committed entries, and may have entries that were never committed. So recovery is an explicit
 * operation that requires a new cluster name and reports the affected entries. The old and new clusters reject each
 * other's nodes and disks.
 *
 *     survivor        1 2 3 4 5 6 7       committed up to 5, as far as it knows
 *     new cluster     1 2 3 4 5 6 7 8     8 makes the survivor the only voter, which commits 6 and 7
 */
import { BrandedError, type OptionNames, outOfRange, resolveOptions } from '@dsys/codec';
import { checkRecords } from '@dsys/core/format';
import type { StoredRecord } from '@dsys/wal';
import { encodeConfiguration } from '../codec/configuration.ts';
import { decodeVersion } from '../codec/version.ts';
import type { Configuration, Member } from '../membership/configuration.ts';
import { checkGroup, GROUP_OPTION_NAMES, type RaftGroup, withDefaults } from '../options.ts';
import type { LogEntry } from '../replication/entry.ts';
import type { SnapshotPoint } from '../snapshots/snapshot-point.ts';
import { INITIAL_VERSION, isSameVersion, type Version } from '../upgrades/version.ts';
import { newestConfiguration } from './disk.ts';
import type { Identity, RaftRecord } from './record.ts';
import { ImpossibleLog, type ReplayedState, replay } from './replay.ts';

/** Options of {@link recoverFromSurvivor}. */
export interface SurvivorOptions {
  /** The new cluster. Its name must differ from the old one. */
  readonly to: RaftGroup;
  /** The only voter of the new cluster. You can add more members once it is the leader. */
  readonly member: Member;
  /**
   * The last index that the survivor's state machine has applied, if the state machine is durable. Entries up to this
   * index are known to be committed.
   *
   * @defaultValue `0`
   */
  readonly appliedIndex?: number;
  /**
   * Whether the survivor has lost durable records (`DamagedLog`).
   *
   * @defaultValue `false`
   */
  readonly isDamaged?: boolean;
  /**
   * Whether to accept a survivor whose log is corrupted or has not been fully repaired.
   *
   * @defaultValue `false`
   */
  readonly acceptDamage?: boolean;
}

const SURVIVOR_OPTION_NAMES: OptionNames<SurvivorOptions> = {
  to: true,
  member: true,
  appliedIndex: true,
  isDamaged: true,
  acceptDamage: true,
};

/** The result of {@link recoverFromSurvivor}: the records of the new cluster's first node, and the entries at risk. */
export interface RecoveryResult {
  /** The records to encode with {@link encodeRecords} and append to an empty log. */
  readonly records: readonly RaftRecord[];
  /** The snapshot to copy, under its name, before appending the records. `null` if there is none. */
  readonly snapshot: SnapshotPoint | null;
  /** The identity of the survivor. */
  readonly from: Identity;
  /** The latest configuration of the old cluster that the survivor knew. */
  readonly formerConfiguration: Configuration | null;
  /** The last entry that is kept. Later entries that were committed without the survivor are lost. */
  readonly kept: { readonly index: number; readonly term: number };
  /**
   * The inclusive range of entries that may never have been committed but are committed in the new cluster, or `null`.
   */
  readonly newlyCommitted: { readonly from: number; readonly to: number } | null;
  /** Whether the survivor's log was corrupted. If so, entries that it had acknowledged may be missing. */
  readonly wasDamaged: boolean;
}

/** Thrown when the survivor has lost durable records and `acceptDamage` is not set. */
export class DamagedSurvivor extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/raft DamagedSurvivor';
  override readonly name: string = 'DamagedSurvivor';
  /**
   * The survivor's log is corrupted, and may lack committed entries. Use another survivor, or pass `acceptDamage: true`
   * to accept their loss.
   */
  readonly code = 'raft-damaged-survivor';
  /** The last entry that remains in the survivor's log. */
  readonly keptIndex: number;

  constructor(keptIndex: number) {
    super(
      `The survivor's log is corrupted: ${keptIndex === 0 ? 'nothing is left' : `entries up to ${keptIndex} are left`}, and another node may have committed entries that it has lost. Use another survivor, or pass acceptDamage: true.`,
    );
    this.keptIndex = keptIndex;
  }
}

/**
 * Returns the old cluster's entries, with a no-op in place of the entry that assigned its UID. The new cluster's first
 * leader assigns a new UID.
 */
function withoutUid({ snapshot, entries }: ReplayedState): LogEntry[] {
  let version: Version = snapshot?.version ?? INITIAL_VERSION;
  return entries.map((entry) => {
    if (entry.kind !== 'version') return entry;
    const before = version;
    version = decodeVersion(entry.bytes);
    return isSameVersion(before, version) ? { ...entry, kind: 'noop', bytes: new Uint8Array(0) } : entry;
  });
}

/**
 * Builds a new single-voter cluster from a survivor's records or a backup, after the permanent loss of a majority.
 * Committed entries that the survivor does not have are lost. The old cluster must never run again.
 *
 * @param stored - The records from `Storage.load`, up to any corruption, or from {@link openBackup}.
 * @throws {@link DamagedSurvivor} if the log is corrupted and `acceptDamage` is not set.
 * @throws {@link ImpossibleLog} if the records are inconsistent.
 * @throws RangeError or TypeError if an option is invalid.
 * @example
 * ```ts
 * import { recoverFromSurvivor } from '@dsys/raft';
 * import type { StoredRecord } from '@dsys/wal';
 *
 * declare const records: StoredRecord[];
 * const member = { id: 'n1', incarnation: 1, address: '10.0.0.1:7001' };
 * const result = recoverFromSurvivor(records, { to: { cluster: 'shop-2' }, member });
 * console.log(`Entries after ${result.kept.index} are lost.`);
 * ```
 */
export function recoverFromSurvivor(stored: readonly StoredRecord[], options: SurvivorOptions): RecoveryResult {
  checkRecords('stored', stored);
  const {
    member,
    appliedIndex = 0,
    isDamaged = false,
    acceptDamage = false,
  } = resolveOptions('recoverFromSurvivor', options, SURVIVOR_OPTION_NAMES);

  const { cluster, group } = checkGroup(options.to);
  resolveOptions('to', options.to, GROUP_OPTION_NAMES);
  const sole: Configuration = { voters: [member], outgoing: null, learners: [] };
  withDefaults({ bootstrap: sole });

  const replayed = replay(stored, isDamaged);
  const { identity, entries, term: lastTerm } = replayed;
  // With the old members in its snapshot, the node would dial them to announce their removal.
  const snapshot = replayed.snapshot && { ...replayed.snapshot, configuration: sole };
  if (identity === null) throw new ImpossibleLog(stored.at(-1)?.position ?? 0, 'the log has no identity record');
  if (identity.cluster === cluster) {
    throw new RangeError(
      `to.cluster must differ from ${JSON.stringify(cluster)}, or nodes of the old cluster could join`,
    );
  }

  const last = entries.at(-1) ?? snapshot ?? { index: 0, term: 0, timeMs: 0 };
  const wasDamaged = isDamaged || replayed.damagedAfterIndex !== null;
  if (wasDamaged && !acceptDamage) throw new DamagedSurvivor(last.index);

  // This state machine would skip new entries at indices that it has already applied, and diverge from the other nodes.
  if (appliedIndex > last.index) {
    throw outOfRange(
      'appliedIndex',
      `at most ${last.index} (if the state machine is ahead of the log, start with an empty one)`,
      appliedIndex,
    );
  }

  const term = lastTerm + 1;
  const change: LogEntry = {
    index: last.index + 1,
    term,
    kind: 'configuration',
    timeMs: last.timeMs,
    bytes: encodeConfiguration(sole),
  };

  const records: RaftRecord[] = [
    { type: 'identity', identity: { cluster, group, id: member.id, incarnation: member.incarnation } },
    { type: 'hardState', term, votedFor: null },
  ];
  if (snapshot !== null) records.push({ type: 'snapshot', snapshot });
  records.push({ type: 'entries', entries: [...withoutUid(replayed), change] });

  const committed = Math.max(snapshot?.index ?? 0, appliedIndex);
  return {
    records,
    snapshot,
    from: identity,
    formerConfiguration: newestConfiguration(replayed).configuration,
    kept: { index: last.index, term: last.term },
    newlyCommitted: last.index > committed ? { from: committed + 1, to: last.index } : null,
    wasDamaged,
  };
}
