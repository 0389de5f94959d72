import type { Command } from 'commander';
import { addCommand, type Outcome } from '../../shared/command.js';
import type { Context } from '../../shared/context.js';
import { activateCommandOf } from '../log/activate.js';
import { addCommandOf, removeCommandOf, replaceCommandOf } from '../log/change.js';
import { pauseAlarmCommandOf, resumeAlarmCommandOf } from '../log/pause-alarm.js';
import { repairCommandOf } from '../log/repair.js';
import { resetClockCommandOf } from '../log/reset-clock.js';
import { restoreCommandOf } from '../log/restore.js';
import { clearMarkCommandOf } from '../log/safety-mark.js';
import { transferCommandOf } from '../log/transfer.js';
import { backupCommand } from './backup.js';
import { inspectCommand } from './inspect.js';
import { membersCommand } from './members.js';
import { PAXOS } from './operators.js';
import { recoverCommand } from './recover.js';
import { restore } from './restore.js';
import { statusCommand } from './status.js';

/**
 * `dsys paxos …`: inspects running and stopped `@dsys/paxos` nodes, and administers Multi-Paxos logs. Single-decree
 * Paxos has no backup: only the decided value is worth keeping, and `status --json` prints it. An acceptor restored
 * from an older copy of its folder would have lost promises.
 */
export function addTo(family: Command, context: Context, outcome: Outcome): void {
  addCommand(family, statusCommand, context, outcome);
  addCommand(family, membersCommand, context, outcome);
  addCommand(family, addCommandOf(PAXOS), context, outcome);
  addCommand(family, removeCommandOf(PAXOS), context, outcome);
  addCommand(family, replaceCommandOf(PAXOS), context, outcome);
  addCommand(family, transferCommandOf(PAXOS), context, outcome);
  addCommand(family, activateCommandOf(PAXOS), context, outcome);
  addCommand(family, repairCommandOf(PAXOS), context, outcome);
  addCommand(family, resetClockCommandOf(PAXOS), context, outcome);
  addCommand(family, pauseAlarmCommandOf(PAXOS), context, outcome);
  addCommand(family, resumeAlarmCommandOf(PAXOS), context, outcome);
  addCommand(family, backupCommand, context, outcome);
  addCommand(family, restoreCommandOf(PAXOS, 'paxos-wrong-backup', restore), context, outcome);
  addCommand(family, inspectCommand, context, outcome);
  addCommand(family, recoverCommand, context, outcome);
  addCommand(family, clearMarkCommandOf('paxos'), context, outcome);
}
