/** Asks the nodes of a store which of them there are. */
import type { OperatorStatus } from '@dsys/quorum/operator';
import type { Context } from '../../shared/context.js';
import { inputError } from '../../shared/exit.js';
import { type Found, type OperatorOptions, Operators } from '../../shared/operators.js';

/** The answer to a change of nodes. */
export interface Changed {
  readonly outcome: string;
  readonly message?: string;
}

export const operatorsOf = (context: Context, options: OperatorOptions): Operators<OperatorStatus, Changed> =>
  new Operators(context, 'quorum', options);

/** The nodes that were reached and are in the store, the one that knows of the latest ring first. */
export const membersOf = (
  found: readonly Found<OperatorStatus>[],
): readonly (Found<OperatorStatus> & {
  readonly status: OperatorStatus;
})[] =>
  found
    .flatMap((each) => (each.status !== null && each.status.ring.standing === 'member' ? [each] : []))
    .sort((a, b) => b.status.ring.version - a.status.ring.version);

/** Throws an input error where no node of the store answers. */
export async function latestOf(operators: Operators<OperatorStatus, Changed>): Promise<{
  readonly url: string;
  readonly status: OperatorStatus;
}> {
  const found = await operators.survey();
  const [latest] = membersOf(found);
  if (latest !== undefined) return latest;
  const why = found.map((each) => `${each.url}: ${each.status === null ? each.problem : each.status.ring.standing}`);
  throw inputError(`no node of the store answers: ${why.join('; ')}`, 'Name others with --url.');
}
