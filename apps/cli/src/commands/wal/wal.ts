import type { Command } from 'commander';
import { addCommand, type Outcome } from '../../shared/command.ts';
import type { Context } from '../../shared/context.ts';
import { inspectCommand } from './inspect.ts';
import { verifyCommand } from './verify.ts';

/** `dsys wal …`: the tools of `@dsys/wal`. */
export function addTo(family: Command, context: Context, outcome: Outcome): void {
  addCommand(family, inspectCommand, context, outcome);
  addCommand(family, verifyCommand, context, outcome);
}
