/** Asks the nodes of a Raft cluster. */
import type { OperatorStatus } from '@dsys/raft/operator';
import type { Option } from 'commander';
import type { Context } from '../../shared/context.js';
import { bestOf, LogOperators } from '../../shared/log-nodes.js';
import { type Found as FoundOf, type OperatorOptions, optionsToAsk } from '../../shared/operators.js';
import type { Answered, LogFamily } from '../log/family.js';

export type { OperatorOptions } from '../../shared/operators.js';

/** The options of every command that asks running nodes. */
export const operatorOptions = (): Option[] => optionsToAsk('raft');

/** A node that answered, or why it didn't. */
export type Found = FoundOf<OperatorStatus>;

const epochOf = ({ term }: OperatorStatus): number => term;

/** The node that knows most: one of the latest term, if possible its leader. Null when no node was reached. */
export const bestInformed = (found: readonly Found[]): OperatorStatus | null => bestOf(found, epochOf);

/** Throws `CommandError` for invalid urls, and for files that can't be read. */
export const operatorsOf = (context: Context, options: OperatorOptions): LogOperators<OperatorStatus, Answered> =>
  new LogOperators(context, options, { family: 'raft', epochOf });

/** `dsys raft`, for the commands that it shares. */
export const RAFT: LogFamily = {
  name: 'raft',
  kind: 'raft',
  node: 'RaftNode',
  decided: 'committed',
  place: 'entry',
  late: 'goes on learning',
  operators: operatorsOf,
};
