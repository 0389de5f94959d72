import { openLogBackup } from '@dsys/paxos';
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
import { connectionOptionsFor, type OperatorOptions } from '../../shared/operators.ts';
import { byteSize, count } from '../../shared/table.ts';
import { logOperators } from './operators.ts';
import { backUpRegisters, registersAmong } from './registers-backup.ts';

/** `dsys paxos backup`: writes everything that is chosen in a log, or all registers, into a file. */
export const backupCommand: CommandSpec<OperatorOptions & BackupTimeout & RescueFlag> = {
  name: 'backup',
  summary: 'take an online backup of a Multi-Paxos log or of CASPaxos registers',
  description:
    'For a log, uses a follower if --url lists one, to reduce load on the leader. The node takes a snapshot, which is the main cost of a ' +
    'backup. For registers, contacts all listed nodes, and a majority must respond; --timeout does not apply. ' +
    'The file is renamed into place after it has been synced and verified. An existing file is never overwritten.',
  operands: [['<file>', 'the file to write']],
  options: [rescueOption(), backupTimeoutOption(), ...connectionOptionsFor('paxos')],
  json: 'one JSON object: kind "dsys-multi-paxos-backup" or "dsys-cas-register-backup"',
  examples: [
    ['dsys paxos backup monday.backup --url http://localhost:9101,http://localhost:9102', 'back the nodes up'],
  ],
  async run(context, { json = false, rescue = false, timeout, ...options }, [file]) {
    await refuseExisting(file!);
    const registers = await registersAmong(context, options);
    if (registers.length > 0) return backUpRegisters(context, options, { nodes: registers, file: file!, json });

    const operators = logOperators(context, options);
    const { url, status } = await (rescue ? operators.mostApplied((text) => context.note(text)) : operators.source());
    const { id } = status;
    const { index, bytes } = await saveBackup(context, operators, {
      url,
      file: file!,
      timeout,
      rescue,
      read: openLogBackup,
    });
    if (json) {
      await context.writeJson({ kind: 'dsys-multi-paxos-backup', version: 1, file, from: id, index, bytes });
    } else {
      await context.write(`${file}: everything up to slot ${count(index)}, ${byteSize(bytes)}, by ${showText(id)}\n`);
    }

    return EXIT.ok;
  },
};
