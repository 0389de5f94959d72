import { DamagedSurvivor, type RecoveryResult, recoverFromSurvivor } from '@dsys/raft';
import { restoreCluster } from '@dsys/raft/driver';
import { type CommandSpec, integerOption } from '../../shared/command.ts';
import { confirm, yesOption } from '../../shared/confirm.ts';
import type { Context } from '../../shared/context.ts';
import { EXIT } from '../../shared/exit.ts';
import { showText, withMaskedAddresses } from '../../shared/key.ts';
import { count } from '../../shared/table.ts';
import { namesOf } from '../log/members-text.ts';
import { writeNodeDisk } from '../log/new-folder.ts';
import {
  acceptDamageOption,
  checkTargetFolder,
  damagedSurvivor,
  firstMember,
  KV_RECOVERY_STEPS,
  newClusterOptions,
  nextStepsText,
  planText,
  RECOVER_SUMMARY,
  type RecoverOptions,
  WHEN_TO_RECOVER,
} from '../log/recover.ts';
import { type NodeDisk, readRaftDisk } from './disk.ts';

interface RaftRecoverOptions extends RecoverOptions {
  readonly applied?: number;
}

/** `dsys raft recover-from-survivor`: creates a new cluster from one node's data after permanent quorum loss. */
export const recoverCommand: CommandSpec<RaftRecoverOptions> = {
  name: 'recover-from-survivor',
  summary: RECOVER_SUMMARY,
  description:
    WHEN_TO_RECOVER +
    'Entries that were committed without this node are lost, even if they were ' +
    'acknowledged to clients. This node’s uncommitted entries become committed. Among several survivors, choose the one whose last entry has ' +
    'the highest term, then the one with the longest log: see dsys raft inspect. The survivor’s folder is not modified. Never ' +
    'restart the old cluster once the new one exists.',
  operands: [['<folder>', 'the survivor’s data folder; the node must be stopped']],
  options: [
    ...newClusterOptions(),
    integerOption(
      '--applied <index>',
      'the last index that the survivor’s state machine has persisted, if it has its own storage; this entry is known to be committed',
      0,
      Number.MAX_SAFE_INTEGER,
    ),
    acceptDamageOption(),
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
    await checkTargetFolder(folder!, into);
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
      await context.writeJson(withMaskedAddresses({ kind: 'dsys-raft-recovered', version: 1, ...summary }));
    } else {
      await context.write(`${nextStepsText(into, 'RaftNode')}${KV_RECOVERY_STEPS}\n`);
    }

    return EXIT.ok;
  },
};

function recoverDisk(folder: string, { log, records, state }: NodeDisk, options: RaftRecoverOptions): RecoveryResult {
  const { cluster, applied = 0, acceptDamage = false } = options;
  const member = firstMember(folder, state.identity, state.configuration, options);
  try {
    return recoverFromSurvivor(records, {
      to: { cluster },
      member,
      appliedIndex: applied,
      isDamaged: log.damage !== null,
      acceptDamage,
    });
  } catch (error) {
    if (!(error instanceof DamagedSurvivor)) throw error;
    throw damagedSurvivor(folder, error.keptIndex);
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

  return planText(context, folder, from, cluster, lines);
}
