import { restoreKv, WrongBackup } from '@dsys/kv';
import { Option } from 'commander';
import { type CommandSpec, grouped } from '../../shared/command.ts';
import { EXIT, inputError } from '../../shared/exit.ts';
import { cannotRead } from '../../shared/file.ts';
import { showText } from '../../shared/key.ts';
import { shellWord } from '../../shared/shell-word.ts';
import { byteSize, count, plural } from '../../shared/table.ts';
import { facts } from '../log/facts.ts';
import { withBackupProgress } from './backup-progress.ts';
import { commandErrorOf } from './errors.ts';
import { writeDocument } from './output.ts';

interface RestoreOptions {
  readonly cluster: string;
  readonly id: string;
  readonly address: string;
  readonly dropAuth?: boolean;
}

const FLAGS = {
  name: '--cluster',
  id: '--id',
  address: '--address',
  dir: '<folder>',
  dropAuth: ['--drop-auth', 'Restrict access with client certificates: dsys kv serve --cert, --key and --ca.'],
} as const;
/** Also the default of `--quota-bytes`. */
const GIB = 2 ** 30;

/** `dsys kv restore`: creates a new cluster's first member from a backup. */
export const restoreCommand: CommandSpec<RestoreOptions> = {
  name: 'restore',
  summary: 'restore a backup into the data folder of a new cluster’s first member',
  description:
    'Verifies the whole backup and creates a data folder from it. Start the member with dsys kv serve or openKv(); it is the only ' +
    'voter. Before it serves a client, it raises the revision above every revision of the old cluster, so that fencing tokens ' +
    'keep rising, and compacts the history. Then add the other members. The file may be a snapshot of etcd 3.4 or 3.5, whose ' +
    'keys keep their revisions, versions and leases.',
  operands: [
    ['<file>', 'a file from dsys kv backup, dsys raft backup, backup() or etcdctl snapshot save'],
    ['<folder>', 'the first member’s data folder; must be empty or not exist'],
  ],
  options: grouped('The new cluster:', [
    new Option('--cluster <name>', 'the new name, which must differ from the old one').makeOptionMandatory(),
    new Option('--id <id>', 'the first member').makeOptionMandatory(),
    new Option('--address <address>', 'the address at which the other members will reach it').makeOptionMandatory(),
    new Option('--drop-auth', 'accept a snapshot of etcd with authentication enabled, and drop its users and roles'),
  ]),
  json: 'one JSON object: kind "dsys-kv-restored"',
  examples: [
    [
      'dsys kv restore monday.backup data/n1 --cluster shop-2 --id n1 --address 10.0.0.1:2380',
      'restore Monday’s backup',
    ],
    ['dsys kv restore etcd.db data/n1 --cluster shop --id n1 --address 10.0.0.1:2380', 'migrate from etcd'],
  ],
  async run(context, { cluster, id, address, dropAuth = false, json }, [file, folder]) {
    const { signal } = context;
    const restored = await withBackupProgress(context, (onProgress) =>
      restoreKv({ backup: file!, dir: folder!, name: cluster, id, address, dropAuth, signal, onProgress }),
    ).catch((error: NodeJS.ErrnoException) => {
      context.throwIfStopped();
      if (error instanceof WrongBackup) throw inputError(`${file}: ${error.message}`);
      if (error.code === undefined || error.code === 'bad-option') throw commandErrorOf(error, FLAGS);
      if (error.path === file || error.code === 'EISDIR') throw cannotRead(file!, error);
      throw inputError(`${folder} can't be written: ${error.message}`);
    });

    if (json) {
      await writeDocument(context, 'restored', { folder, cluster, id, ...restored });
      return EXIT.ok;
    }

    const { format, from, keys, leases, revision, usedBytes } = restored;
    const start = ['--cluster', cluster, '--id', id, '--dir', folder!, '--members', `${id}=${address}`].map(shellWord);
    const quotaBytes = Math.ceil((2 * usedBytes) / GIB) * GIB;
    if (quotaBytes > GIB) start.push('--quota-bytes', `${quotaBytes}`);
    await context.write(`${folder}: member ${showText(id)} of the new cluster ${showText(cluster)}\n\n`);

    await context.write(
      facts(context, [
        ['from', format === 'etcd' ? 'etcd' : `cluster ${showText(from.name)}, by its member ${showText(from.id)}`],
        ['holds', `${plural(keys, 'key')} and ${plural(leases, 'lease')}, at revision ${count(revision)}`],
        ['size', byteSize(usedBytes)],
      ]),
    );

    await context.write(`\n  Start it, and then add the other members:\n\n  dsys kv serve ${start.join(' ')}\n`);
    return EXIT.ok;
  },
};
