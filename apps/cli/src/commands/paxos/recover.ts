import { type LogDiskState, readLogDisk } from '@dsys/paxos';
import { recoverLog } from '@dsys/paxos/driver';
import type { CommandSpec } from '../../shared/command.ts';
import { confirm, yesOption } from '../../shared/confirm.ts';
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
  newClusterOptions,
  nextStepsText,
  planText,
  RECOVER_SUMMARY,
  type RecoverOptions,
  WHEN_TO_RECOVER,
} from '../log/recover.ts';
import { readNodeDisk } from '../wal/node-disk.ts';

/** `dsys paxos recover-from-survivor`: creates a new Multi-Paxos cluster from one node's data. */
export const recoverCommand: CommandSpec<RecoverOptions> = {
  name: 'recover-from-survivor',
  summary: RECOVER_SUMMARY,
  description:
    WHEN_TO_RECOVER +
    'It works only for Multi-Paxos. Slots that were chosen without this node are lost, even if they were acknowledged to clients. ' +
    'This node’s votes up to its first hole become chosen. Among several survivors, choose the one with the highest chosen slot, ' +
    'then the one with the most slots: see dsys paxos inspect. The survivor’s folder is not modified. Never restart the old ' +
    'cluster once the new one exists.',
  operands: [['<folder>', 'the survivor’s data folder; the node must be stopped']],
  options: [...newClusterOptions(), acceptDamageOption(), yesOption()],
  json: 'one JSON object: kind "dsys-multi-paxos-recovered"',
  examples: [
    [
      'dsys paxos recover-from-survivor data/n2 --into data/new --cluster shop-2',
      'recover from n2; prints what may be lost and prompts for confirmation',
    ],
  ],
  async run(context, options, [folder]) {
    const { into, cluster, acceptDamage = false, yes = false, json = false } = options;
    await checkTargetFolder(folder!, into);
    const { log, records, state } = await readNodeDisk('paxos', context, folder!, (disk) => ({
      ...disk,
      state: readLogDisk(disk.records),
    }));

    const member = firstMember(folder!, state.identity, state.members, options);
    const from = state.identity!;
    const wasDamaged = log.damage !== null || isUnderRepair(state);
    if (wasDamaged && !acceptDamage) throw damagedSurvivor(folder!, state.consecutiveIndex);

    await context.write(json ? '' : planText(context, folder!, from, cluster, planOf(state, member.id)));
    if (!(await confirm(context, `Create cluster ${showText(cluster)} from the remaining data?`, yes))) {
      return EXIT.finding;
    }

    await writeNodeDisk(into, (storage) =>
      recoverLog(storage, { cluster, member }, { records, snapshots: log.snapshots }),
    );

    if (json) {
      const kept = { index: state.consecutiveIndex };
      const summary = { folder: into, cluster, from, kept, newlyChosen: newlyChosen(state), wasDamaged, acceptDamage };
      await context.writeJson(withMaskedAddresses({ kind: 'dsys-multi-paxos-recovered', version: 1, ...summary }));
    } else {
      await context.write(nextStepsText(into, 'MultiPaxosNode'));
    }
    return EXIT.ok;
  },
};

/** After corruption, a node discards its votes. It has caught up once a configuration lists its new disk generation. */
function isUnderRepair({ identity, members, since }: LogDiskState): boolean {
  const { voters = [], learners = [] } = members ?? {};
  return since > 0 && ![...voters, ...learners].some((member) => member.id === identity!.id && member.since === since);
}

const newlyChosen = ({ chosenIndex, consecutiveIndex }: LogDiskState): { from: number; to: number } | null =>
  consecutiveIndex > chosenIndex ? { from: chosenIndex + 1, to: consecutiveIndex } : null;

function planOf(state: LogDiskState, id: string): [string, string][] {
  const last = count(state.consecutiveIndex);
  const uncertain = newlyChosen(state);
  return [
    ['kept', `everything up to slot ${last}`],
    ['lost', `all slots that the others chose after slot ${last}, even if they were acknowledged`],
    [
      'uncertain',
      uncertain === null
        ? 'no slots: all kept slots were chosen'
        : `slots ${count(uncertain.from)}..${last}: they may not have been chosen, but count from now on`,
    ],
    ['voters', `${state.members === null ? 'not known' : namesOf(state.members.voters)} → ${showText(id)} alone`],
  ];
}
