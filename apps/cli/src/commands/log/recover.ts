/** The parts of `recover-from-survivor` that Raft and Multi-Paxos share. */
import nodePath from 'node:path';
import { Option } from 'commander';
import { grouped } from '../../shared/command.ts';
import type { Context } from '../../shared/context.ts';
import { type CommandError, inputError, usageError } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { count } from '../../shared/table.ts';
import { facts } from './facts.ts';
import { refuseFull, refuseSameName } from './new-folder.ts';

export interface RecoverOptions {
  readonly into: string;
  readonly cluster: string;
  readonly id?: string;
  readonly address?: string;
  readonly acceptDamage?: true;
  readonly yes?: true;
}

interface Identity {
  readonly cluster: string;
  readonly id: string;
}

interface Member {
  readonly id: string;
  readonly incarnation: number;
  readonly address: string;
}

export const RECOVER_SUMMARY = 'MAY LOSE DATA: create a new cluster from one node’s data after permanent quorum loss';

export const WHEN_TO_RECOVER: string =
  'Use this when a majority of the disks is lost and there is no newer backup, to restore a volume snapshot, or to keep the ' +
  'history of a node that stopped with SafetyViolation. Creates a single-voter cluster from the data of one node. ';

export const newClusterOptions = (): readonly Option[] =>
  grouped('The new cluster:', [
    new Option('--into <folder>', 'the new data folder; must be empty or not exist').makeOptionMandatory(),
    new Option('--cluster <name>', 'the new name, which must differ from the old one').makeOptionMandatory(),
    new Option('--id <id>', 'the first node (default: the id of the survivor)'),
    new Option('--address <address>', 'the address at which others will reach it (default: the survivor’s address)'),
  ]);

export const acceptDamageOption = (): Option =>
  new Option('--accept-damage', 'use the survivor even if its disk is corrupted; more data may be lost');

/** Rejects a target folder that is in the survivor's, or is not empty. */
export async function checkTargetFolder(folder: string, into: string): Promise<void> {
  if (isWithin(folder, into)) {
    throw usageError(`${into} is in the survivor’s folder, which is only read`, 'Choose a folder outside it.');
  }
  await refuseFull(into);
}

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

/** Returns the only member of the new cluster. By default, it has the survivor's ID and address. */
export function firstMember(
  folder: string,
  survivor: Identity | null,
  members: { readonly voters: readonly Member[]; readonly learners: readonly Member[] } | null,
  options: RecoverOptions,
): Member {
  if (survivor === null) {
    throw inputError(`${folder}: the disk has no node identity`, 'Use another survivor, or a backup.');
  }

  const { id = survivor.id, cluster } = options;
  const { voters = [], learners = [] } = members ?? {};
  const address = options.address ?? [...voters, ...learners].find((member) => member.id === id)?.address;
  if (address === undefined) throw usageError(`${id} has no address`, 'Add --address HOST:PORT.');

  refuseSameName(survivor.cluster, cluster);
  return { id, incarnation: 1, address };
}

export const damagedSurvivor = (folder: string, keptIndex: number): CommandError =>
  inputError(
    `${folder}: the disk is damaged, and may be missing entries after ${count(keptIndex)} that another node has`,
    'Use another survivor; if there is none, add --accept-damage.',
  );

/** Formats what the recovery keeps and loses, which the operator must confirm. */
export function planText(
  context: Context,
  folder: string,
  from: Identity,
  cluster: string,
  lines: [string, string][],
): string {
  const head = `${folder}: node ${showText(from.id)} of cluster ${showText(from.cluster)} → the new cluster ${showText(cluster)}\n\n`;
  return `${head}${facts(context, lines)}\n  The old cluster must never be restarted.\n\n`;
}

export const nextStepsText = (into: string, nodeClass: string): string =>
  `\n${into} is written. Start the node with replicate() or ${nodeClass}.restart, then add the other members on empty disks.\n`;

/** The key-value store runs on Raft, and has its own commands to start and add members. */
export const KV_RECOVERY_STEPS: string =
  'For the key-value store, start the recovered folder with dsys kv serve, and add each other member with dsys kv add.';
