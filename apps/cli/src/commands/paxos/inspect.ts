import { readDisk, readLogDisk, readRegisterDisk } from '@dsys/paxos';
import type { CommandSpec } from '../../shared/command.js';
import type { Context } from '../../shared/context.js';
import { EXIT } from '../../shared/exit.js';
import type { ClosedRecords } from '../wal/closed-log.js';
import { readNodeDisk } from '../wal/node-disk.js';
import { decisionJson, decisionOverview } from './decision-disk.js';
import { logJson, logOverview } from './log-disk.js';
import { registerJson, registerOverview } from './register-disk.js';

/** `dsys paxos inspect`: shows the data folder of a node. */
export const inspectCommand: CommandSpec<object> = {
  name: 'inspect',
  summary: 'show the data folder of a stopped node: its promise, vote and decision, or its log, or its registers',
  description:
    'Reads the folder as the node would at its start, and changes nothing. Damage is a finding (exit code 1): an acceptor that ' +
    'has lost records never votes again, and still learns the decision, or serves requests; a node of a log is brought up to date. A torn ' +
    'tail is no finding, since nobody has heard of it.',
  operands: [['<folder>', 'the folder that openLog was given']],
  options: [],
  json:
    'one JSON object: kind "dsys-paxos-disk", values in hexadecimal; for a log "dsys-multi-paxos-disk", for registers ' +
    '"dsys-cas-register-disk"',
  examples: [['dsys paxos inspect data/n1', 'whose disk is this, and what has it promised?']],
  async run(context, { json = false }, [folder]) {
    const { text, said, isWell } = await readNodeDisk('paxos', context, folder!, (disk) =>
      shown(context, folder!, disk),
    );
    if (json) await context.writeJson(said);
    else await context.write(text);
    return isWell ? EXIT.ok : EXIT.finding;
  },
};

/** The contents of a node's data folder, for people and for programs. */
interface Shown {
  readonly text: string;
  readonly said: object;
  readonly isWell: boolean;
}

/** The records say of which kind the node is. Those of a node that has only begun are alike for a decision and for registers. */
function shown(context: Context, folder: string, { log, records }: ClosedRecords): Shown {
  const isWhole = log.damage === null;
  const ofLog = orNull(() => readLogDisk(records));
  if (ofLog !== null && ofLog.identity !== null) {
    const disk = { log, state: ofLog };
    return { text: logOverview(context, folder, disk), said: logJson(disk), isWell: isWhole };
  }
  const ofDecision = orNull(() => readDisk(records));
  const ofRegisters = ofDecision === null ? orNull(() => readRegisterDisk(records)) : null;
  if (ofRegisters !== null) {
    const disk = { log, state: ofRegisters };
    const isWell = isWhole && !ofRegisters.hasForgotten;
    return { text: registerOverview(context, folder, disk), said: registerJson(disk), isWell };
  }
  const disk = { log, state: ofDecision ?? readDisk(records) }; // which says what is wrong with them
  const isWell = isWhole && !disk.state.hasForgotten;
  return { text: decisionOverview(context, folder, disk), said: decisionJson(disk), isWell };
}

/** Null for the records of another program. */
function orNull<T>(read: () => T): T | null {
  try {
    return read();
  } catch {
    return null;
  }
}
