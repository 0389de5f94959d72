import type { Command } from 'commander';
import { addCommand, type Outcome } from '../../shared/command.ts';
import type { Context } from '../../shared/context.ts';
import { buildCommand } from './build.ts';
import { filterCommand } from './filter.ts';

/** `dsys bloom …`: the tools of `@dsys/bloom`. */
export function addTo(family: Command, context: Context, outcome: Outcome): void {
  addCommand(family, buildCommand, context, outcome);
  addCommand(family, filterCommand, context, outcome);
}
