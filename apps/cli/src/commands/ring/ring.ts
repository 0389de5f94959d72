import type { Command } from 'commander';
import { addCommand, type Outcome } from '../../shared/command.js';
import type { Context } from '../../shared/context.js';
import { compareCommand } from './compare.js';
import { dialectsCommand } from './dialects.js';
import { explainCommand } from './explain.js';
import { ownershipCommand } from './ownership.js';
import { planCommand } from './plan.js';
import { nodesCommand } from './show-nodes.js';

/** `dsys ring …`: the tools of `@dsys/hashring`. */
export function addTo(family: Command, context: Context, outcome: Outcome): void {
  addCommand(family, planCommand, context, outcome);
  addCommand(family, explainCommand, context, outcome);
  addCommand(family, compareCommand, context, outcome);
  addCommand(family, ownershipCommand, context, outcome);
  addCommand(family, nodesCommand, context, outcome);
  addCommand(family, dialectsCommand, context, outcome);
}
