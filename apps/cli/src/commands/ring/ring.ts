import type { Command } from 'commander';
import { addCommand, type Outcome } from '../../shared/command.ts';
import type { Context } from '../../shared/context.ts';
import { compareCommand } from './compare.ts';
import { dialectsCommand } from './dialects.ts';
import { explainCommand } from './explain.ts';
import { ownershipCommand } from './ownership.ts';
import { planCommand } from './plan.ts';
import { nodesCommand } from './show-nodes.ts';

/** `dsys ring …`: the tools of `@dsys/hashring`. */
export function addTo(family: Command, context: Context, outcome: Outcome): void {
  addCommand(family, planCommand, context, outcome);
  addCommand(family, explainCommand, context, outcome);
  addCommand(family, compareCommand, context, outcome);
  addCommand(family, ownershipCommand, context, outcome);
  addCommand(family, nodesCommand, context, outcome);
  addCommand(family, dialectsCommand, context, outcome);
}
