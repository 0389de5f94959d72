import type { Command } from 'commander';
import { addCommand, type Outcome } from '../../shared/command.ts';
import type { Context } from '../../shared/context.ts';
import { approveCommand } from './approve.ts';
import { backupCommand, restoreCommand, verifyCommand } from './backup.ts';
import { historyCommand } from './history.ts';
import { initCommand } from './init.ts';
import { inspectCommand } from './inspect.ts';
import { keysCommand } from './keys.ts';
import { reconfigureCommand } from './reconfigure.ts';
import { statusCommand } from './status.ts';

/** `dsys pbft …`: operates clusters of `@dsys/pbft`. */
export function addTo(family: Command, context: Context, outcome: Outcome): void {
  addCommand(family, initCommand, context, outcome);
  addCommand(family, keysCommand, context, outcome);
  addCommand(family, statusCommand, context, outcome);
  addCommand(family, historyCommand, context, outcome);
  addCommand(family, approveCommand, context, outcome);
  addCommand(family, reconfigureCommand, context, outcome);
  addCommand(family, backupCommand, context, outcome);
  addCommand(family, verifyCommand, context, outcome);
  addCommand(family, restoreCommand, context, outcome);
  addCommand(family, inspectCommand, context, outcome);
}
