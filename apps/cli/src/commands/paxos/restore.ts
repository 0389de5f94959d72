import { peekEnvelope } from '@dsys/codec';
import { openLogBackup, openRegisterBackup } from '@dsys/paxos';
import { restoreLog, restoreRegisters } from '@dsys/paxos/driver';
import { count } from '../../shared/table.ts';
import { type Disk, refuseSameName, writeNodeDisk } from '../log/new-folder.ts';
import { type Restored, type RestoreTarget, upTo } from '../log/restore.ts';

/** Writes the folder of the first node of a new log, or of new registers, from a backup. */
export async function restore(
  chunks: AsyncIterable<Uint8Array>,
  folder: string,
  restoreTarget: RestoreTarget,
  disk: Disk,
): Promise<Restored> {
  const source = chunks[Symbol.asyncIterator]();
  const first = await source.next();
  async function* all(): AsyncGenerator<Uint8Array> {
    for (let next = first; !next.done; next = await source.next()) yield next.value;
  }
  const isOfRegisters = !first.done && peekEnvelope(first.value)?.kind === 'creg';
  return isOfRegisters
    ? writeRegistersFolder(all(), folder, restoreTarget, disk)
    : writeLogFolder(all(), folder, restoreTarget, disk);
}

async function writeLogFolder(
  chunks: AsyncIterable<Uint8Array>,
  folder: string,
  restoreTarget: RestoreTarget,
  disk: Disk,
): Promise<Restored> {
  const backup = await openLogBackup(chunks);
  refuseSameName(backup.from.cluster, restoreTarget.cluster);
  await writeNodeDisk(folder, (storage) => restoreLog(storage, restoreTarget, backup), disk);
  const { from, snapshot } = backup;
  return { from, voters: snapshot.eras.at(-1)!.members.voters, ...upTo('slot', snapshot) };
}

async function writeRegistersFolder(
  chunks: AsyncIterable<Uint8Array>,
  folder: string,
  restoreTarget: RestoreTarget,
  disk: Disk,
): Promise<Restored> {
  const backup = await openRegisterBackup(chunks);
  refuseSameName(backup.cluster, restoreTarget.cluster);
  await writeNodeDisk(folder, (storage) => restoreRegisters(storage, restoreTarget, backup), disk);

  const { cluster, from, voters, registers } = backup;
  return {
    from: { cluster, id: from.join(', ') },
    voters,
    holds: `${count(registers.size)} keys with a value`,
    said: { keys: registers.size },
    kind: 'cas-register',
    node: 'CasRegister',
  };
}
