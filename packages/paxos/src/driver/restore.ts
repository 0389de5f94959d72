/** Restores a Multi-Paxos or CASPaxos backup into the storage of a new cluster's first node. */
import { isMap, type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { appendAll, checkNewDisk } from '@dsys/core/snapshots';
import type { Storage } from '@dsys/wal';
import type { RegisterBackup } from '../cas/backup.ts';
import { encodeRecords as encodeRegisters } from '../cas/codec/records.ts';
import { checkGroup as checkRegisters, identityOf as registerIdentity } from '../cas/group.ts';
import { voteOn } from '../cas/vote.ts';
import { encodeRecords } from '../multi/codec/records.ts';
import type { LogMembers } from '../multi/membership/configuration.ts';
import { checkGroup, type InitialMember, identityOf } from '../multi/membership/group.ts';
import { type LogBackup, WrongLogBackup } from '../multi/snapshots/backup.ts';
import type { LogRecord } from '../multi/storage/record.ts';

/** The new cluster that a restore creates. It has one member; others can join once it runs. */
export interface RestoreTarget {
  /** Name of the new cluster. It must differ from the old name, so that nodes of the two clusters never communicate. */
  readonly cluster: string;
  /** The only initial member. */
  readonly member: InitialMember;
}

export const TARGET_NAMES: OptionNames<RestoreTarget> = { cluster: true, member: true };

/**
 * Writes a Multi-Paxos backup to empty storage as a new single-node cluster. Then start the node with
 * {@link MultiPaxosNode.restart}. After any failure, discard the storage.
 *
 * @throws `RangeError` if the storage is not empty or the cluster name is the old one.
 * @throws `WrongLogBackup` if the backup is incomplete or corrupted.
 * @example
 * ```ts
 * import { createReadStream } from 'node:fs';
 * import { openLogBackup } from '@dsys/paxos';
 * import { restoreLog } from '@dsys/paxos/driver';
 * import type { Storage } from '@dsys/wal';
 *
 * declare const storage: Storage;
 *
 * const backup = await openLogBackup(createReadStream('visits.backup'));
 * await restoreLog(storage, { cluster: 'visits-2', member: { id: 'n1' } }, backup);
 * ```
 */
export async function restoreLog(storage: Storage, target: RestoreTarget, backup: LogBackup): Promise<void> {
  const isBackup = typeof backup?.bytes?.[Symbol.asyncIterator] === 'function' && backup.from && backup.snapshot;
  if (!isBackup) throw wrongType('backup', 'a LogBackup', backup);

  const { cluster, member } = resolveOptions('restoreLog', target, TARGET_NAMES);
  const { founders, mark } = checkGroup({ cluster, members: [member] });
  checkNewDisk(storage, { cluster, old: backup.from.cluster });

  const snapshotRecord = await copySnapshot(storage, backup, founders!);
  const identity = identityOf({ cluster }, member.id, member.incarnation ?? 1);

  // Write the identity last, so that a crash during the restore leaves the storage uninitialized.
  await storage.append(encodeRecords([snapshotRecord, { type: 'identity', identity, since: 0, mark, founders: null }]));
}

/** Copies a snapshot to a new cluster's storage. Returns its record, in which `members` replace the old members. */
export async function copySnapshot(
  storage: Storage,
  source: Pick<LogBackup, 'snapshot' | 'bytes'>,
  members: LogMembers,
): Promise<LogRecord> {
  const { snapshot } = source;
  const name = `founding-${snapshot.index}`;
  const writer = await storage.snapshots.create(name);
  for await (const chunk of source.bytes) await writer.write(chunk);

  const { bytes, checksum } = await writer.finish();
  if (bytes !== snapshot.bytes || checksum !== snapshot.checksum) {
    throw new WrongLogBackup('the snapshot does not match its recorded size or checksum');
  }

  return { type: 'snapshot', snapshot: { ...snapshot, name, eras: [{ from: 1, index: 0, members }] } };
}

/**
 * Writes a CASPaxos backup to empty storage as a new single-node cluster. Then start the node with
 * {@link CasRegister.restart}. After any failure, discard the storage.
 *
 * @throws `RangeError` if the storage is not empty or the cluster name is the old one.
 * @example
 * ```ts
 * import { createReadStream } from 'node:fs';
 * import { openRegisterBackup } from '@dsys/paxos';
 * import { restoreRegisters } from '@dsys/paxos/driver';
 * import type { Storage } from '@dsys/wal';
 *
 * declare const storage: Storage;
 *
 * const backup = await openRegisterBackup(createReadStream('flags.backup'));
 * await restoreRegisters(storage, { cluster: 'flags-2', member: { id: 'n1' } }, backup);
 * ```
 */
export async function restoreRegisters(storage: Storage, target: RestoreTarget, backup: RegisterBackup): Promise<void> {
  if (!isMap(backup?.registers)) throw wrongType('backup', 'a RegisterBackup', backup);

  const { cluster, member } = resolveOptions('restoreRegisters', target, TARGET_NAMES);
  const group = checkRegisters({ cluster, members: [member] });
  if ((member.incarnation ?? 1) !== 1) throw outOfRange('member.incarnation', '1', member.incarnation);

  checkNewDisk(storage, { cluster, old: backup.cluster });

  // No later start of the node reuses this ballot.
  const ballot = { round: 1, incarnation: 1, boot: storage.boot, id: member.id };
  const identity = registerIdentity(group, member.id, 1);

  function* all(): Generator<Uint8Array> {
    for (const [key, value] of backup.registers) {
      yield* encodeRegisters([{ type: 'vote', key, vote: voteOn(null, null, { ballot, value }) }]);
    }
    // Write the identity last, so that a crash during the restore leaves the storage uninitialized.
    yield* encodeRegisters([{ type: 'identity', identity, mark: group.mark, members: group.founders }]);
  }

  await appendAll(storage, all());
}
