import { Readable } from 'node:stream';
import { exportEtcdSnapshot, WrongBackup } from '@dsys/kv';
import { refuseExisting, saveFile } from '../../shared/backup-file.ts';
import type { CommandSpec } from '../../shared/command.ts';
import { EXIT, inputError } from '../../shared/exit.ts';
import { cannotRead } from '../../shared/file.ts';
import { byteSize, count, plural } from '../../shared/table.ts';
import { verifiedLength } from './backup.ts';
import { withBackupProgress } from './backup-progress.ts';
import { writeDocument } from './output.ts';

/** `dsys kv export`: converts a backup into etcd's snapshot format. */
export const exportCommand: CommandSpec<object> = {
  name: 'export',
  summary: 'convert a backup into a snapshot that etcd can restore',
  description:
    'Writes a file for etcdutl snapshot restore. Keys keep their revisions, versions and leases. The store’s revision is raised ' +
    'above every revision that the cluster has issued so far, and the history is compacted, so stop the cluster first. ' +
    'An existing file is never overwritten.',
  operands: [
    ['<backup>', 'a backup of a @dsys/kv cluster'],
    ['<file>', 'the file to write'],
  ],
  options: [],
  json: 'one JSON object: kind "dsys-kv-exported"',
  examples: [['dsys kv export last.backup etcd.db', 'move the data to etcd']],
  async run(context, { json }, [backup, file]) {
    await refuseExisting(file!);
    const snapshot = await withBackupProgress(context, (onProgress) =>
      exportEtcdSnapshot({ backup: backup!, signal: context.signal, onProgress }),
    ).catch((error: unknown) => {
      context.throwIfStopped();
      throw error instanceof WrongBackup ? inputError(`${backup}: ${error.message}`) : cannotRead(backup!, error);
    });

    const bytes = await saveFile(context, { file: file!, responses: [Readable.from(snapshot)], read: verifiedLength });
    const { keys, leases, revision } = snapshot;
    const contents = `${plural(keys, 'key')} and ${plural(leases, 'lease')}, at revision ${count(revision)}`;
    if (json) {
      await writeDocument(context, 'exported', { file, bytes, keys, leases, revision });
    } else {
      await context.write(`${file}: ${byteSize(bytes)}, ${contents}\n`);
    }

    return EXIT.ok;
  },
};
