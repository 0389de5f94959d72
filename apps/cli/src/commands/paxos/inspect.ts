import { readDisk, readLogDisk, readRegisterDisk } from '@dsys/paxos';
import { callEntriesAfterSnapshot } from '@dsys/paxos/service';
import { hasSafetyMark } from '@dsys/raft/driver';
import type { CommandSpec } from '../../shared/command.ts';
import type { Context } from '../../shared/context.ts';
import { EXIT } from '../../shared/exit.ts';
import { withMaskedAddresses } from '../../shared/key.ts';
import { safetyMarkText } from '../log/safety-mark.ts';
import { checkSnapshot, checkSnapshotOption, type SnapshotCheckOptions } from '../log/snapshot-check.ts';
import type { ClosedRecords } from '../wal/closed-log.ts';
import { readNodeDisk } from '../wal/node-disk.ts';
import { decisionJson, decisionOverview } from './decision-disk.ts';
import { logJson, logOverview } from './log-disk.ts';
import { registerJson, registerOverview } from './register-disk.ts';

/** `dsys paxos inspect`: shows the data folder of a node. */
export const inspectCommand: CommandSpec<SnapshotCheckOptions> = {
  name: 'inspect',
  summary: 'show a stopped node’s data folder: its promise, vote and decision, log, or registers',
  description:
    'Reads the folder as the node would at startup, without modifying it. Exits with 1 if it is corrupted. An acceptor that ' +
    'has lost records never votes again, but still learns the decision or serves requests; a Multi-Paxos node is repaired by the leader. A torn ' +
    'tail is not an error, because it was never acknowledged. Also exits with 1 if the node has stopped with SafetyViolation.',
  operands: [['<folder>', 'the folder passed to openLog']],
  options: [checkSnapshotOption()],
  json:
    'one JSON object: kind "dsys-paxos-disk", values in hexadecimal; for a log "dsys-multi-paxos-disk", for registers ' +
    '"dsys-cas-register-disk"',
  examples: [
    ['dsys paxos inspect data/n1', 'show the node’s identity and promises'],
    ['dsys paxos inspect data/n1 --check-snapshot', 'check that no call is left to replay'],
  ],
  async run(context, options, [folder]) {
    const { log, text, said, isHealthy, callEntries } = await readNodeDisk('paxos', context, folder!, (disk) => ({
      log: disk.log,
      ...shown(context, folder!, disk),
    }));
    const safetyMark = await hasSafetyMark(log);
    const check = options.checkSnapshot && checkSnapshot(context, callEntries);

    if (options.json) {
      await context.writeJson(withMaskedAddresses({ ...said, safetyMark, ...check?.json }));
    } else {
      const markText = safetyMark ? safetyMarkText(context, 'paxos') : '';
      await context.write(text + markText + (check?.text ?? ''));
    }
    return (check?.isPassed ?? isHealthy) && !safetyMark ? EXIT.ok : EXIT.finding;
  },
};

/** The contents of a node's data folder, as text and as JSON. */
interface Shown {
  readonly text: string;
  readonly said: object;
  readonly isHealthy: boolean;
  /** The entries with calls after the snapshot. Only an undamaged Multi-Paxos log has this number. */
  readonly callEntries?: number | undefined;
}

/**
 * Detects the kind of node from its records. A newly initialized folder looks the same for single-decree Paxos and
 * CASPaxos.
 */
function shown(context: Context, folder: string, { log, records }: ClosedRecords): Shown {
  const isWhole = log.damage === null;
  const ofLog = orNull(() => readLogDisk(records));
  if (ofLog !== null && ofLog.identity !== null) {
    const disk = { log, state: ofLog };
    const callEntries = isWhole ? callEntriesAfterSnapshot(records) : undefined;
    return { text: logOverview(context, folder, disk), said: logJson(disk), isHealthy: isWhole, callEntries };
  }

  const ofDecision = orNull(() => readDisk(records));
  const ofRegisters = ofDecision === null ? orNull(() => readRegisterDisk(records)) : null;
  if (ofRegisters !== null) {
    const disk = { log, state: ofRegisters };
    const isHealthy = isWhole && !ofRegisters.hasLostState;
    return { text: registerOverview(context, folder, disk), said: registerJson(disk), isHealthy };
  }

  const disk = { log, state: ofDecision ?? readDisk(records) }; // throws an error that describes the invalid records
  const isHealthy = isWhole && !disk.state.hasLostState;
  return { text: decisionOverview(context, folder, disk), said: decisionJson(disk), isHealthy };
}

/** Returns null if the records were written by another protocol. */
function orNull<T>(read: () => T): T | null {
  try {
    return read();
  } catch {
    return null;
  }
}
