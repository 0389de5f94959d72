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
import { RAFT } from './operators.ts';
import { recoverCommand } from './recover.ts';
import { restore } from './restore.ts';
import { statusCommand } from './status.ts';

/** `dsys raft …`: operates clusters of `@dsys/raft`, running and stopped. */
export function addTo(family: Command, context: Context, outcome: Outcome): void {
  addCommand(family, statusCommand, context, outcome);
  addCommand(family, membersCommand, context, outcome);
  addCommand(family, addCommandOf(RAFT), context, outcome);
  addCommand(family, removeCommandOf(RAFT), context, outcome);
  addCommand(family, replaceCommandOf(RAFT), context, outcome);
  addCommand(family, transferCommandOf(RAFT), context, outcome);
  addCommand(family, activateCommandOf(RAFT), context, outcome);
  addCommand(family, repairCommandOf(RAFT), context, outcome);
  addCommand(family, resetClockCommandOf(RAFT), context, outcome);
  addCommand(family, pauseAlarmCommandOf(RAFT), context, outcome);
  addCommand(family, resumeAlarmCommandOf(RAFT), context, outcome);
  addCommand(family, backupCommand, context, outcome);
  addCommand(family, inspectCommand, context, outcome);
  addCommand(family, restoreCommandOf(RAFT, 'raft-wrong-backup', restore), context, outcome);
  addCommand(family, recoverCommand, context, outcome);
  addCommand(family, clearMarkCommandOf('raft'), context, outcome);
}
