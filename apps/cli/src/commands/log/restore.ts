import { Option } from 'commander';
import { fromBackup } from '../../shared/backup-file.ts';
import { type CommandSpec, grouped } from '../../shared/command.ts';
import { EXIT } from '../../shared/exit.ts';
import { showText, withMaskedAddresses } from '../../shared/key.ts';
import { byteSize, count } from '../../shared/table.ts';
import { facts } from './facts.ts';
import type { LogFamily } from './family.ts';
import { namesOf } from './members-text.ts';
import { type Disk, RESTORE_ORDER, refuseFull, segmentOption } from './new-folder.ts';
import type { Member } from './target.ts';

interface RestoreOptions {
  readonly cluster: string;
  readonly id: string;
  readonly address: string;
  readonly segmentBytes?: number;
}

/** The new cluster, and its first node. */
export interface RestoreTarget {
  readonly cluster: string;
  readonly member: Member;
}

/** The contents of a backup. */
export interface Restored {
  readonly from: { readonly cluster: string; readonly id: string };
  readonly voters: readonly Member[];
  /** The contents, as text and as JSON fields. */
  readonly holds: string;
  readonly said: Readonly<Record<string, number>>;
  /** Overrides the protocol and node class for a backup that is not a log, which `replicate()` cannot open. */
  readonly kind?: string;
  readonly node?: string;
}

/** Describes the contents of a log backup, for `Restored`. */
export const upTo = (
  place: string,
  { index, bytes }: { readonly index: number; readonly bytes: number },
): Pick<Restored, 'holds' | 'said'> => ({
  holds: `everything up to ${place} ${count(index)}, ${byteSize(bytes)}`,
  said: { index, bytes },
});

/**
 * Builds the `restore` command, which creates a new cluster's first node from a backup. `restore` writes the folder.
 * `invalidBackupCode` is the error code for an invalid backup.
 */
export const restoreCommandOf = (
  family: LogFamily,
  invalidBackupCode: string,
  restore: (
    chunks: AsyncIterable<Uint8Array>,
    folder: string,
    restoreTarget: RestoreTarget,
    disk: Disk,
  ) => Promise<Restored>,
): CommandSpec<RestoreOptions> => ({
  name: 'restore',
  summary: 'restore a backup into the data folder of a new cluster’s first node',
  description:
    'Verifies the whole backup and creates a data folder from it. Start the node on that folder with replicate(), or with ' +
    `${family.node}.restart if you use the driver; it is the only voter. Start further nodes on empty disks and add them with ` +
    `members.add() or dsys ${family.name} add, respectively. The new cluster needs a different ` +
    'name, so that nodes of the two clusters never talk to each other.',
  operands: [
    ['<file>', `a file written by dsys ${family.name} backup`],
    ['<folder>', 'the first node’s data folder; must be empty or not exist'],
  ],
  options: grouped('The new cluster:', [
    new Option('--cluster <name>', 'the new name, which must differ from the old one').makeOptionMandatory(),
    new Option('--id <id>', 'the first node').makeOptionMandatory(),
    new Option('--address <address>', 'the address at which the other nodes will reach it').makeOptionMandatory(),
    segmentOption(),
  ]),
  json: `one JSON object: kind "dsys-${family.kind}-restored"`,
  examples: [
    [
      `dsys ${family.name} restore monday.backup data/n1 --cluster shop-2 --id n1 --address 10.0.0.1:7000`,
      'restore Monday’s backup as a separate cluster',
    ],
  ],
  async run(context, { cluster, id, address, segmentBytes, json = false }, [file, folder]) {
    await refuseFull(folder!, RESTORE_ORDER);
    const restoreTarget = { cluster, member: { id, incarnation: 1, address } };
    const restored = await fromBackup(context, { file: file!, invalidBackupCode }, (chunks) =>
      restore(chunks, folder!, restoreTarget, { segmentBytes, signal: context.signal }),
    );
    const { from, voters, holds, said, kind = family.kind, node } = restored;

    if (json) {
      await context.writeJson(
        withMaskedAddresses({ kind: `dsys-${kind}-restored`, version: 1, folder, cluster, id, from, ...said }),
      );
      return EXIT.ok;
    }

    const lines: [string, string][] = [
      ['from', `cluster ${showText(from.cluster)}, by its node ${showText(from.id)}`],
      ['holds', holds],
      ['voters', `${namesOf(voters)} → ${showText(id)} alone`],
    ];
    await context.write(`${folder}: node ${showText(id)} of the new cluster ${showText(cluster)}\n\n`);
    await context.write(facts(context, lines));

    const start = node === undefined ? `replicate() or ${family.node}.restart` : `${node}.restart`;
    await context.write(`\n  Start the node with ${start}, then add the other members.\n`);
    await context.write('  Restore only this member: start the others on empty directories.\n');
    return EXIT.ok;
  },
});
