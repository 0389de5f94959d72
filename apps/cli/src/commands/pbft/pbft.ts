import type { Command } from 'commander';
import { addCommand, type Outcome } from '../../shared/command.js';
import type { Context } from '../../shared/context.js';
import { inspectCommand } from './inspect.js';
import { keysCommand } from './keys.js';
import { statusCommand } from './status.js';

/** `dsys pbft …`: operates clusters of `@dsys/pbft`. */
export function addTo(family: Command, context: Context, outcome: Outcome): void {
  addCommand(family, keysCommand, context, outcome);
  addCommand(family, statusCommand, context, outcome);
  addCommand(family, inspectCommand, context, outcome);
}
