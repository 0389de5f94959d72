import type { Command } from 'commander';
import { addCommand, type Outcome } from '../../shared/command.js';
import type { Context } from '../../shared/context.js';
import { approveCommand } from './approve.js';
import { backupCommand, restoreCommand, verifyCommand } from './backup.js';
import { historyCommand } from './history.js';
import { initCommand } from './init.js';
import { inspectCommand } from './inspect.js';
import { keysCommand } from './keys.js';
import { reconfigureCommand } from './reconfigure.js';
import { statusCommand } from './status.js';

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
