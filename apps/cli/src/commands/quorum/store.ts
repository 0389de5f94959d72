/** Discovers a store's membership through the admin API. */
import type { OperatorStatus } from '@dsys/quorum/operator';
import type { Context } from '../../shared/context.js';
import { inputError } from '../../shared/exit.js';
import { type Found, type OperatorOptions, Operators } from '../../shared/operators.js';

/** The response to a membership change. */
export interface Changed {
  readonly outcome: string;
  readonly message?: string;
}

export const operatorsOf = (context: Context, options: OperatorOptions): Operators<OperatorStatus, Changed> =>
  new Operators(context, 'quorum', options);

/** Returns the reachable members, starting with the one that has the latest ring. */
export const membersOf = (
  found: readonly Found<OperatorStatus>[],
): readonly (Found<OperatorStatus> & {
  readonly status: OperatorStatus;
})[] =>
  found
    .flatMap((each) => (each.status !== null && each.status.ring.standing === 'member' ? [each] : []))
    .sort((a, b) => b.status.ring.version - a.status.ring.version);

/** Throws an input error if no member of the store responds. */
export async function latestOf(operators: Operators<OperatorStatus, Changed>): Promise<{
  readonly url: string;
  readonly status: OperatorStatus;
}> {
  const found = await operators.survey();
  const [latest] = membersOf(found);
  if (latest !== undefined) return latest;
  const why = found.map((each) => `${each.url}: ${each.status === null ? each.problem : each.status.ring.standing}`);
  throw inputError(`no node of the store answers: ${why.join('; ')}`, 'Pass other nodes with --url.');
}
