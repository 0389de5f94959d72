/** `dsys pbft backup`, `verify` and `restore`. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Cluster } from '@dsys/pbft';
import { openBackup, restoreReplica } from '@dsys/pbft/driver';
import { SigningKey } from '@dsys/pbft/keys';
import type { OperatorStatus } from '@dsys/pbft/operator';
import { DIRECTORY_FILES } from '@dsys/pbft/service';
import { Option } from 'commander';
import {
  type BackupTimeout,
  backupTimeoutOption,
  fromBackup,
  refuseExisting,
  saveBackup,
} from '../../shared/backup-file.ts';
import type { CommandSpec } from '../../shared/command.ts';
import type { Context } from '../../shared/context.ts';
import { EXIT, inputError } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { connectionOptionsFor, noneReached, type OperatorOptions, Operators } from '../../shared/operators.ts';
import { byteSize, count } from '../../shared/table.ts';
import { refuseFull, segmentOption, writeNodeDisk } from '../log/new-folder.ts';
import { clusterOption, readAs, readCluster } from './configuration.ts';

const INVALID_BACKUP_CODE = 'pbft-wrong-backup';

export const backupCommand: CommandSpec<OperatorOptions & BackupTimeout & { readonly cluster: string }> = {
  name: 'backup',
  summary: 'take an online backup, signed by a quorum',
  description:
    'Uses the most advanced replica, which waits for a stable checkpoint that includes every acknowledged write. The file is ' +
    'renamed into place after it has been synced and its signatures verified. An existing file is never overwritten.',
  operands: [['<file>', 'the file to write']],
  options: [clusterOption(), backupTimeoutOption(), ...connectionOptionsFor('pbft')],
  json: 'one JSON object: kind "dsys-pbft-backup"',
  examples: [
    ['dsys pbft backup monday.backup --cluster cluster.json --url http://localhost:9101', 'back the cluster up'],
  ],
  async run(context, { json = false, timeout, ...options }, [file]) {
    const operators = new Operators<OperatorStatus>(context, 'pbft', options);
    const cluster = await readCluster(context, options.cluster);
    await refuseExisting(file!);

    const found = await operators.survey();
    const live = found.filter(({ status }) => status?.health.live);
    const [source] = live.sort((a, b) => b.status!.executed - a.status!.executed);
    if (!source?.status) throw noneReached(found);

    const { id: from, executed } = source.status;
    const checkpoint = await saveBackup(context, operators, {
      url: source.url,
      file: file!,
      timeout,
      async read(chunks) {
        const { checkpoint: snapshot, bytes } = await openBackup(chunks, cluster);
        if (snapshot.sequence >= executed) return { snapshot, bytes };
        throw inputError(
          `${source.url} has executed slot ${count(executed)}, but its backup ends at slot ${count(snapshot.sequence)}`,
          'Retry without that URL.',
        );
      },
    });

    if (json) {
      await context.writeJson({ kind: 'dsys-pbft-backup', version: 1, file, from, checkpoint });
    } else {
      await context.write(
        `${file}: everything up to slot ${count(checkpoint.sequence)}, ${byteSize(checkpoint.bytes)}, from ${showText(from)}\n`,
      );
    }

    return EXIT.ok;
  },
};

export const verifyCommand: CommandSpec<{ readonly cluster: string }> = {
  name: 'verify',
  summary: 'check that a quorum has signed the state in a backup',
  description:
    'Verifies the history, the checkpoint’s signatures and the snapshot’s digest, and prints the restoredFrom field that a cluster ' +
    'needs in order to start from this backup. Exits with 3 if the backup is corrupted or forged.',
  operands: [['<file>', 'a file written by dsys pbft backup']],
  options: [clusterOption()],
  json: 'one JSON object: kind "dsys-pbft-verified"',
  examples: [['dsys pbft verify monday.backup --cluster cluster.json', 'verify a backup from another member']],
  async run(context, { json = false, ...options }, [file]) {
    const cluster = await readCluster(context, options.cluster);
    const { checkpoint, configuration } = await fromBackup(
      context,
      { file: file!, invalidBackupCode: INVALID_BACKUP_CODE },
      async (chunks) => {
        const backup = await openBackup(chunks, cluster);
        for await (const _ of backup.bytes) context.throwIfStopped();
        return backup;
      },
    );
    const { epoch } = configuration;

    if (json) {
      await context.writeJson({ kind: 'dsys-pbft-verified', version: 1, file, epoch, checkpoint });
    } else {
      await context.write(`${file}: valid, up to slot ${count(checkpoint.sequence)} in epoch ${epoch}\n\n`);
      await context.write('To restore it, add this to the new cluster’s configuration:\n');
      await context.write(`  "restoredFrom": ${JSON.stringify(checkpoint)}\n`);
    }

    return EXIT.ok;
  },
};

interface RestoreOptions {
  readonly cluster: string;
  readonly id: string;
  readonly segmentBytes?: number;
}

export const restoreCommand: CommandSpec<RestoreOptions> = {
  name: 'restore',
  summary: 'restore a backup into the data folder of a new cluster’s replica',
  description:
    'The new cluster needs a new name, and the restoredFrom field that dsys pbft verify prints. Start the replica on the folder with ' +
    'replicate or PbftNode.restart. The other replicas can restore the same file, or bootstrap on empty storage and fetch the state.',
  operands: [
    ['<file>', 'a file written by dsys pbft backup'],
    ['<folder>', 'a directory fresh from dsys pbft init, or an empty data folder for a PbftNode'],
  ],
  options: [
    clusterOption('the new cluster’s configuration, as JSON'),
    new Option('--id <id>', 'the replica that will own the folder').makeOptionMandatory(),
    segmentOption(),
  ],
  json: 'one JSON object: kind "dsys-pbft-restored"',
  examples: [['dsys pbft restore monday.backup data/acme --cluster cluster-2.json --id acme', 'restore one replica']],
  async run(context, { json = false, id, segmentBytes, ...options }, [file, folder]) {
    const cluster = await readCluster(context, options.cluster);
    if (cluster.restoredFrom === undefined) {
      throw inputError(`${options.cluster} has no restoredFrom field`, 'Add the one that dsys pbft verify prints.');
    }

    const isService = existsSync(join(folder!, DIRECTORY_FILES.key));
    const log = isService ? await logOfUnusedKey(context, folder!, cluster, id) : folder!;
    await refuseFull(log);

    await fromBackup(context, { file: file!, invalidBackupCode: INVALID_BACKUP_CODE }, (chunks) =>
      writeNodeDisk(log, (storage) => restoreReplica(storage, chunks, { cluster, id }), {
        segmentBytes,
        signal: context.signal,
      }),
    );

    const { name, restoredFrom: checkpoint } = cluster;
    if (json) {
      await context.writeJson({ kind: 'dsys-pbft-restored', version: 1, folder, cluster: name, id, checkpoint });
    } else {
      await context.write(
        `${folder}: replica ${showText(id)} of cluster ${showText(name)}; start it with ${isService ? 'replicate' : 'PbftNode.restart'}\n`,
      );
    }

    return EXIT.ok;
  },
};

/** Returns the path of the log in a service's directory. A key that has voted must never get a new log. */
async function logOfUnusedKey(context: Context, folder: string, { replicas }: Cluster, id: string): Promise<string> {
  if (!existsSync(join(folder, DIRECTORY_FILES.unused))) {
    throw inputError(`the key in ${folder} has been used`, 'Restore into a new directory from dsys pbft init.');
  }
  const { publicKey } = await readAs(context, join(folder, DIRECTORY_FILES.key), (text) => SigningKey.from(text));
  if (!replicas.some((each) => each.id === id && each.publicKey === `${publicKey}`)) {
    throw inputError(`the key in ${folder} is not that of ${showText(id)}`, 'Check --id and --cluster.');
  }
  return join(folder, DIRECTORY_FILES.log);
}
