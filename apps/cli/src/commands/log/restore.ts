import { Option } from 'commander';
import { fromBackup } from '../../shared/backup-file.js';
import { type CommandSpec, grouped } from '../../shared/command.js';
import { EXIT } from '../../shared/exit.js';
import { showText } from '../../shared/key.js';
import { byteSize, count } from '../../shared/table.js';
import { facts } from './facts.js';
import type { LogFamily } from './family.js';
import { namesOf } from './members-text.js';
import { type Disk, refuseFull, segmentOption } from './new-folder.js';
import type { Member } from './target.js';

interface RestoreOptions {
  readonly cluster: string;
  readonly id: string;
  readonly address: string;
  readonly segmentBytes?: number;
}

/** The new cluster, and its first node. */
export interface Founder {
  readonly cluster: string;
  readonly member: Member;
}

/** The contents of a backup. */
export interface Restored {
  readonly from: { readonly cluster: string; readonly id: string };
  readonly voters: readonly Member[];
  /** All that is in it: in words, and as fields of the JSON. */
  readonly holds: string;
  readonly said: Readonly<Record<string, number>>;
  /** Where a backup is of another kind than others of the family: the protocol, and the class of a node. */
  readonly kind?: string;
  readonly node?: string;
}

/** All that the backup of a log holds, for `Restored`. */
export const upTo = (
  place: string,
  { index, bytes }: { readonly index: number; readonly bytes: number },
): Pick<Restored, 'holds' | 'said'> => ({
  holds: `everything up to ${place} ${count(index)}, ${byteSize(bytes)}`,
  said: { index, bytes },
});

/** Makes the first node of a new cluster from a backup; `restore` writes its folder. Files that are no backup have the error code `wrong`. */
export const restoreCommandOf = (
  family: LogFamily,
  wrong: string,
  restore: (chunks: AsyncIterable<Uint8Array>, folder: string, founder: Founder, disk: Disk) => Promise<Restored>,
): CommandSpec<RestoreOptions> => ({
  name: 'restore',
  summary: 'make a new cluster from a backup: writes the data folder of its first node',
  description:
    `Verifies the backup to its last byte, and makes a data folder from it. Start the node there with ${family.node}.restart; it is ` +
    `the only voter. Further nodes join on empty disks, and are added with dsys ${family.name} add. The new cluster needs another ` +
    'name, so that nodes of the two clusters never talk to each other.',
  operands: [
    ['<file>', `a file of dsys ${family.name} backup`],
    ['<folder>', 'the data folder of the first node: empty, or not there yet'],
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
      'the shop as it was on Monday, as a cluster of its own',
    ],
  ],
  async run(context, { cluster, id, address, segmentBytes, json = false }, [file, folder]) {
    await refuseFull(folder!);
    const founder = { cluster, member: { id, incarnation: 1, address } };
    const restored = await fromBackup(context, { file: file!, wrong }, (chunks) =>
      restore(chunks, folder!, founder, { segmentBytes, signal: context.signal }),
    );
    const { from, voters, holds, said, kind = family.kind, node = family.node } = restored;
    if (json) {
      await context.writeJson({ kind: `dsys-${kind}-restored`, version: 1, folder, cluster, id, from, ...said });
      return EXIT.ok;
    }
    const lines: [string, string][] = [
      ['from', `cluster ${showText(from.cluster)}, by its node ${showText(from.id)}`],
      ['holds', holds],
      ['voters', `${namesOf(voters)} → ${showText(id)} alone`],
    ];
    await context.write(`${folder}: node ${showText(id)} of the new cluster ${showText(cluster)}\n\n`);
    await context.write(facts(context, lines));
    await context.write(`\n  Start the node with ${node}.restart, then let others join, and add them.\n`);
    return EXIT.ok;
  },
});
