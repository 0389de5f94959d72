/** Admin API client for a Raft cluster. */
import type { OperatorStatus } from '@dsys/raft/operator';
import type { Option } from 'commander';
import type { Context } from '../../shared/context.ts';
import { bestOf, LogOperators } from '../../shared/log-nodes.ts';
import { connectionOptionsFor, type Found as FoundOf, type OperatorOptions } from '../../shared/operators.ts';
import type { Answered, LogFamily } from '../log/family.ts';

export type { OperatorOptions } from '../../shared/operators.ts';

/** The options of every command that contacts running nodes. */
export const operatorOptions = (): Option[] => connectionOptionsFor('raft');

/** A node's status, or the reason why it did not respond. */
export type Found = FoundOf<OperatorStatus>;

const epochOf = ({ term }: OperatorStatus): number => term;

/** Returns the most up-to-date node: one in the latest term, preferably the leader. Null if no node was reached. */
export const mostUpToDate = (found: readonly Found[]): OperatorStatus | null => bestOf(found, epochOf);

/** Throws `CommandError` for invalid urls, and for files that can't be read. */
export const operatorsOf = (context: Context, options: OperatorOptions): LogOperators<OperatorStatus, Answered> =>
  new LogOperators(context, options, { family: 'raft', epochOf });

/** Configures the shared log commands for `dsys raft`. */
export const RAFT: LogFamily = {
  name: 'raft',
  kind: 'raft',
  node: 'RaftNode',
  decided: 'committed',
  place: 'entry',
  late: 'remains a learner',
  operators: operatorsOf,
};
