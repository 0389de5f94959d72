/** The disk of the first node of a new log, or of new registers, made from a backup. */
import { type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { appendAll, checkNewDisk } from '@dsys/core/snapshots';
import type { Storage } from '@dsys/wal';
import type { RegisterBackup } from '../cas/backup.js';
import { encodeRecords as encodeRegisters } from '../cas/codec/records.js';
import { checkGroup as checkRegisters, identityOf as registerIdentity } from '../cas/group.js';
import { voteOn } from '../cas/vote.js';
import { type LogBackup, WrongLogBackup } from '../multi/backup.js';
import { encodeRecords } from '../multi/codec/records.js';
import { checkGroup, type FirstMember, identityOf } from '../multi/group.js';

/** A new log or group, and its only member. Others can join once it runs. */
export interface RestoreTarget {
  /** Another name than the old one, so that nodes of the two never talk to each other. */
  readonly cluster: string;
  readonly member: FirstMember;
}

const TARGET_NAMES: OptionNames<RestoreTarget> = { cluster: true, member: true };

/**
 * Writes a backup to an empty storage, as a log of its own; `MultiPaxosNode.restart` goes on from there. Rejects with `RangeError` for a
 * storage that holds something or a name that is the old one, and with `WrongLogBackup`. After any failure nothing that was written is of use:
 * throw the storage away.
 */
export async function restoreLog(storage: Storage, target: RestoreTarget, backup: LogBackup): Promise<void> {
  const isBackup = typeof backup?.bytes?.[Symbol.asyncIterator] === 'function' && backup.from && backup.snapshot;
  if (!isBackup) throw wrongType('backup', 'a LogBackup', backup);
  const { cluster, member } = resolveOptions('restoreLog', target, TARGET_NAMES);
  const { founders, mark } = checkGroup({ cluster, members: [member] });
  const { from, snapshot } = backup;
  checkNewDisk(storage, { cluster, old: from.cluster });
  const name = `founding-${snapshot.index}`;
  const writer = await storage.snapshots.create(name);
  for await (const chunk of backup.bytes) await writer.write(chunk);
  const { bytes, checksum } = await writer.finish();
  if (bytes !== snapshot.bytes || checksum !== snapshot.checksum)
    throw new WrongLogBackup('its bytes are not those that were backed up');
  const eras = [{ from: 1, index: 0, members: founders! }];
  const identity = identityOf({ cluster }, member.id, member.incarnation ?? 1);
  // The identity comes last: a crash before it leaves a disk that is nobody's.
  const records = encodeRecords([
    { type: 'snapshot', snapshot: { ...snapshot, name, eras } },
    { type: 'identity', identity, since: 0, mark, founders: null },
  ]);
  await storage.append(records);
}

/**
 * Writes a backup to an empty storage, as registers of a group of their own; `CasRegister.restart` goes on from there. Rejects as `restoreLog`.
 */
export async function restoreRegisters(storage: Storage, target: RestoreTarget, backup: RegisterBackup): Promise<void> {
  if (!(backup?.registers instanceof Map)) throw wrongType('backup', 'a RegisterBackup', backup);
  const { cluster, member } = resolveOptions('restoreRegisters', target, TARGET_NAMES);
  const group = checkRegisters({ cluster, members: [member] });
  if ((member.incarnation ?? 1) !== 1) throw outOfRange('member.incarnation', '1', member.incarnation);
  checkNewDisk(storage, { cluster, old: backup.cluster });
  // No start of the node will use this ballot again.
  const ballot = { round: 1, incarnation: 1, boot: storage.boot, id: member.id };
  const identity = registerIdentity(group, member.id, 1);
  function* all(): Generator<Uint8Array> {
    for (const [key, value] of backup.registers)
      yield* encodeRegisters([{ type: 'vote', key, vote: voteOn(null, null, { ballot, value }) }]);
    // The identity comes last: a crash before it leaves a disk that is nobody's.
    yield* encodeRegisters([{ type: 'identity', identity, mark: group.mark, members: group.founders }]);
  }
  await appendAll(storage, all());
}
