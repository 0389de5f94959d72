/**
 * A new cluster from the disk of one survivor, where a majority is gone for good. Raft can't do this: the survivor may
 * lack entries that were committed without it, and has entries that nobody committed. So it is an explicit act, under a
 * new name, and says which entries it may lose. The new cluster refuses nodes of the old one, and these refuse its
 * disks.
 *
 *     survivor        1 2 3 4 5 6 7              committed up to 5, as far as it knows
 *     new cluster     1 2 3 4 5 6 7 8            8: the survivor alone votes. 6 and 7 are committed now, whatever they were
 */
import { type OptionNames, outOfRange, resolveOptions } from '@dsys/codec';
import type { StoredRecord } from '@dsys/wal';
import { encodeConfiguration } from './codec/configuration.js';
import { decodeVersion } from './codec/version.js';
import type { Configuration, Member } from './configuration.js';
import { newestConfiguration } from './disk.js';
import type { LogEntry } from './entry.js';
import { checkGroup, type RaftGroup, withDefaults } from './options.js';
import type { Identity, RaftRecord } from './record.js';
import { checkRecords, ImpossibleLog, type Past, replay } from './replay.js';
import type { SnapshotPoint } from './snapshot-point.js';
import { AT_FIRST, isSameVersion, type Version } from './version.js';

/** Facts about the survivor, and the new cluster. */
export interface SurvivorOptions {
  /** The new cluster: another name than the old one's. */
  readonly to: RaftGroup;
  /** Its only voter. Others can be added once it leads. */
  readonly member: Member;
  /**
   * The last index that the survivor's state machine has applied, where that is durable: it was committed. Default 0.
   */
  readonly appliedIndex?: number;
  /** Records that were durable are lost on the survivor (`DamagedLog`). Default false. */
  readonly isDamaged?: boolean;
  /** Take the survivor even if its disk is damaged, or was damaged and the node is not whole again. Default false. */
  readonly acceptDamage?: boolean;
}

const SURVIVOR_OPTION_NAMES: OptionNames<SurvivorOptions> = {
  to: true,
  member: true,
  appliedIndex: true,
  isDamaged: true,
  acceptDamage: true,
};

/** The records of the new cluster's first node, and the entries that may be lost or newly committed. */
export interface RecoveryResult {
  /** The records to append, through `encodeRecords`, to an empty log. */
  readonly records: readonly RaftRecord[];
  /** The snapshot to copy under its name before the records are appended; null where there is none. */
  readonly snapshot: SnapshotPoint | null;
  /** The node that the records were of. */
  readonly from: Identity;
  /** The configuration of the old cluster, as far as the survivor knew it. */
  readonly formerConfiguration: Configuration | null;
  /** The last entry that is kept. Entries that were committed behind it, without the survivor, are lost. */
  readonly kept: { readonly index: number; readonly term: number };
  /** `from..to`: entries that may never have been committed, and are from now on. `null` where there are none. */
  readonly newlyCommitted: { readonly from: number; readonly to: number } | null;
  /** Whether the survivor was damaged: then entries that it had acknowledged may be missing. */
  readonly wasDamaged: boolean;
}

/** The survivor's disk has lost durable records. */
export class DamagedSurvivor extends Error {
  override readonly name: string = 'DamagedSurvivor';
  readonly code = 'raft-damaged-survivor';
  /** The last entry that is left of its log. */
  readonly keptIndex: number;

  constructor(keptIndex: number) {
    super(
      `The survivor's disk was damaged: of its log ${keptIndex === 0 ? 'nothing is left' : `entries up to ${keptIndex} are left`}, and committed ones may be lost that another node has. Take another survivor, or say acceptDamage: true.`,
    );
    this.keptIndex = keptIndex;
  }
}

/**
 * The entries of the old cluster, with a noop in the place of the one that gave it its number: the new cluster's first
 * leader draws another (`cluster-uid.ts`).
 */
function withoutNumber({ snapshot, entries }: Past): LogEntry[] {
  let version: Version = snapshot?.version ?? AT_FIRST;
  return entries.map((entry) => {
    if (entry.kind !== 'version') return entry;
    const before = version;
    version = decodeVersion(entry.bytes);
    return isSameVersion(before, version) ? { ...entry, kind: 'noop', bytes: new Uint8Array(0) } : entry;
  });
}

/**
 * Makes a new cluster of one voter from a survivor's records: `load` gives them, up to the damage if there is any. The old
 * cluster must never run again beside it. Throws `DamagedSurvivor`, `ImpossibleLog`, and `RangeError` or `TypeError` for bad
 * options.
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
  const sole: Configuration = { voters: [member], outgoing: null, learners: [] };
  withDefaults({ bootstrap: sole });
  const past = replay(stored, isDamaged);
  const { identity, snapshot, entries, term: lastTerm } = past;
  if (identity === null) throw new ImpossibleLog(stored.at(-1)?.position ?? 0, 'none of them says whose disk this is');
  if (identity.cluster === cluster)
    throw new RangeError(`to.cluster must be another than ${JSON.stringify(cluster)}: nodes of the old one could join`);
  const last = entries.at(-1) ?? snapshot ?? { index: 0, term: 0, timeMs: 0 };
  const wasDamaged = isDamaged || past.doubtIndex !== null;
  if (wasDamaged && !acceptDamage) throw new DamagedSurvivor(last.index);
  // New entries at indices that the state machine already has would never reach it, and every other node would have
  // them.
  if (appliedIndex > last.index)
    throw outOfRange(
      'appliedIndex',
      `at most ${last.index}: a state machine that has more must begin empty`,
      appliedIndex,
    );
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
  records.push({ type: 'entries', entries: [...withoutNumber(past), change] });
  const committed = Math.max(snapshot?.index ?? 0, appliedIndex);
  return {
    records,
    snapshot,
    from: identity,
    formerConfiguration: newestConfiguration(past).configuration,
    kept: { index: last.index, term: last.term },
    newlyCommitted: last.index > committed ? { from: committed + 1, to: last.index } : null,
    wasDamaged,
  };
}
