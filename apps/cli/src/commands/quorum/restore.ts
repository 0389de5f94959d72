import { openStoreBackup } from '@dsys/quorum';
import { restoreStore } from '@dsys/quorum/driver';
import { Option } from 'commander';
import { fromBackup } from '../../shared/backup-file.ts';
import { type CommandSpec, grouped } from '../../shared/command.ts';
import { EXIT } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { count } from '../../shared/table.ts';
import { RESTORE_ORDER, refuseFull, refuseSameName, segmentOption, writeNodeDisk } from '../log/new-folder.ts';

interface RestoreOptions {
  readonly cluster: string;
  readonly id: string;
  readonly zone?: string;
  readonly segmentBytes?: number;
}

/** `dsys quorum restore`: makes the first node of a new store from a backup. */
export const restoreCommand: CommandSpec<RestoreOptions> = {
  name: 'restore',
  summary: 'restore a backup into the data folder of a new store’s first node',
  description:
    'Verifies the whole backup and creates a data folder from it. Restore only one node. Start it on that folder with openQuorum, or with ' +
    'QuorumNode.restart and only itself in nodes, using the old store’s n, prefixes and maxValueBytes. Its prefixes option must list all prefixes, including those from dsys ' +
    'quorum add-prefix, which dsys quorum ring shows. Start further nodes on empty disks and add them with dsys ' +
    'quorum add. The new store needs a different name, so that nodes of the two stores never talk to each other.',
  operands: [
    ['<file>', 'a file written by dsys quorum backup'],
    ['<folder>', 'the first node’s data folder; must be empty or not exist'],
  ],
  options: grouped('The new store:', [
    new Option('--cluster <name>', 'the new name, which must differ from the old one').makeOptionMandatory(),
    new Option('--id <id>', 'the first node').makeOptionMandatory(),
    new Option('--zone <name>', 'its zone, if the store uses zones'),
    segmentOption(),
  ]),
  json: 'one JSON object: kind "dsys-quorum-restored"',
  examples: [
    [
      'dsys quorum restore monday.backup data/n1 --cluster carts-2 --id n1',
      'restore Monday’s backup as a separate store',
    ],
  ],
  async run(context, { cluster, id, zone, segmentBytes, json = false }, [file, folder]) {
    await refuseFull(folder!, RESTORE_ORDER);
    const member = { id, ...(zone !== undefined && { zone }) };
    const backup = await fromBackup(
      context,
      { file: file!, invalidBackupCode: 'quorum-wrong-backup' },
      async (chunks) => {
        const read = await openStoreBackup(chunks);
        refuseSameName(read.cluster, cluster);
        await writeNodeDisk(folder!, (storage) => restoreStore(storage, { cluster, member }, read), {
          segmentBytes,
          signal: context.signal,
        });
        return read;
      },
    );

    const { cluster: from, keys } = backup;
    // A node was down during the backup, or the file is truncated.
    const missing = backup.nodes.filter((each) => !backup.from.includes(each));
    if (json) {
      await context.writeJson({ kind: 'dsys-quorum-restored', version: 1, folder, cluster, id, from, missing, keys });
    } else {
      await context.write(
        `${folder}: node ${showText(id)} of the new store ${showText(cluster)}, with ${count(keys)} keys of ${showText(from)}\n\n` +
          (missing.length === 0
            ? ''
            : `  The backup lacks what ${missing.map((each) => showText(each)).join(', ')} alone had.\n`) +
          '  Start the node with openQuorum or QuorumNode.restart, then add the others.\n' +
          '  Restore only this node: start the others on empty folders.\n' +
          '  The prefixes option of every node must list all prefixes of the old store, including added ones.\n',
      );
    }

    return EXIT.ok;
  },
};
