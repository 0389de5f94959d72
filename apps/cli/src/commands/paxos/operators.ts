import type { LogOperatorStatus } from '@dsys/paxos/operator';
import type { Context } from '../../shared/context.ts';
import { usageError } from '../../shared/exit.ts';
import { LogOperators } from '../../shared/log-nodes.ts';
import type { OperatorOptions } from '../../shared/operators.ts';
import type { Answered, LogFamily } from '../log/family.ts';
import type { Members } from '../log/target.ts';

/** The round of the node's current ballot. A later leader has a higher round. */
export const epochOf = ({ ballot }: LogOperatorStatus): number => ballot?.round ?? 0;

/** Creates an admin API client for Multi-Paxos nodes. */
export const logOperators = (context: Context, options: OperatorOptions): LogOperators<LogOperatorStatus, Answered> =>
  new LogOperators(context, options, { family: 'paxos', status: 'multi-paxos', epochOf });

/** Custom quorums list voter IDs, so they stay valid only while those IDs are unchanged. */
function quorumsOf(from: Members, target: Members): { readonly quorums?: object } {
  const { phase1, phase2 } = from as NonNullable<LogOperatorStatus['members']>;
  if (phase1.kind === 'majority' && phase2.kind === 'majority') return {};
  const idsOf = ({ voters }: Members): string => JSON.stringify(voters.map(({ id }) => id).sort());
  if (idsOf(from) === idsOf(target)) return { quorums: { phase1, phase2 } };
  throw usageError(
    'this log uses custom quorums that list its voters',
    'Change voters and quorums together by calling changeMembers({ voters, quorums }) on the leader.',
  );
}

/** Configures the shared log commands for `dsys paxos`. */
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
