import { openStoreBackup } from '@dsys/quorum';
import { refuseExisting, saveBackups } from '../../shared/backup-file.ts';
import { type CommandSpec, listOption } from '../../shared/command.ts';
import { EXIT, inputError } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { connectionOptionsFor, type OperatorOptions } from '../../shared/operators.ts';
import { count } from '../../shared/table.ts';
import { latestOf, membersOf, StoreOperators } from './store.ts';

interface BackupOptions extends OperatorOptions {
  readonly skipNodes?: readonly string[];
}

/** `dsys quorum backup`: writes all keys of a store into a file. */
export const backupCommand: CommandSpec<BackupOptions> = {
  name: 'backup',
  summary: 'take an online backup of all keys in the store',
  description:
    'Fetches the data of all nodes concurrently. It is merged when the file is read, so the backup has every key that any node holds. ' +
    'The file is renamed into place after it has been synced and verified. An existing ' +
    'file is never overwritten.',
  operands: [['<file>', 'the file to write']],
  options: [
    listOption('--skip-nodes <ids>', 'nodes that are down; data that only they hold is not backed up'),
    ...connectionOptionsFor('quorum'),
  ],
  json: 'one JSON object: kind "dsys-quorum-backup"',
  examples: [
    ['dsys quorum backup monday.backup --url http://localhost:9101,http://localhost:9102', 'back the store up'],
  ],
  async run(context, { json = false, skipNodes = [], ...options }, [file]) {
    const operators = new StoreOperators(context, options);
    await refuseExisting(file!);
    const { status: latest } = await latestOf(operators);
    const nodes = new Map(membersOf(await operators.survey()).map(({ url, status }) => [status.id, url]));
    const missing = latest.ring.nodes.filter((id) => !nodes.has(id));
    const notSkipped = missing.filter((id) => !skipNodes.includes(id));
    if (notSkipped.length > 0) {
      throw inputError(
        `no response from ${notSkipped.map((id) => showText(id)).join(', ')}; the backup would miss data stored only there`,
        'Pass all nodes with --url. List nodes that are down with --skip-nodes.',
      );
    }

    const backup = await saveBackups(context, operators, { nodes, file: file!, read: openStoreBackup });
    const { cluster, keys, from } = backup;
    if (json) {
      await context.writeJson({ kind: 'dsys-quorum-backup', version: 1, file, cluster, from, missing, keys });
    } else {
      const missingText = missing.length === 0 ? '' : `, without ${missing.map((id) => showText(id)).join(', ')}`;
      await context.write(
        `${file}: ${count(keys)} keys of ${from.map((id) => showText(id)).join(', ')}${missingText}\n`,
      );
    }

    return EXIT.ok;
  },
};
