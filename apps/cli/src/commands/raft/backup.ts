import { openBackup } from '@dsys/raft';
import {
  type BackupTimeout,
  backupTimeoutOption,
  type RescueFlag,
  refuseExisting,
  rescueOption,
  saveBackup,
} from '../../shared/backup-file.ts';
import type { CommandSpec } from '../../shared/command.ts';
import { EXIT } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { byteSize, count } from '../../shared/table.ts';
import { type OperatorOptions, operatorOptions, operatorsOf } from './operators.ts';

/** `dsys raft backup`: writes all committed entries into a file. */
export const backupCommand: CommandSpec<OperatorOptions & BackupTimeout & RescueFlag> = {
  name: 'backup',
  summary: 'take an online backup of the committed state',
  description:
    'Uses a follower if --url lists one, to reduce load on the leader. The node takes a snapshot, which is the main cost of a backup. ' +
    'The file is renamed into place after it has been synced and verified. An existing file is never overwritten.',
  operands: [['<file>', 'the file to write']],
  options: [rescueOption(), backupTimeoutOption(), ...operatorOptions()],
  json: 'one JSON object: kind "dsys-raft-backup"',
  examples: [
    ['dsys raft backup monday.backup --url http://localhost:9101,http://localhost:9102', 'back the cluster up'],
  ],
  async run(context, { json = false, rescue = false, timeout, ...options }, [file]) {
    const operators = operatorsOf(context, options);
    await refuseExisting(file!);
    const { url, status } = await (rescue ? operators.mostApplied((text) => context.note(text)) : operators.source());
    const { id } = status;
    const { index, term, bytes } = await saveBackup(context, operators, {
      url,
      file: file!,
      timeout,
      rescue,
      read: openBackup,
    });

    if (json) {
      await context.writeJson({ kind: 'dsys-raft-backup', version: 1, file, from: id, index, term, bytes });
    } else {
      await context.write(`${file}: everything up to entry ${count(index)}, ${byteSize(bytes)}, by ${showText(id)}\n`);
    }
    return EXIT.ok;
  },
};
