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
import { RAFT } from './operators.js';
import { recoverCommand } from './recover.js';
import { restore } from './restore.js';
import { statusCommand } from './status.js';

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
