import type { LogOperatorStatus } from '@dsys/paxos/operator';
import type { Context } from '../../shared/context.js';
import { usageError } from '../../shared/exit.js';
import { LogOperators } from '../../shared/log-nodes.js';
import type { OperatorOptions } from '../../shared/operators.js';
import type { Answered, LogFamily } from '../log/family.js';
import type { Members } from '../log/target.js';

/** The round of the ballot in which a node takes part: that of a later leader is higher. */
export const epochOf = ({ ballot }: LogOperatorStatus): number => ballot?.round ?? 0;

/** Asks nodes that keep a log. */
export const logOperators = (context: Context, options: OperatorOptions): LogOperators<LogOperatorStatus, Answered> =>
  new LogOperators(context, options, { family: 'paxos', status: 'multi-paxos', epochOf });

/** Quorums that are no majorities name the voters, so they hold as long as the voters keep their ids. */
function quorumsOf(from: Members, target: Members): { readonly quorums?: object } {
  const { phase1, phase2 } = from as NonNullable<LogOperatorStatus['members']>;
  if (phase1.kind === 'majority' && phase2.kind === 'majority') return {};
  const idsOf = ({ voters }: Members): string => JSON.stringify(voters.map(({ id }) => id).sort());
  if (idsOf(from) === idsOf(target)) return { quorums: { phase1, phase2 } };
  throw usageError(
    'this log has quorums of its own, and they name its voters',
    'Name voters and quorums in a program: changeMembers({ voters, quorums }) of the node that leads.',
  );
}

/** `dsys paxos`, for the commands that it shares. */
export const PAXOS: LogFamily = {
  name: 'paxos',
  kind: 'multi-paxos',
  node: 'MultiPaxosNode',
  decided: 'chosen',
  place: 'slot',
  late: 'is left out',
  restOf: quorumsOf,
  operators: logOperators,
};
