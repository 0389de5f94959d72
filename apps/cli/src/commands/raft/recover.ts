import nodePath from 'node:path';
import { DamagedSurvivor, type RecoveryResult, recoverFromSurvivor } from '@dsys/raft';
import { restoreCluster } from '@dsys/raft/driver';
import { Option } from 'commander';
import { type CommandSpec, grouped, integerOption } from '../../shared/command.js';
import { confirm, yesOption } from '../../shared/confirm.js';
import type { Context } from '../../shared/context.js';
import { EXIT, inputError, usageError } from '../../shared/exit.js';
import { showText } from '../../shared/key.js';
import { count } from '../../shared/table.js';
import { facts } from '../log/facts.js';
import { namesOf } from '../log/members-text.js';
import { refuseFull, refuseSameName, writeNodeDisk } from '../log/new-folder.js';
import { type NodeDisk, readRaftDisk } from './disk.js';

interface RecoverOptions {
  readonly into: string;
  readonly cluster: string;
  readonly id?: string;
  readonly address?: string;
  readonly applied?: number;
  readonly acceptDamage?: true;
  readonly yes?: true;
}

/** `dsys raft recover-from-survivor`: creates a new cluster from one node's data after permanent quorum loss. */
export const recoverCommand: CommandSpec<RecoverOptions> = {
  name: 'recover-from-survivor',
  summary: 'MAY LOSE DATA: create a new cluster from one node’s data after permanent quorum loss',
  description:
    'Use this only when a majority of the disks is lost and there is no newer backup. Creates a single-voter cluster from the ' +
    'data of one node. Entries that were committed without this node are lost, even if they were ' +
    'acknowledged to clients. This node’s uncommitted entries become committed. Among several survivors, choose the one whose last entry has ' +
    'the highest term, then the one with the longest log: see dsys raft inspect. The survivor’s folder is not modified. Never ' +
    'restart the old cluster once the new one exists.',
  operands: [['<folder>', 'the survivor’s data folder; the node must be stopped']],
  options: [
    ...grouped('The new cluster:', [
      new Option('--into <folder>', 'the new data folder; must be empty or not exist').makeOptionMandatory(),
      new Option('--cluster <name>', 'the new name, which must differ from the old one').makeOptionMandatory(),
      new Option('--id <id>', 'the first node (default: the id of the survivor)'),
      new Option('--address <address>', 'the address at which others will reach it (default: the survivor’s address)'),
    ]),
    integerOption(
      '--applied <index>',
      'the last index that the survivor’s state machine has persisted, if it has its own storage; this entry is known to be committed',
      0,
      Number.MAX_SAFE_INTEGER,
    ),
    new Option('--accept-damage', 'use the survivor even if its disk is corrupted; more data may be lost'),
    yesOption(),
  ],
  json: 'one JSON object: kind "dsys-raft-recovered"',
  examples: [
    [
      'dsys raft recover-from-survivor data/n2 --into data/new --cluster shop-2',
      'recover from n2; prints what may be lost and prompts for confirmation',
    ],
  ],
  async run(context, options, [folder]) {
    const { into, cluster, acceptDamage = false, yes = false, json = false } = options;
    if (isWithin(folder!, into)) {
      throw usageError(`${into} is in the survivor’s folder, which is only read`, 'Choose a folder outside it.');
    }

    await refuseFull(into);
    const disk = await readRaftDisk(context, folder!);
    const survived = recoverDisk(folder!, disk, options);
    await context.write(json ? '' : plan(context, folder!, options, disk, survived));

    if (!(await confirm(context, `Create cluster ${showText(cluster)} from the remaining data?`, yes))) {
      return EXIT.finding;
    }

    const { snapshot, kept, newlyCommitted, wasDamaged, from } = survived;
    await writeNodeDisk(into, (storage) =>
      restoreCluster(storage, survived, snapshot && disk.log.snapshots.read(snapshot.name)),
    );

    if (json) {
      const summary = { folder: into, cluster, from, kept, newlyCommitted, wasDamaged, acceptDamage };
      await context.writeJson({ kind: 'dsys-raft-recovered', version: 1, ...summary });
    } else {
      await context.write(
        `\n${into} is written. Start the node with replicate() or RaftNode.restart, then add the other members on empty disks.\n`,
      );
    }

    return EXIT.ok;
  },
};

/** Whether a path is a folder or lies below it. Tests pass the path functions of another system. */
export function isWithin(
  folder: string,
  path: string,
  { isAbsolute, relative, sep }: typeof nodePath = nodePath,
): boolean {
  // On Windows, the way to another drive is an absolute path.
  const way = relative(folder, path);
  return !isAbsolute(way) && way.split(sep)[0] !== '..';
}

function recoverDisk(folder: string, { log, records, state }: NodeDisk, options: RecoverOptions): RecoveryResult {
  if (state.identity === null) {
    throw inputError(`${folder}: the disk has no node identity`, 'Use another survivor, or a backup.');
  }

  const { id = state.identity.id, cluster, applied = 0, acceptDamage = false } = options;
  const { voters = [], learners = [] } = state.configuration ?? {};
  const address = options.address ?? [...voters, ...learners].find((member) => member.id === id)?.address;
  if (address === undefined) throw usageError(`${id} has no address`, 'Add --address HOST:PORT.');

  refuseSameName(state.identity.cluster, cluster);
  try {
    return recoverFromSurvivor(records, {
      to: { cluster },
      member: { id, incarnation: 1, address },
      appliedIndex: applied,
      isDamaged: log.damage !== null,
      acceptDamage,
    });
  } catch (error) {
    if (!(error instanceof DamagedSurvivor)) throw error;
    throw inputError(
      `${folder}: the disk is damaged, and may be missing entries after ${count(error.keptIndex)} that another node has`,
      'Use another survivor; if there is none, add --accept-damage.',
    );
  }
}

function plan(
  context: Context,
  folder: string,
  { cluster, id }: RecoverOptions,
  { state }: NodeDisk,
  { kept, newlyCommitted, formerConfiguration, from }: RecoveryResult,
): string {
  const before = formerConfiguration === null ? 'not known' : namesOf(formerConfiguration.voters);
  const lines: [string, string][] = [
    ['kept', `everything up to entry ${count(kept.index)}, of term ${count(kept.term)}`],
    ['lost', `all entries that the others committed after entry ${count(kept.index)}, even if they were acknowledged`],
    [
      'uncertain',
      newlyCommitted === null
        ? 'no entries: all kept entries were committed'
        : `entries ${count(newlyCommitted.from)}..${count(newlyCommitted.to)}: they may not have been committed, but count from now on`,
    ],
    ['voters', `${before} → ${showText(id ?? from.id)} alone`],
    ['last term', `${count(state.term)}: a survivor with a later term may have more entries`],
  ];

  const head = `${folder}: node ${showText(from.id)} of cluster ${showText(from.cluster)} → the new cluster ${showText(cluster)}\n\n`;
  return `${head}${facts(context, lines)}\n  The old cluster must never be restarted.\n\n`;
}
