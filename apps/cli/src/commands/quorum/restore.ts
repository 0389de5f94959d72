import { openStoreBackup } from '@dsys/quorum';
import { foundStore } from '@dsys/quorum/driver';
import { Option } from 'commander';
import { fromBackup } from '../../shared/backup-file.js';
import { type CommandSpec, grouped } from '../../shared/command.js';
import { EXIT } from '../../shared/exit.js';
import { showText } from '../../shared/key.js';
import { count } from '../../shared/table.js';
import { refuseFull, refuseSameName, segmentOption, writeNodeDisk } from '../log/new-folder.js';

interface RestoreOptions {
  readonly cluster: string;
  readonly id: string;
  readonly zone?: string;
  readonly segmentBytes?: number;
}

/** `dsys quorum restore`: makes the first node of a new store from a backup. */
export const restoreCommand: CommandSpec<RestoreOptions> = {
  name: 'restore',
  summary: 'make a new store from a backup: writes the data folder of its first node',
  description:
    'Verifies the backup to its last byte, and makes a data folder from it. Start the node there with QuorumNode.restart, with itself alone ' +
    'in nodes, and with the n, the ranges and the valueBytes of the old store. Further nodes join on empty disks, and are added with dsys ' +
    'quorum add. The new store needs another name, so that nodes of the two never talk to each other.',
  operands: [
    ['<file>', 'a file of dsys quorum backup'],
    ['<folder>', 'the data folder of the first node: empty, or not there yet'],
  ],
  options: grouped('The new store:', [
    new Option('--cluster <name>', 'the new name, which must differ from the old one').makeOptionMandatory(),
    new Option('--id <id>', 'the first node').makeOptionMandatory(),
    new Option('--zone <name>', 'its zone, where nodes are to have one'),
    segmentOption(),
  ]),
  json: 'one JSON object: kind "dsys-quorum-restored"',
  examples: [
    [
      'dsys quorum restore monday.backup data/n1 --cluster carts-2 --id n1',
      'the carts as they were on Monday, as a store of their own',
    ],
  ],
  async run(context, { cluster, id, zone, segmentBytes, json = false }, [file, folder]) {
    await refuseFull(folder!);
    const member = { id, ...(zone !== undefined && { zone }) };
    const backup = await fromBackup(context, { file: file!, wrong: 'quorum-wrong-backup' }, async (chunks) => {
      const read = await openStoreBackup(chunks);
      refuseSameName(read.cluster, cluster);
      await writeNodeDisk(folder!, (storage) => foundStore(storage, { cluster, member }, read), {
        segmentBytes,
        signal: context.signal,
      });
      return read;
    });
    const { cluster: from, keys } = backup;
    // A node was down, or the file has lost its end.
    const missing = backup.nodes.filter((each) => !backup.from.includes(each));
    if (json)
      await context.writeJson({ kind: 'dsys-quorum-restored', version: 1, folder, cluster, id, from, missing, keys });
    else
      await context.write(
        `${folder}: node ${showText(id)} of the new store ${showText(cluster)}, with ${count(keys)} keys of ${showText(from)}\n\n` +
          (missing.length === 0
            ? ''
            : `  The backup lacks what ${missing.map((each) => showText(each)).join(', ')} alone had.\n`) +
          '  Start the node with QuorumNode.restart, then let others join, and add them.\n',
      );
    return EXIT.ok;
  },
};
