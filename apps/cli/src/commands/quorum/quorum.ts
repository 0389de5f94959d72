import type { Command } from 'commander';
import { addCommand, type Outcome } from '../../shared/command.ts';
import type { Context } from '../../shared/context.ts';
import { addPrefixCommand } from './add-prefix.ts';
import { backupCommand } from './backup.ts';
import { addNodesCommand, removeNodesCommand, replaceNodeCommand } from './change.ts';
import { inspectCommand } from './inspect.ts';
import { restoreCommand } from './restore.ts';
import { ringCommand } from './ring.ts';
import { statusCommand } from './status.ts';

/** `dsys quorum …`: operates stores of `@dsys/quorum`. */
export function addTo(family: Command, context: Context, outcome: Outcome): void {
  addCommand(family, statusCommand, context, outcome);
  addCommand(family, ringCommand, context, outcome);
  addCommand(family, addNodesCommand, context, outcome);
  addCommand(family, removeNodesCommand, context, outcome);
  addCommand(family, replaceNodeCommand, context, outcome);
  addCommand(family, addPrefixCommand, context, outcome);
  addCommand(family, backupCommand, context, outcome);
  addCommand(family, restoreCommand, context, outcome);
  addCommand(family, inspectCommand, context, outcome);
}
