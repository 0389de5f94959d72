/**
 * Builds a new Multi-Paxos cluster from one stopped node's storage. The new log has the survivor's snapshot, and its
 * votes up to the first gap:
 *
 *     survivor        1 2 3 4 5 – 7       recorded as chosen up to 3
 *     new cluster     1 2 3 4 5           all chosen
 *
 * A node applies only consecutive, durable slots, but records its chosen index later. So the votes after that index must
 * be kept too, or writes that the survivor has applied would be lost.
 */
import { outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { checkRecords } from '@dsys/core/format';
import { appendAll, checkNewDisk } from '@dsys/core/snapshots';
import type { SnapshotStore, Storage, StoredRecord } from '@dsys/wal';
import type { Ballot } from '../ballot.ts';
import { encodeRecords } from '../multi/codec/records.ts';
import { checkGroup, identityOf } from '../multi/membership/group.ts';
import type { SlotEntry } from '../multi/replication/entry.ts';
import type { LogRecord } from '../multi/storage/record.ts';
import { replay } from '../multi/storage/replay.ts';
import { consecutiveSlots } from '../multi/storage/stored-slots.ts';
import { copySnapshot, type RestoreTarget, TARGET_NAMES } from './restore.ts';

/** The storage of a stopped Multi-Paxos node, from which {@link recoverLog} creates a new cluster. */
export interface LogSurvivor {
  /** The records from `Storage.load`. */
  readonly records: readonly StoredRecord[];
  /** The survivor's snapshot store. It is only read. */
  readonly snapshots: Pick<SnapshotStore, 'read'>;
}

/**
 * Writes a stopped node's history to empty storage as a new single-node cluster. Use it after the permanent loss of a
 * majority, after a `SafetyViolation`, or to restore a volume snapshot. Then start the node with
 * {@link MultiPaxosNode.restart}. After any failure, discard the storage.
 *
 * Every write that the survivor had applied is kept. Writes that were chosen without it are lost, and its last votes
 * take effect even if they were never chosen. The old cluster must never run again.
 *
 * @throws `RangeError` if the storage is not empty, the cluster name is the old one, or the survivor has no identity.
 * @throws `WrongLogBackup` if the survivor's snapshot does not match its log.
 * @example
 * ```ts
 * import { recoverLog } from '@dsys/paxos/driver';
 * import type { Storage, StoredRecord } from '@dsys/wal';
 *
 * declare const survivor: Storage;
 * declare const storage: Storage;
 *
 * const records: StoredRecord[] = [];
 * for await (const record of survivor.load()) records.push(record);
 * await recoverLog(storage, { cluster: 'visits-2', member: { id: 'n1' } }, { records, snapshots: survivor.snapshots });
 * ```
 */
export async function recoverLog(storage: Storage, target: RestoreTarget, survivor: LogSurvivor): Promise<void> {
  if (typeof survivor?.snapshots?.read !== 'function') throw wrongType('survivor', '{ records, snapshots }', survivor);
  checkRecords('survivor.records', survivor.records);

  const { cluster, member } = resolveOptions('recoverLog', target, TARGET_NAMES);
  const { founders, mark } = checkGroup({ cluster, members: [member] });
  const stored = replay(survivor.records);
  const { identity: from, promised, snapshot } = stored;
  if (from === null) {
    throw outOfRange('survivor.records', 'the log of an initialized node', 'a log without an identity');
  }
  checkNewDisk(storage, { cluster, old: from.cluster });

  const records: LogRecord[] = [];
  if (snapshot !== null) {
    records.push(await copySnapshot(storage, { snapshot, bytes: survivor.snapshots.read(snapshot.name) }, founders!));
  }

  const entries = consecutiveSlots(stored).map((vote) => inNewCluster(vote, promised!));
  if (entries.length > 0) {
    records.push({ type: 'votes', chosenIndex: 0, entries }, { type: 'chosen', index: entries.at(-1)!.index });
  }

  // Write the identity last, so that a crash during the recovery leaves the storage uninitialized.
  const identity = identityOf({ cluster }, member.id, member.incarnation ?? 1);
  records.push({ type: 'identity', identity, since: 0, mark, founders });
  await appendAll(storage, encodeRecords(records));
}

/**
 * A record's votes share one ballot, and the survivor's promise is at least every origin. A reconfiguration becomes a
 * `noop`, because it would bring back the old members.
 */
const inNewCluster = (vote: SlotEntry, ballot: Ballot): SlotEntry =>
  vote.kind === 'members' ? { ...vote, ballot, kind: 'noop', bytes: new Uint8Array(0) } : { ...vote, ballot };
