import type { Command } from 'commander';
import { addCommand, type Outcome } from '../../shared/command.ts';
import type { Context } from '../../shared/context.ts';
import { activateCommandOf } from '../log/activate.ts';
import { addCommandOf, removeCommandOf, replaceCommandOf } from '../log/change.ts';
import { pauseAlarmCommandOf, resumeAlarmCommandOf } from '../log/pause-alarm.ts';
import { repairCommandOf } from '../log/repair.ts';
import { resetClockCommandOf } from '../log/reset-clock.ts';
import { restoreCommandOf } from '../log/restore.ts';
import { clearMarkCommandOf } from '../log/safety-mark.ts';
import { transferCommandOf } from '../log/transfer.ts';
import { backupCommand } from './backup.ts';
import { inspectCommand } from './inspect.ts';
import { membersCommand } from './members.ts';
import { PAXOS } from './operators.ts';
import { recoverCommand } from './recover.ts';
import { restore } from './restore.ts';
import { statusCommand } from './status.ts';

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
